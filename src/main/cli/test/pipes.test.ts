/** Commands whose output has no reader, that are stopped with Ctrl+C, or that run beside files named like commands. */
import { spawn, spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { buildCli } from './built-cli'
import { EXIT } from '../../startup/exit-codes'

let outDir: string

beforeAll(async () => {
  outDir = await buildCli()
})
afterAll(() => rm(outDir, { recursive: true, force: true }))

/** Runs a command whose output has no reader; resolves with its exit code and error output. */
function unread(args: string[]): Promise<{ code: number | null; errors: string }> {
  const child = spawn(process.execPath, [join(outDir, 'cli.cjs'), ...args], { stdio: ['ignore', 'pipe', 'pipe'] })
  child.stdout.destroy()
  let errors = ''
  child.stderr.on('data', (chunk) => (errors += String(chunk)))
  return new Promise((resolve) => child.on('close', (code) => resolve({ code, errors })))
}

test.each([
  ['sim', '--seed', '1', '--events', '100'],
  ['sim', '--help'],
  ['verify', '--ids', '4', '--r', '1', '--guard', 'principals'],
  ['verify', '--mutants']
])('%s %s ends quietly, and not as if safety were broken', async (...args) => {
  expect(await unread(args)).toEqual({ code: EXIT.unread, errors: '' })
})

test('one Ctrl+C that arrives twice, as npm forwards it, stops scenarios gracefully', async () => {
  const [short, long, report] = ['short.json', 'long.json', 'report.xml'].map((name) => join(outDir, name)) as [
    string,
    string,
    string
  ]
  const scenario = (after: number) => ({ name: 'one', nodes: 1, steps: [{ after, expect: { live: 1 } }] })
  writeFileSync(short, JSON.stringify(scenario(0)))
  writeFileSync(long, JSON.stringify(scenario(600_000)))
  const child = spawn(process.execPath, [join(outDir, 'cli.cjs'), 'scenario', short, long, '--junit', report])
  const ended = new Promise((resolve) => child.on('close', resolve))
  let output = ''
  child.stdout.on('data', (chunk) => (output += String(chunk)))
  await vi.waitFor(() => expect(output).toContain('passed'))
  child.kill('SIGINT')
  setTimeout(() => child.kill('SIGINT'), 50)
  expect([await ended, output]).toEqual([EXIT.interrupted, expect.stringMatching(/\n1 passed, 0 failed, 1 stopped\n$/)])
  expect(readFileSync(report, 'utf8')).toContain('one (real nodes')
})

test('a file named like a command does not hide it', async () => {
  writeFileSync(join(outDir, 'token'), 'a token that somebody keeps here')
  const { status, stdout } = spawnSync(process.execPath, ['cli.cjs', 'token', '--help'], {
    cwd: outDir,
    encoding: 'utf8'
  })
  expect([status, stdout]).toEqual([0, expect.stringContaining('--ring-secret')])
})
