/** The help of every command, and Tab completion in each shell. */
import { execFile, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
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
      const columns = rows.map((row) => /^ {2}(-\w, )?--[a-z-]+( [A-Z,.:|]+)? {2,}(?=\S)/.exec(row)?.[0].length)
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
    expect((await ran('sim', '--seeds', '--help')).out).toContain('(also --places)')
    expect((await ran('help', 'put')).out).toContain('usage: torus-lab put')
    expect((await ran('--help')).out).toContain('--user-data-dir DIR')
    expect((await ran('snapshot')).code).toBe(2)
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

  /** Command lines before and after Tab. */
  const COMPLETED = [
    ['torus-lab stat', 'torus-lab status'],
    ['torus-lab node --lis', 'torus-lab node --listen'],
    ['torus-lab snapshot ex', 'torus-lab snapshot export'],
    ['torus-lab completion fi', 'torus-lab completion fish']
  ]

  test.skipIf(missing('zsh')).each([
    ['sourced', 'compinit -u -D; source $folder/_torus-lab'],
    ['in fpath', 'fpath=($folder $fpath); compinit -u -D']
  ])('zsh completes from the first Tab when its script is %s', async (_how, load) => {
    const { out } = await ran('completion', 'zsh')
    const folder = mkdtempSync(join(tmpdir(), 'torus-zsh-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    writeFileSync(join(folder, '_torus-lab'), out)
    // Runs in a pseudo-terminal; Ctrl+X prints the line and clears it.
    const show = `show() { print -r -- "<$BUFFER>"; BUFFER= }; zle -N show; bindkey '^X' show`
    writeFileSync(join(folder, 'rc'), `folder=${folder}; autoload -Uz compinit; ${load}; ${show}\n`)
    const press = COMPLETED.map(
      ([typed]) => `zpty -w -n z '${typed}'$'\\t\\x18'; zpty -r z said '*<torus-lab*>*'; print -r -- "$said"`
    )
    const start = `zmodload zsh/zpty; zpty z zsh -f -i; zpty -w z 'source ${folder}/rc'`
    const { stdout } = await promisify(execFile)('zsh', ['-f', '-c', [start, ...press].join('\n')])
    expect([...stdout.matchAll(/<(torus-lab .*) >/g)].map((match) => match[1])).toEqual(
      COMPLETED.map(([, line]) => line)
    )
  })

  test.skipIf(missing('fish'))('fish completes by its script', async () => {
    const { out } = await ran('completion', 'fish')
    for (const [typed = '', line = ''] of COMPLETED) {
      const { stdout } = spawnSync('fish', ['--no-config', '-c', `${out}\ncomplete -C '${typed}'`], {
        encoding: 'utf8'
      })
      expect(stdout.split(/\s/)[0]).toBe(line.split(' ').at(-1))
    }
  })
})
