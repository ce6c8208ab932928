/**
 * Makes sure that child processes die with this one. A running child notices its parent's exit when a pipe closes, but
 * a paused child cannot. So a shell waits for a pipe to close too, and kills the remaining children.
 */
import { type ChildProcess, spawn } from 'node:child_process'

/** Each line lists the live processes. The last line applies when the pipe closes. */
const SCRIPT = 'while read -r line; do pids=$line; done; [ -z "$pids" ] || kill -KILL $pids 2>/dev/null'

const pids = new Set<number>()
let shell: ChildProcess | null = null

/** Kills the process when this one exits, even if it is paused. */
export function guard(pid: number): void {
  if (process.platform === 'win32' || pid === 0) return
  pids.add(pid)
  shell ??= start()
  sendPids()
}

/** Stops guarding a process that has exited, since its pid may be reused. */
export function release(pid: number): void {
  if (!pids.delete(pid)) return
  sendPids()
  if (pids.size > 0) return
  shell?.stdin?.end()
  shell = null
}

function sendPids(): void {
  shell?.stdin?.write(`${[...pids].join(' ')}\n`)
}

function start(): ChildProcess {
  const child = spawn('/bin/sh', ['-c', SCRIPT], {
    stdio: ['pipe', 'ignore', 'ignore'],
    // Terminal signals to this process group must not reach the shell.
    detached: true
  })
  child.on('error', () => undefined)
  child.stdin?.on('error', () => undefined)
  child.unref()
  return child
}
