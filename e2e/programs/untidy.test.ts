/** A folder that is ready to run gets the same row in a class as alone, however untidy it is. */
import { execFileSync } from 'node:child_process'
import { chmodSync, existsSync, mkdirSync, readFileSync, symlinkSync, truncateSync, utimesSync } from 'node:fs'
import { rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parse } from 'csv-parse/sync'
import { beforeAll, describe, expect, test } from 'vitest'
import { type Files, zip } from './classes'
import { folderWith, lacks, reference, scratch, shell } from './testing'

const level = (name: string, more: object): string => {
  const text = JSON.stringify({ name, nodes: 1, steps: [{ put: { a: '1' }, expect: { writes: 'kept' } }], ...more })
  return join(folderWith('.', `${name}.jsonc`, text), `${name}.jsonc`)
}
const STORE = level('store', {})
/** No program passes the second level, because only a submission that lost points is doubted for its other files. */
const LEVELS = `--levels "${STORE}" "${level('unmet', { steps: [{ expect: { live: 2, withinMs: 0 } }] })}"`
const NODE = reference('recursive.py')
const BROKEN = NODE.replace('node.store[body["key"]] = ', '')
const LONG_AGO = new Date('2020-01-01')
// The users of --isolate cannot reach a Python in root's home folder.
const CAN_ISOLATE = process.platform === 'linux' && process.getuid?.() === 0 && existsSync('/usr/bin/python3')
const PYTHON = CAN_ISOLATE ? '/usr/bin/python3' : 'python3'
const runs = (file: string, before = ''): Files => ({ 'run.sh': `${before}\nexec ${PYTHON} ${file}\n` })
const PLAIN = { ...runs('node.py'), 'node.py': NODE }
const importing = (module: string): Files => ({ ...PLAIN, 'node.py': NODE.replace('import ', `import ${module}, `) })
const environment = (name: string): Files => ({ [`${name}/pyvenv.cfg`]: '', [`${name}/bin/activate`]: '' })

interface Untidy {
  readonly files: Files
  /** The target of each link. `$HERE` is the submission's own path. */
  readonly links?: Record<string, string>
  readonly finish?: (at: (file: string) => string) => void
}

