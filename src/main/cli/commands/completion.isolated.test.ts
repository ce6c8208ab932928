/** The help of every command, and Tab completion in each shell. */
import { execFile, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, onTestFinished, test } from 'vitest'
import { readCommandLine } from '../../startup/command-line'
import { COMMANDS } from '../program'
import { ran } from '../test/testing'

/** Whether a shell is missing; prints a notice if so. */
function missing(shell: string): boolean {
  const isMissing = spawnSync(shell, ['--version']).error !== undefined
  if (isMissing) process.stderr.write(`Completion by ${shell} is left out: it is not installed\n`)
  return isMissing
}

describe('help and completion', () => {
  test('every help has the same layout', async () => {
    const paths: string[][] = [[]]
    for (const [name, { load }] of Object.entries(COMMANDS)) {
      const spec = await load()
      paths.push([name], ...Object.keys('commands' in spec ? spec.commands : {}).map((child) => [name, child]))
    }
    const section = (title: string): string => `\n${title}:\n(  .+\n)+`
    const body = `(${section('arguments')})?${section('options')}(${section('commands')})?`
    for (const path of paths) {
      const name = ['torus-lab', ...path].join(' ')
      const { code, out, err } = await ran(...path, '--help')
      expect([name, code, err]).toEqual([name, 0, ''])
      // Usage, description, sections, notes.
      expect(out, name).toMatch(new RegExp(`^usage: ${name} .+\n\n(\\S.*\n)+${body}(\n(\\S.*\n)+)?$`))
      const rows = /\noptions:\n((?: {2}.+\n)+)/.exec(out)?.[1]?.match(/^ {2}\S.*/gm) ?? []
      const columns = rows.map((row) => /^ {2}(-\w, )?--[a-z-]+( [A-Z,.:|=]+)? {2,}(?=\S)/.exec(row)?.[0].length)
      expect([...new Set(columns)], name).toEqual([expect.any(Number)])
      expect(rows.at(-1), name).toMatch(/^ {2}-h, --help +print this help and exit$/)
    }
  })

  test('the desktop app prints the same help', async () => {
    const { out } = await ran('--help')
    expect(readCommandLine(['--help'], '1.2.3', COMMANDS)).toEqual({ kind: 'print', text: out })
    for (const name of Object.keys(COMMANDS)) expect(out).toContain(`\n  ${name} `)
  })

  test('help is printed on request, and for a missing subcommand', async () => {
    expect((await ran('sim', '--seeds', '1', '--help')).out).toContain('usage: torus-lab sim')
    expect((await ran('help', 'put')).out).toContain('usage: torus-lab put')
    expect((await ran('--help')).out).toContain('--user-data-dir DIR')
    expect((await ran('snapshot')).code).toBe(2)
  })

  test.each([
    ['sim', '--seeds'],
    ['node', '--data'],
    ['ring', '--observers'],
    ['token', '--ring-secret'],
    ['status', '--at']
  ])('%s refuses a value of %s that is empty or looks like an option', async (name, option) => {
    for (const value of ['', '--json'])
      expect(await ran(name, option, value, '--unknown')).toMatchObject({
        code: 2,
        err: `torus-lab: ${option} is missing its value${value && ` (write ${option}=${value} if that is its value)`}\n`
      })
  })

  test('the scripts offer commands and options', async () => {
    const script = (await ran('completion', 'bash')).out
    const complete = (...words: string[]): string[] => {
      const typed = words.map((word) => `'${word}'`).join(' ')
      const text = `${script}\nCOMP_WORDS=(${typed}); COMP_CWORD=${words.length - 1}; _torus_lab; printf '%s\\n' "\${COMPREPLY[@]}"`
      return spawnSync('bash', ['--norc', '-c', text], { encoding: 'utf8' }).stdout.trim().split('\n')
    }
    expect(complete('torus-lab', 'sta').sort()).toEqual(['starter', 'status'])
    expect(complete('torus-lab', 'node', '--lis')).toEqual(['--listen'])
    expect(complete('torus-lab', 'sim', '--fir')).toEqual(['--first-seed'])
    expect(complete('torus-lab', 'snapshot', 'ex')).toEqual(['export'])
    for (const shell of ['zsh', 'fish']) {
      const { out } = await ran('completion', shell)
      for (const word of [...Object.keys(COMMANDS), 'leave-within', 'first-seed']) expect(out, shell).toContain(word)
    }
  })

  const FILES = ['ring.torus.json', 'example.json', 'my keys.csv', 'status/only.csv']
  /** What is typed after `torus-lab`, and the last word after Tab, in a folder with these files. */
  const COMPLETED = [
    ['stat', 'status'],
    ['node --lis', '--listen'],
    ['snapshot ex', 'export'],
    ['completion fi', 'fish'],
    ['ring.t', 'ring.torus.json'],
    ['--user-d', '--user-data-dir'],
    ['--nodes 3 --sample', '--sample-keys'],
    ['ring.torus.json --api', '--api-port'],
    ['--open ring', 'ring.torus.json'],
    ['--open=ring', '--open=ring.torus.json'],
    ['import my', 'my keys.csv'],
    ['import status/', 'status/only.csv'],
    ['snapshot check ex', 'example.json'],
    // Several files match, so nothing is inserted.
    ['import ', ''],
    // This is an option of `get`, but not of `group get`.
    ['group get --cons', '--cons']
  ] as const

  /** A folder with the files, and with a shell's script as `_torus-lab`. */
  async function folderFor(shell: string): Promise<string> {
    const folder = mkdtempSync(join(tmpdir(), 'torus-completion-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    mkdirSync(join(folder, 'status'))
    for (const file of FILES) writeFileSync(join(folder, file), '')
    writeFileSync(join(folder, '_torus-lab'), (await ran('completion', shell)).out)
    return folder
  }

  const ZSH = 'unsetopt autolist; autoload -Uz compinit'

  test.skipIf(missing('zsh')).each([
    ['bash', 'sourced', 'source ./_torus-lab'],
    ['zsh', 'sourced', `${ZSH}; compinit -u -D; source ./_torus-lab`],
    ['zsh', 'in fpath', `${ZSH}; fpath=($PWD $fpath); compinit -u -D`]
  ])('%s completes from the first Tab when its script is %s', async (shell, _how, load) => {
    const cwd = await folderFor(shell)
    // Stands in for the command, and prints its arguments.
    writeFileSync(join(cwd, 'rc'), `${load}\ntorus-lab() { local IFS='|'; echo "<$*>"; }\n`)
    // Both shells run in a pseudo-terminal of zsh. The @ marks the cursor's position after Tab.
    const press = COMPLETED.map(
      ([typed]) => `zpty -w z 'torus-lab ${typed}'$'\\t@'; zpty -r z said '*<*>*'; print -r -- "$said"`
    )
    const start = `zmodload zsh/zpty; zpty z ${shell} ${shell === 'bash' ? '--norc' : '-f'} -i; zpty -w z 'source ./rc'`
    // A shell writes its history when it ends, so it must end before the folder is removed.
    const end = 'zpty -w z exit; zpty -r z > /dev/null; while zpty -t z; do sleep 0.01; done'
    const env = { ...process.env, HISTFILE: join(cwd, '.history'), INPUTRC: '/dev/null', TERM: 'vt100' }
    const { stdout } = await promisify(execFile)('zsh', ['-f', '-c', [start, ...press, end].join('\n')], { cwd, env })
    const expected = COMPLETED.map(([typed, word]) => {
      const words = typed.split(' ')
      // A completed word is followed by a space.
      return `<${[...words.slice(0, -1), word].join('|')}${word === words.at(-1) ? '' : '|'}@>`
    })
    expect(stdout.match(/<.*>/g)).toEqual(expected)
  })

  test.skipIf(missing('fish'))('fish completes by its script', async () => {
    const cwd = await folderFor('fish')
    const completed = COMPLETED.map(([typed]) => {
      const script = `source ./_torus-lab; complete -C 'torus-lab ${typed}'`
      const { stdout, stderr } = spawnSync('fish', ['--no-config', '-c', script], { cwd, encoding: 'utf8' })
      expect(stderr).toBe('')
      const word = typed.split(' ').at(-1)!
      // Fish also lists fuzzy matches, which Tab uses only if no candidate starts with the word.
      const matches = (stdout.match(/^[^\t\n]+/gm) ?? []).filter((one) => one.startsWith(word))
      return [typed, matches.length === 1 ? matches[0] : word]
    })
    expect(completed).toEqual(COMPLETED)
  })
})
