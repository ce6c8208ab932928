/** Starts the `torus-lab` command for the portable tests. `TORUS_LAB_PACKAGE` names an installed package to test. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url))
export const PACKAGE = resolve(process.env.TORUS_LAB_PACKAGE ?? ROOT)
const WAIT_MS = 180_000
const running = new Set()

/** Starts a command. `text` grows with both of its outputs, and `ended` gives its exit code and standard output. */
export function start(args, { input = '', cwd, hasChannel = false } = {}) {
  const stdio = ['pipe', 'pipe', 'pipe', ...(hasChannel ? ['ipc'] : [])]
  const child = spawn(process.execPath, [join(PACKAGE, 'scripts/torus-lab.mjs'), ...args], { cwd, stdio })
  const chunks = []
  const command = { child, text: '', ended: null, kill: () => (child.kill('SIGKILL'), command.ended) }
  // A child emits no `close` once its parent has disconnected the channel.
  const ends = [once(child, 'exit'), once(child.stdout, 'close'), once(child.stderr, 'close')]
  command.ended = Promise.all(ends).then(([[code]]) => {
    running.delete(command)
    return { code, text: command.text, bytes: Buffer.concat(chunks) }
  })
  child.stdout.on('data', (chunk) => chunks.push(chunk))
  for (const output of [child.stdout, child.stderr]) output.on('data', (chunk) => (command.text += chunk))
  // A command that does not read its input may have closed it.
  child.stdin.on('error', () => {}).end(input)
  running.add(command)
  return command
}

export const killAll = () => Promise.all([...running].map((command) => command.kill()))

/** Runs a command to its end, and checks its exit code. */
export async function cli(args, { code = 0, ...options } = {}) {
  const result = await start(args, options).ended
  assert.equal(result.code, code, `torus-lab ${args.join(' ')} exited with ${result.code}:\n${result.text}`)
  return result
}

/** Waits until `read` returns a truthy value, and returns that. */
export async function until(what, read) {
  for (const end = Date.now() + WAIT_MS; Date.now() < end; await sleep(200)) {
    const value = await read()
    if (value) return value
  }
  assert.fail(`timed out waiting for ${what}:\n${[...running].map(({ text }) => text).join('\n')}`)
}

/** Waits for a pattern in a command's output, and returns its first group. */
export const prints = (command, pattern) =>
  until(pattern, () => {
    const found = pattern.exec(command.text)?.[1]
    assert.ok(found !== undefined || running.has(command), `it exited without printing ${pattern}:\n${command.text}`)
    return found
  })

export const becomesIdeal = (at) =>
  until('an ideal ring', async () => (await start(['status', ...at]).ended).code === 0)

/** Starts `torus-lab node`. `at` holds the options with which other commands reach it. */
export async function startNode(...args) {
  const command = start(['node', '--json', '--listen', '127.0.0.1:0', ...args])
  const address = await prints(command, /"event":"running".*"address":"([^"]+)"/)
  return { ...command, address, at: ['--at', address] }
}

const TOKEN_FILE = 'jeton été'

/** Starts `torus-lab serve`, and waits for an ideal ring. */
export async function serve(...args) {
  const command = start(['serve', '--port', '0', '--no-open', '--token-file', TOKEN_FILE, ...args])
  const url = await prints(command, /REST API: (\S+)\/api/)
  const headers = { authorization: `Bearer ${readFileSync(TOKEN_FILE, 'utf8').trim()}` }
  const at = ['--at', url, '--token-file', TOKEN_FILE]
  await becomesIdeal(at)
  const call = async (name, request, status = 200) => {
    const response = await fetch(`${url}/api/lab/${name}`, { method: 'POST', headers, body: JSON.stringify(request) })
    const body = await response.json()
    assert.equal(response.status, status, `${name}: ${JSON.stringify(body)}`)
    return body
  }
  return { ...command, url, at, call }
}

export function isAlive(pid) {
  try {
    return process.kill(pid, 0)
  } catch {
    return false
  }
}