const FOLDERS: Record<string, Untidy> = {
  'stale-binary': {
    files: {
      ...runs('node', 'make -s'),
      Makefile: 'node: main.src\n\tcp main.src node\n',
      'main.src': NODE,
      node: BROKEN
    },
    finish: (at) => utimesSync(at('node'), LONG_AGO, LONG_AGO)
  },
  'stale-folder': {
    files: {
      ...runs('out/n', 'make -s'),
      Makefile: 'out: src\n\tcp src out/n; touch out\n',
      src: NODE,
      'out/n': BROKEN
    },
    finish: (at) => utimesSync(at('out'), LONG_AGO, LONG_AGO)
  },
  'virtual-environment': {
    files: { ...PLAIN, 'env/pyvenv.cfg': '', 'env/lib/python3.11/site-packages/other.py': BROKEN },
    links: { 'env/bin/python': process.execPath }
  },
  'environment-if-present': {
    files: {
      ...PLAIN,
      ...runs('node.py', 'if [ -d .venv ]; then . .venv/bin/activate; fi'),
      ...environment('.venv')
    }
  },
  'environment-made-if-absent': {
    files: {
      ...PLAIN,
      ...runs('node.py', `[ -d venv ] || ${PYTHON} -m venv --without-pip venv\n. venv/bin/activate`),
      ...environment('venv')
    }
  },
  'environment-activated': { files: { ...PLAIN, ...runs('node.py', '. env/bin/activate'), ...environment('env') } },
  'inside-its-environment': { files: { ...PLAIN, 'pyvenv.cfg': '' } },
  'project-with-its-environment': {
    files: {
      ...runs('chord/node.py'),
      'chord/pyvenv.cfg': '',
      'chord/node.py': NODE.replace('import ', 'import lib.util, '),
      'chord/lib/util.py': ''
    }
  },
  'accent-from-macos': {
    files: { ...PLAIN, 'node.py': `${NODE}\n`.replace('import ', 'import caf\u00e9, '), 'cafe\u0301.py': '' }
  },
  'accent-apart-in-an-import': { files: { ...importing('donne\u0301es'), 'donne\u0301es.py': '' } },
  'accent-apart-in-a-package': {
    files: {
      ...importing('re\u0301seau.cle\u0301'),
      ...runs('node.py', 'cat re\u0301seau/cle\u0301.py || exit'),
      're\u0301seau/cle\u0301.py': ''
    }
  },
  'accent-in-both-forms': {
    files: { ...importing('caf\u00e9'), ...runs('node.py', 'cat cafe\u0301.py || exit'), 'cafe\u0301.py': '' }
  },
  'accent-in-a-header': {
    files: {
      ...PLAIN,
      ...runs('node.py', 'cat $(cut -d\\" -f2 node.c) || exit'),
      'node.c': '#include "r\u00e9seau.h"\n',
      're\u0301seau.h': '',
      'README.md': 're\u0301seau.h'
    }
  },
  'accent-in-a-folder': {
    files: {
      ...runs('r\u00e9seau/node.py', 'cat r\u00e9seau/node_modules/a.js || exit'),
      're\u0301seau/node.py': NODE,
      're\u0301seau/node_modules/a.js': ''
    }
  },
  'accent-that-no-code-names': {
    files: { ...PLAIN, ...runs('node.py', 'set -- *.c; [ $# = 1 ] || exit'), 're\u0301seau.c': '' }
  },
  'accent-as-macos-stored-it': {
    files: { ...PLAIN, ...runs('node.py', 'cat $(cat list.txt) || exit'), 'list.txt': 'cle\u0301', 'cle\u0301': '' }
  },
  'accent-behind-a-link': {
    files: { ...runs('node.py'), 're\u0301seau.py': NODE },
    links: { 'node.py': 're\u0301seau.py' }
  },
  'unsupported-archive': { files: { ...PLAIN, 'logs.7z': '' } },
  backup: { files: { ...PLAIN, 'backup.zip': zip({ 'node.py': BROKEN }), 'cut.zip': 'PK' } },
  'archive-in-a-subfolder': { files: { ...PLAIN, 'submit/final.zip': zip({ 'node.py': NODE }) } },
  'archive-of-a-package': { files: { ...PLAIN, 'node_modules/a/data.zip': zip({ a: '' }) } },
  'unused-links': { files: PLAIN, links: { notes: scratch, gone: 'missing', loop: 'loop', self: '.', 'a/b/up': '..' } },
  'large-build': {
    files: { ...runs('target/release/node'), 'target/debug/a': '', 'target/debug/b': '', 'target/release/node': NODE },
    finish: (at) => {
      truncateSync(at('target/debug/a'), 256 * 2 ** 20 - 1000)
      truncateSync(at('target/debug/b'), 44 * 2 ** 20)
    }
  },
  'relative-link': {
    files: { ...runs('app/node.py'), 'lib/chord.py': NODE },
    links: { 'app/node.py': '../lib/chord.py' }
  },
  'absolute-link': { files: { ...runs('app/chord.py'), 'lib/chord.py': NODE }, links: { app: '$HERE/lib' } },
  'link-out-and-back': {
    files: { ...runs('node.py'), 'lib/chord.py': NODE },
    links: { 'node.py': '../link-out-and-back/lib/chord.py' }
  },
  'link-to-a-build': { files: { ...runs('node', 'cp -n src built'), src: NODE }, links: { node: 'built' } },
  pipe: { files: PLAIN, finish: (at) => void execFileSync('mkfifo', [at('debug.py')]) },
  unreadable: {
    files: { ...PLAIN, 'secret.py': '' },
    finish: (at) => chmodSync(at('secret.py'), 0)
  },
  'windows-helper': {
    files: { 'run.sh': 'exec sh start.sh\n', 'start.sh': `exec ${PYTHON} node.py\r\n`, 'node.py': NODE }
  }
}
const NAMES = Object.keys(FOLDERS).sort()
/** Another program, or an archive that cannot be opened, might pass the second level. */
const DOUBTED = ['backup', 'unsupported-archive']

function create(name: string, { files, links = {}, finish }: Untidy): void {
  const folder = join(scratch, 'class', name)
  const at = (file: string): string => {
    mkdirSync(dirname(join(folder, file)), { recursive: true })
    return join(folder, file)
  }
  for (const [file, content] of Object.entries(files)) writeFileSync(at(file), content)
  for (const [file, target] of Object.entries(links)) symlinkSync(target.replace('$HERE', folder), at(file))
  finish?.(at)
}

