/**
 * Holds child processes to this one. A child that runs sees by the end of a pipe that its parent is gone; one that stands still,
 * whoever stopped it, sees nothing. A shell waits for the same end, and kills those that are left.
 */
import { type ChildProcess, spawn } from 'node:child_process'

/** Each line is the list of processes that live now; the last one holds when the pipe ends. */
const SCRIPT = 'while read -r line; do pids=$line; done; [ -z "$pids" ] || kill -KILL $pids 2>/dev/null'

const pids = new Set<number>()
let shell: ChildProcess | null = null

/** The process ends with this one, even if it is stopped. */
export function guard(pid: number): void {
  if (process.platform === 'win32' || pid === 0) return
  pids.add(pid)
  shell ??= start()
  tell()
}

/** The process has ended: its number may soon be that of another one. */
export function release(pid: number): void {
  if (!pids.delete(pid)) return
  tell()
  if (pids.size > 0) return
  shell?.stdin?.end()
  shell = null
}

function tell(): void {
  shell?.stdin?.write(`${[...pids].join(' ')}\n`)
}

function start(): ChildProcess {
  const child = spawn('/bin/sh', ['-c', SCRIPT], {
    stdio: ['pipe', 'ignore', 'ignore'],
    // A signal of the terminal to this process and its group is not for it.
    detached: true
  })
  child.on('error', () => undefined)
  child.stdin?.on('error', () => undefined)
  child.unref()
  return child
}
