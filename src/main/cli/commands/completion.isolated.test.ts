/** What the commands say of themselves, and what a press of Tab makes of a line in each shell. */
import { execFile, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { describe, expect, onTestFinished, test } from 'vitest'
import { COMMANDS } from '../command-names'
import { buildProgram } from '../program'
import { ran } from '../test/testing'

/** Whether a shell is not on this machine; says so. */
function missing(shell: string): boolean {
  const isMissing = spawnSync(shell, ['--version']).error !== undefined
  if (isMissing) process.stderr.write(`Completion by ${shell} is left out: it is not installed\n`)
  return isMissing
}

describe('help and completion', () => {
  test('every command explains itself, and the program knows each by name', async () => {
    const names = buildProgram(async () => undefined).commands.map((command) => command.name())
    expect(COMMANDS).toEqual(['help', ...names])
    for (const name of names) {
      const help = await ran(name, '--help')
      expect([name, help.code, help.err]).toEqual([name, 0, ''])
      expect(help.out, name).toMatch(/^usage: /)
    }
    expect((await ran('help', 'put')).out).toContain('usage: torus-lab put')
    expect((await ran('--help')).out).toContain('--user-data-dir DIR')
    expect((await ran('snapshot')).code).toBe(2)
  })

  test('the scripts offer commands and options', async () => {
    const script = (await ran('completion', 'bash')).out
    const complete = (...words: string[]): string[] => {
      const asked = words.map((word) => `'${word}'`).join(' ')
      const text = `${script}\nCOMP_WORDS=(${asked}); COMP_CWORD=${words.length - 1}; _torus_lab; printf '%s\\n' "\${COMPREPLY[@]}"`
      return spawnSync('bash', ['--norc', '-c', text], { encoding: 'utf8' }).stdout.trim().split('\n')
    }
    expect(complete('torus-lab', 'sta')).toEqual(['status'])
    expect(complete('torus-lab', 'node', '--lis')).toEqual(['--listen'])
    expect(complete('torus-lab', 'sim', '--fir')).toEqual(['--first-seed'])
    expect(complete('torus-lab', 'snapshot', 'ex')).toEqual(['export'])
    for (const shell of ['zsh', 'fish']) {
      const { out } = await ran('completion', shell)
      for (const word of [...COMMANDS.slice(1), 'leave-within', 'first-seed']) expect(out, shell).toContain(word)
    }
  })

  /** Lines with what a press of Tab makes of them. */
  const COMPLETED = [
    ['torus-lab sta', 'torus-lab status'],
    ['torus-lab node --lis', 'torus-lab node --listen'],
    ['torus-lab snapshot ex', 'torus-lab snapshot export'],
    ['torus-lab completion fi', 'torus-lab completion fish']
  ]

  test.skipIf(missing('zsh'))('zsh completes by its script', async () => {
    const { out } = await ran('completion', 'zsh')
    const folder = mkdtempSync(join(tmpdir(), 'torus-zsh-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    writeFileSync(join(folder, 'script'), out)
    // At a terminal of its own; Ctrl+X says what stands in the line, and clears it.
    const show = `show() { print -r -- "<$BUFFER>"; BUFFER= }; zle -N show; bindkey '^X' show`
    writeFileSync(join(folder, 'rc'), `autoload -Uz compinit; compinit -u -D; source ${folder}/script; ${show}\n`)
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

  test('the page of the documents lists every command', () => {
    const page = readFileSync(join(import.meta.dirname, '../../../../docs/command-line.md'), 'utf8')
    for (const name of COMMANDS.slice(1)) expect(page).toContain(`torus-lab ${name}`)
  })
})