let runCount = 0
async function rowsOf(args: string, levels = LEVELS): Promise<Record<string, string>[]> {
  const out = `out-${++runCount}`
  await shell(`torus-lab grade ${args} --out ${out} ${levels}`).ended
  const rows: Record<string, string>[] = parse(readFileSync(join(scratch, out, 'grades.csv')), {
    columns: true,
    bom: true
  })
  return rows.sort((a, b) => NAMES.indexOf(a['submission']!) - NAMES.indexOf(b['submission']!))
}

describe.skipIf(lacks('python3') || lacks('make'))('untidy folders', () => {
  const alone: Record<string, string>[] = []
  beforeAll(async () => {
    for (const [name, folder] of Object.entries(FOLDERS)) {
      create(name, folder)
      alone.push(...(await rowsOf(`class/${name} --program "sh run.sh"`)))
      // A folder that runs alone is built in place.
      rmSync(join(scratch, 'class', name), { recursive: true })
      create(name, folder)
    }
    alone.sort((a, b) => NAMES.indexOf(a['submission']!) - NAMES.indexOf(b['submission']!))
  })

  test('are graded alone', () =>
    expect(alone.map(({ submission, score, status }) => [submission, score, status])).toEqual(
      NAMES.map((name) => [name, '1', DOUBTED.includes(name) ? 'needs attention' : 'graded'])
    ))

  test.each([
    ['backup', /Another program in backup.zip was not graded.*cut.zip was not unpacked/],
    ['archive-in-a-subfolder', /^$/],
    ['unsupported-archive', /logs.7z was not unpacked/]
  ])('name the archives of %s that may hold another program', (name, remarks) =>
    expect(alone.find((row) => row['submission'] === name)?.['remarks']).toMatch(remarks)
  )

  test('need attention for an archive only if they lose points, whatever the command names', async () => {
    const files = { 'final.zip': zip({ 'node.py': NODE }) }
    create('../zipped/fails', { files: { ...files, 'node.py': BROKEN } })
    create('../zipped/passes', { files: { ...files, 'node.py': NODE } })
    for (const [program, subject] of [
      ['', 'node.py'],
      [`--program "${PYTHON} -m node"`, 'The program']
    ])
      expect(await rowsOf(`zipped/* ${program} --no-isolate`, `--levels "${STORE}"`)).toMatchObject([
        { status: 'needs attention', remarks: expect.stringMatching(`^${subject} lost points.*: final.zip`) },
        { status: 'graded', score: '1' }
      ])
  })

  test('need no attention for an archive that the command runs', async () => {
    create('../zipapp/fails', { files: { 'app.zip': zip({ '__main__.py': BROKEN }) } })
    const rows = await rowsOf(`zipapp/fails --program "${PYTHON} app.zip"`, `--levels "${STORE}"`)
    expect(rows).toMatchObject([{ status: 'graded', score: '0' }])
  })

  test('need attention if they fail without their virtual environment', async () => {
    const files = { ...PLAIN, ...environment('.venv'), '.venv/lib/python3.11/site-packages/extra.py': '' }
    const lazy = NODE.replace('node.store[body["key"]] = ', 'import extra; node.store[body["key"]] = ')
    create('../needy/activates', { files: { ...files, ...runs('node.py', '. .venv/bin/activate') } })
    create('../needy/imports', { files: { ...files, ...importing('extra') } })
    create('../needy/imports-later', { files: { ...files, 'node.py': lazy } })
    create('../needy/wrong', { files: { ...files, 'node.py': BROKEN } })
    for (const program of ['', '--program "sh run.sh"'])
      expect(await rowsOf(`needy/* ${program} --no-isolate`)).toMatchObject([
        { status: 'needs attention', remarks: expect.stringContaining('did not start') },
        { status: 'needs attention', remarks: expect.stringContaining('did not start') },
        { status: 'needs attention', remarks: expect.stringContaining('imports extra, but ran without') },
        { status: 'graded', score: '0' }
      ])
  })

  test('run a script without a `#!` line, and need attention if they fail for a link that leads outside', async () => {
    const lazy = NODE.replace('node.store[body["key"]] = ', '__import__("util"); node.store[body["key"]] = ')
    const util = join(folderWith('shared', 'util.py', ''), 'util.py')
    create('../more/link', { files: { ...PLAIN, 'node.py': lazy }, links: { 'util.py': util } })
    const lib = { 'node.py': lazy.replace('__import__("util")', 'from lib import util'), 'lib/__init__.py': '' }
    create('../more/link-in-package', { files: { ...PLAIN, ...lib }, links: { 'lib/util.py': util } })
    const raising = NODE.replace('node.store[body["key"]] = ', '1 / 0; node.store[body["key"]] = ')
    create('../more/log', { files: { ...PLAIN, 'node.py': raising }, links: { 'node.log': util } })
    create('../more/script', { files: { 'run.sh': 'exec ./start\n', start: `exec ${PYTHON} a.py\n`, 'a.py': NODE } })
    const opening = NODE.replace('node.store[body["key"]] = ', 'open("my.own config"); node.store[body["key"]] = ')
    create('../more/link-with-dots', { files: { ...PLAIN, 'node.py': opening }, links: { 'my.own config': util } })
    create('../more/log-beside-a-typo', { files: { ...PLAIN, 'node.py': lazy }, links: { 'node.log': util } })
    const checking = NODE.replace(
      'node.store[body["key"]] = ',
      'assert __import__("os").path.exists("node.ini"); node.store[body["key"]] = '
    )
    create('../more/settings', { files: { ...PLAIN, 'node.py': checking }, links: { 'node.ini': util } })
    create('../more/start', { files: runs('node.py'), links: { 'node.py': util } })
    expect(await rowsOf('more/* --no-isolate')).toMatchObject([
      { status: 'needs attention', remarks: expect.stringContaining('may need util.py') },
      { status: 'needs attention', remarks: expect.stringContaining('may need lib/util.py') },
      { status: 'needs attention', remarks: expect.stringContaining('may need my.own config') },
      { status: 'graded', score: '0' },
      { status: 'graded', score: '0' },
      { status: 'graded', score: '1' },
      { status: 'needs attention', remarks: expect.stringContaining('may need node.ini') },
      { status: 'needs attention', remarks: expect.stringContaining('were not copied: node.py') }
    ])
  })

  test('run in place beside a file with an accent that no code names', async () => {
    create('../near/ann', { files: { ...runs('../shared.py', ': un r\u00e9sum\u00e9'), 're\u0301sume\u0301.pdf': '' } })
    writeFileSync(join(scratch, 'near/shared.py'), NODE)
    expect(await rowsOf('near/ann --program "sh run.sh"')).toMatchObject([{ score: '1' }])
  })

  test('have composed accents in a class, however the code arrives at a name', async () => {
    const needs = (file: string, more: Files = {}): Untidy => ({
      files: { ...PLAIN, ...runs('node.py', `cat ${file} || exit`), 'cle\u03011': '', ...more }
    })
    create('../accents/both-forms', needs('cl\u00e91', { 'nohup.out': 'cle\u03011' }))
    create('../accents/computed', needs('cl\u00e9$((1))'))
    create('../accents/listed', needs('$(cat list.txt)', { 'list.txt': 'cl\u00e91' }))
    create('../accents/link', { ...needs('key', { 'README.md': 'cl\u00e91' }), links: { key: 'cle\u03011' } })
    create('../accents/empty-folder', needs('cl\u00e91 >ann\u00e9e/log', { 'anne\u0301e/.DS_Store': '' }))
    expect((await rowsOf('accents/* --no-isolate')).map((row) => row['score'])).toEqual(Array(5).fill('1'))
  })

  test('from Moodle need attention if an uploaded archive has another program', async () => {
    const files = { ...PLAIN, 'node.py': BROKEN, 'final.zip': zip({ 'node.py': NODE }) }
    create('../moodle/Ada Lovelace_71_assignsubmission_file', { files })
    const rows = await rowsOf(`--class moodle --program "${PYTHON} node.py" --no-isolate`)
    expect(rows).toMatchObject([{ status: 'needs attention', remarks: expect.stringContaining('final.zip') }])
  })

  test.each([
    'class/* --program "sh run.sh" --no-isolate',
    '--class class --program "sh run.sh" --no-isolate',
    'class/* --program "sh run.sh" --build true --no-isolate',
    'class/* --no-isolate',
    ...(CAN_ISOLATE ? ['class/* --program "sh run.sh" --isolate'] : [])
  ])('get the same rows with %s', async (args) => expect(await rowsOf(args)).toEqual(alone))
})
