/** Runs a child process that never outlives this one. Plain JavaScript, because the development scripts import it unbuilt. */
import { spawn } from 'node:child_process'

const KILL_AFTER_MS = 15_000
const PARENT_WATCH_MS = 500
const LAST_LINES = 40

/** Quotes a word for a POSIX shell, if it needs that. */
export const shellWord = (word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`)

/**
 * Runs a program in the foreground until it exits. Ctrl+C, SIGTERM, SIGHUP or the timeout send it one SIGTERM and give it time
 * to shut down; an IPC channel, or on Linux `TORUS_LAB_FOLLOW_PARENT`, lets it notice if this process dies. `onLine` receives each line of output. Resolves with the exit
 * code (0 if it shut down after a signal, 127 if it did not start), whether it was told to stop, and its last lines.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv, timeout?: AbortSignal, onLine?: (line: string) => void, hide?: (line: string) => boolean }} options
 * @returns {Promise<{ code: number, wasStopped: boolean, lines: string[] }>}
 */
export function runApp(command, args, { cwd, env = process.env, timeout, onLine = () => {}, hide = () => false } = {}) {
  return new Promise((resolve) => {
    // Without the sandbox, Electron's zygote on Linux inherits NODE_CHANNEL_FD, and DevTools crashes on it (electron#21845).
    const options =
      process.platform === 'linux'
        ? { env: { ...env, TORUS_LAB_FOLLOW_PARENT: '1' }, stdio: ['inherit', 'pipe', 'pipe'] }
        : { env, stdio: ['inherit', 'pipe', 'pipe', 'ipc'] }
    const child = spawn(command, args, { cwd, ...options })
    const lines = []
    let wasStopped = false
    let killer
    const relay = (stream, out) => {
      let rest = ''
      // Our reader has gone. Close the child's pipe too, so that its next write fails.
      out.on('error', () => stream.destroy())
      stream.setEncoding('utf8')
      stream.on('data', (chunk) => {
        const parts = (rest + chunk).split('\n')
        rest = parts.pop()
        for (const line of parts) {
          lines.push(line)
          if (lines.length > LAST_LINES) lines.shift()
          onLine(line)
          if (!hide(line)) out.write(`${line}\n`)
        }
      })
    }
    relay(child.stdout, process.stdout)
    relay(child.stderr, process.stderr)
    const stop = () => {
      if (wasStopped) return
      wasStopped = true
      // On Windows a signal kills a process outright, so close the IPC channel instead.
      if (process.platform === 'win32') child.disconnect()
      else child.kill('SIGTERM')
      killer = setTimeout(() => child.kill('SIGKILL'), KILL_AFTER_MS)
    }
    // A shell between npm and this process may die of the signal without forwarding it.
    const parent = process.ppid
    const watch = setInterval(() => {
      if (process.ppid !== parent) stop()
    }, PARENT_WATCH_MS)
    const signals = ['SIGINT', 'SIGTERM', 'SIGHUP']
    for (const signal of signals) process.on(signal, stop)
    timeout?.addEventListener('abort', stop)
    const end = (code) => {
      clearTimeout(killer)
      clearInterval(watch)
      timeout?.removeEventListener('abort', stop)
      for (const signal of signals) process.off(signal, stop)
      resolve({ code, wasStopped, lines })
    }
    child.on('error', (error) => {
      lines.push(error.message)
      end(127)
    })
    // There is no `close` event after `disconnect`, so wait for both pipes to end.
    const closed = [child.stdout, child.stderr].map((stream) => new Promise((done) => stream.once('close', done)))
    child.on('exit', async (code, signal) => {
      await Promise.all(closed)
      end(code ?? (signal === 'SIGTERM' && wasStopped ? 0 : 1))
    })
  })
}
