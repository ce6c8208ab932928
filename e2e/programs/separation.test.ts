/** What `grade` keeps from the submissions and from other accounts: classmates' files, the teacher's variables, the grades. */
import { spawn, spawnSync } from 'node:child_process'
import { chmodSync, existsSync, lstatSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs'
import { rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { ELECTRON_ON_WINDOWS } from '../../src/main/cli/test/imitations'
import { zip } from './classes'
import { folderWith, lacks, reference, ROOT, scratch, shell } from './testing'

const LEVEL = JSON.stringify({ name: 'Store', nodes: 1, steps: [{ put: { a: '1' }, expect: { writes: 'kept' } }] })
const LEVELS = `--levels "${join(folderWith('.', 'store.jsonc', LEVEL), 'store.jsonc')}"`
const NODE = reference('recursive.py')
const IS_ROOT = process.platform === 'linux' && process.getuid?.() === 0

const grade = (args: string, variables = '') => shell(`env ${variables} torus-lab grade ${args} ${LEVELS}`).ended
const read = (file: string): string => readFileSync(join(scratch, file), 'utf8')
const exists = (file: string): boolean => existsSync(join(scratch, file))
const modeOf = (path: string): number => statSync(join(scratch, path)).mode & 0o777

/** A correct submission that first runs a shell command. */
function addStudent(folder: string, command = ''): void {
  folderWith(folder, 'node.py', NODE)
  folderWith(folder, 'run.sh', `${command}\nexec python3 node.py\n`)
}

describe.skipIf(lacks('python3'))('several submissions', () => {
  test('run in copies that have no classmate beside them', async () => {
    for (const name of ['ada', 'bob']) {
      addStudent(`copies/${name}`, `ls ../*/report.txt >> "${scratch}/seen"; rm -f ../*/report.txt; touch written`)
      folderWith(`copies/${name}`, 'report.txt', name)
    }
    const { output } = await grade('copies/* --program "sh run.sh" --jobs 2 --no-isolate --out copies-out')
    expect(output).toContain('2 graded')
    for (const name of ['ada', 'bob'])
      expect(readdirSync(join(scratch, 'copies', name)).sort()).toEqual(['node.py', 'report.txt', 'run.sh'])
    expect(read('seen')).toBe('../files/report.txt\n'.repeat(2))
  })

  test('run at the top of their copies if the command names no file, as a single one does', async () => {
    for (const name of ['ada', 'bob']) folderWith(`package/${name}/chord`, '__main__.py', NODE)
    const { output } = await grade('package/* --program "python3 -m chord" --no-isolate --out package-out')
    expect(output).toMatch(/ada: 1 of 1[^]*2 graded/)
  })

  test.each([
    ['--program ".venv/bin/python node.py"', '.venv/bin/python'],
    ['--program "python3 node.py" --build "cp ../shared/rpc.py ."', '../shared/rpc.py']
  ])('say what to change if %s names a file that a copy lacks', async (recipe, path) => {
    for (const name of ['ada', 'bob']) addStudent(`lacking/${name}`)
    const { output } = await grade(`lacking/* ${recipe} --no-isolate --out lacking-out`)
    expect(output).toContain(`make it absolute: ${path}\n`)
  })

  test('do not advise an absolute path for a file that a passing submission has', async () => {
    folderWith('present/ada/venv', 'node.py', NODE)
    folderWith('present/bob/venv', 'node.py', 'def (')
    const { output } = await grade('present/* --program "python3 venv/node.py" --no-isolate --out present-out')
    expect(output).toMatch(/ada: 1 of 1[^]*1 needs attention/)
    expect(output).not.toContain('absolute')
  })

  test('allow in their advice that a path with `..` may name a file of the submission', async () => {
    folderWith('below/ada', 'node.py', NODE)
    folderWith('below/bob', 'node.py', 'def (')
    const recipe = '--build "mkdir run" --program "cd run && python3 ../node.py"'
    const { output } = await grade(`below/* ${recipe} --no-isolate --out below-out`)
    expect(output).toMatch(/ada: 1 of 1[^]*1 needs attention/)
    expect(output).toContain('Unless this path names their own files, make it absolute: ../node.py\n')
  })

  test('advise an absolute path for a file outside, although a submission that ignores it passes', async () => {
    folderWith('outside/shared', 'config.json', '{}')
    folderWith('outside/class/ada', 'node.py', NODE)
    folderWith('outside/class/bob', 'node.py', `import sys\nopen(sys.argv[1]).close()\n${NODE}`)
    const path = '../../shared/config.json'
    const { output } = await grade(`outside/class/* --program "python3 node.py ${path}" --no-isolate --out outside-out`)
    expect(output).toMatch(/ada: 1 of 1[^]*1 needs attention/)
    expect(output).toContain(`make it absolute: ${path}\n`)
  })

  test('name --env if a command needs a variable that it did not get', async () => {
    addStudent('variable/ada')
    const run = (more = '') => grade(`variable/ada --program '$PY node.py' --out variable-out ${more}`, 'PY=python3')
    expect((await run()).output).toContain('pass --env NAME')
    expect((await run('--env PY')).output).toMatch(/^ada: 1 of 1(?![^]*--env)/m)
    folderWith('variable/bob', 'node.py', 'def')
    expect((await grade('variable/* --no-isolate --out variable-both')).output).toMatch(
      /1 needs attention(?![^]*--env)/
    )
  })

  test('do not run without consent, and a single one runs in its own folder', async () => {
    for (const name of ['ada', 'bob']) addStudent(`consent/${name}`, `touch ran "${scratch}/ran"`)
    for (const args of ['consent/*', '--class consent'])
      expect(await grade(`${args} --out consent-out`)).toEqual({
        code: 2,
        output: expect.stringMatching(/--isolate.*container[^]*--no-isolate/)
      })
    expect([exists('ran'), exists('consent-out')]).toEqual([false, false])
    expect((await grade('consent/ada --program "sh run.sh" --out consent-out')).output).toContain('ada: 1 of 1')
    expect(exists('consent/ada/ran')).toBe(true)
  })

  // `script` of util-linux provides the terminal.
  test.skipIf(process.platform !== 'linux' || spawnSync('script', ['-V']).status !== 0).each([
    ['y\n', 0, 'Node'],
    ['\n', 2, 'Node'],
    ['\u0004', 2, 'Node'],
    ['\u0003', 130, 'Node'],
    ['y\n', 0, 'the Windows app'],
    ['\n', 2, 'the Windows app']
  ])('on a terminal, ask once, and the answer %j gives the exit code %i in %s', async (answer, code, runtime) => {
    for (const name of ['ada', 'bob']) addStudent(`asked/${name}`)
    const preload = join(folderWith('.', 'windows.cjs', ELECTRON_ON_WINDOWS), 'windows.cjs')
    const program =
      runtime === 'Node' ? 'torus-lab' : `"${process.execPath}" -r ${preload} "${ROOT}/out/main/cli.cjs" --`
    rmSync(join(scratch, `asked-${code}`), { recursive: true, force: true })
    const command = `exec ${program} grade asked/* --out asked-${code} ${LEVELS}`
    const child = spawn('script', ['-qec', command, '/dev/null'], { cwd: scratch })
    let output = ''
    child.stdout.setEncoding('utf8').on('data', (text) => (output += text))
    const ended = new Promise((resolve) => child.on('close', resolve))
    await expect.poll(() => output).toMatch(/your files[^]*Use a container[^]*\[y\/N\] $/)
    child.stdin.write(answer)
    expect(await ended).toBe(code)
    expect(output.match(/\[y\/N\]/g)).toHaveLength(1)
    expect(exists(`asked-${code}/grades.csv`)).toBe(code === 0)
  })
})

describe.skipIf(lacks('python3'))("the teacher's variables", () => {
  const VARIABLES = 'CANVAS_TOKEN=secret COURSE=cs425 GOCACHE=/cache'
  const dump = (file: string): string => `env >> "${join(scratch, file)}"`

  test("reach a build, a program and the probe of Python's version only if a toolchain or --env names them", async () => {
    folderWith('variables/ada', 'build.sh', dump('build.env'))
    const script = `[ "$1" = --version ] && ${dump('probe.env')} || ${dump('run.env')}; python3 -c 'from os import newer'`
    folderWith('variables/ada', 'python3', script)
    await grade('variables/ada --build "sh build.sh" --program ./python3 --env COURSE --out variables-out', VARIABLES)
    for (const file of ['build.env', 'run.env', 'probe.env']) {
      expect(read(file).split('\n')).toEqual(expect.arrayContaining(['COURSE=cs425', 'GOCACHE=/cache']))
      expect(read(file)).not.toContain('secret')
    }
  })

  test("all reach the student's own program in `levels`", async () => {
    addStudent('own', dump('own.env'))
    await shell(`env ${VARIABLES} torus-lab levels --program "sh run.sh" ${LEVELS}`, join(scratch, 'own')).ended
    expect(read('own.env')).toContain('CANVAS_TOKEN=secret')
  })

  test.each([
    ['--env COURSE=cs425', '--env takes only the name of a variable: COURSE=cs425'],
    ['--env NO_SUCH_VARIABLE', '--env names a variable that is not set: NO_SUCH_VARIABLE'],
    ['--isolate --no-isolate', '--isolate and --no-isolate exclude each other']
  ])('refuses %s', async (args, message) => {
    expect(await grade(`own ${args} --out refused`)).toEqual({ code: 2, output: expect.stringContaining(message) })
  })
})

describe.skipIf(lacks('python3'))('a folder of grades', () => {
  test('is private if it is new, and otherwise keeps its mode', async () => {
    addStudent('modes/ada')
    mkdirSync(join(scratch, 'modes/old'))
    chmodSync(join(scratch, 'modes/old'), 0o755)
    await grade('modes/ada --out modes/new --gradescope modes/results/results.json')
    await grade('modes/ada --out modes/old --gradescope modes/old/results.json')
    expect(['new', 'results', 'old'].map((name) => modeOf(`modes/${name}`))).toEqual([0o700, 0o700, 0o755])
    expect(JSON.parse(read('modes/old/results.json'))).toMatchObject({ score: 1 })
  })

  test("that exists gets private files, but a replaced file keeps its mode, and Gradescope's is as any other", async () => {
    addStudent('files/ada')
    const out = join(scratch, 'files/out')
    mkdirSync(join(out, 'ada'), { recursive: true })
    writeFileSync(join(out, 'other.json'), '')
    const run = () => grade('files/ada --out files/out --gradescope files/out/results.json')
    const modes = () =>
      ['grades.csv', 'junit.xml', 'index.html', 'ada/index.html'].map((name) => modeOf(`files/out/${name}`))
    expect((await run()).output).not.toContain('Only root')
    expect(modes()).toEqual([0o600, 0o600, 0o600, 0o600])
    expect(modeOf('files/out/results.json')).toBe(modeOf('files/out/other.json'))
    chmodSync(join(out, 'grades.csv'), 0o640)
    await run()
    expect(modes()).toEqual([0o640, 0o600, 0o600, 0o600])
  })

  test.skipIf(!IS_ROOT)('belongs to the user who called sudo, with all that each run writes', async () => {
    const SUDO = 'SUDO_UID=4321 SUDO_GID=4322'
    const ownersIn = (folder: string): string[] => {
      const paths = ['.', ...readdirSync(join(scratch, folder), { recursive: true, encoding: 'utf8' })]
      const stats = paths.map((path) => lstatSync(join(scratch, folder, path)))
      return [...new Set(stats.map(({ uid, gid }) => `${uid}:${gid}`))]
    }
    for (const name of ['ada', 'bob']) folderWith(`sudo/${name}`, 'node.py', 'print("wrong")')
    for (const args of ['sudo/ada', 'sudo/* --no-isolate --gradebook canvas']) {
      expect((await grade(`${args} --out term/grades`, SUDO)).output).not.toContain('Only root')
      expect(exists('term/grades/ada/level-1.torus.json')).toBe(true)
      expect(ownersIn('term')).toEqual(['4321:4322'])
    }
    mkdirSync(join(scratch, 'of-root'))
    expect((await grade('sudo/ada --out of-root', SUDO)).output).toContain('Only root can read the grades in of-root.')
    expect(ownersIn('of-root')).toEqual(['0:0'])
  })
})

// The other users cannot reach a Python in root's home folder.
describe.skipIf(!IS_ROOT || !existsSync('/usr/bin/python3'))('--isolate', () => {
  const open = IS_ROOT ? mkdtempSync('/tmp/torus-open-') : ''
  afterAll(() => rmSync(open, { recursive: true }))
  const honest = { 'run.sh': 'exec /usr/bin/python3 node.py', 'node.py': NODE }
  const isolated = (args: string) => grade(`${args} --isolate --out isolated-out`)

  function addOpenClass(name: string): string {
    const folder = join(open, name)
    const cheat = { 'run.sh': `exec /usr/bin/python3 ${folder}/ada/node.py` }
    for (const [student, files] of Object.entries({ ada: honest, bob: cheat })) {
      mkdirSync(join(folder, student), { recursive: true })
      for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, student, file), text)
    }
    spawnSync('chmod', ['-R', 'a+rX', open])
    return folder
  }

  test('refuses originals that all users can read, and its advice stops the cheat', async () => {
    const folder = addOpenClass('class')
    const refusal = (paths: string) => ({
      code: 2,
      output: expect.stringMatching(new RegExp(`chmod 700.*--no-isolate.*: ${paths}\n`))
    })
    expect(await isolated(`--class ${folder}`)).toEqual(refusal(folder))
    expect(await isolated(`${folder}/*`)).toEqual(refusal(`${folder}/ada, ${folder}/bob`))
    mkdirSync(join(scratch, 'links'))
    for (const name of ['ada', 'bob']) symlinkSync(join(folder, name), join(scratch, 'links', name))
    expect(await isolated('--class links')).toEqual(refusal(`${folder}/ada, ${folder}/bob`))
    for (const name of ['ada', 'bob']) chmodSync(join(folder, name), 0o700)
    const { output } = await isolated(`--class ${folder}`)
    expect(output).toContain('ada: 1 of 1')
    expect(output).toContain('bob: 0 of 1')
  })

  test("refuses a readable download, but not one in a private folder, as in the container's /root", async () => {
    const download = join(addOpenClass('root'), 'class.zip')
    writeFileSync(download, zip({ 'ada_1_11_a.zip': zip(honest), 'bob_2_12_b.zip': zip(honest) }))
    chmodSync(download, 0o644)
    for (const args of [`--class ${download}`, download])
      expect(await isolated(args)).toEqual({ code: 2, output: expect.stringContaining(`: ${download}\n`) })
    chmodSync(join(open, 'root'), 0o700)
    expect((await isolated(`--class ${download}`)).output).toContain('2 graded')
  })

  test('runs a command that names no file inside the only folder of a submission', async () => {
    const folder = join(open, 'wrapped/ada')
    mkdirSync(join(folder, 'hw'), { recursive: true })
    writeFileSync(join(folder, 'hw/node.py'), NODE)
    expect((await isolated(`${folder} --program "/usr/bin/python3 -m node"`)).output).toContain('ada: 1 of 1')
  })

  test('grades a single readable submission, as on Gradescope', async () => {
    await grade(`${addOpenClass('autograder')}/ada --isolate --gradescope results.json`)
    expect(JSON.parse(read('results.json'))).toMatchObject({ score: 1 })
  })
})
