/** Where things are, and how this project speaks on a terminal. Plain Node: runs before anything is installed. */
import { spawn } from 'node:child_process'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export const ROOT = dirname(dirname(dirname(fileURLToPath(import.meta.url))))

// A closed pipe, as after `| head -1`, would end us with a stack trace.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {})

/** How a system asks a program to stop. */
const STOPS = ['SIGINT', 'SIGTERM', 'SIGHUP']

/** A path inside the project. */
export function inRoot(...parts) {
  return join(ROOT, ...parts)
}

/** Tells a person what is going on. */
export function print(sentence) {
  process.stdout.write(`${sentence}\n`)
}

/** Tells a person what went wrong, or what goes on beside the answer. */
export function complain(sentence) {
  process.stderr.write(`${sentence}\n`)
}

/** Ends with a sentence and an exit code when `Node` is too old to run what follows. */
export function requireNode(major, minor) {
  const [haveMajor = 0, haveMinor = 0] = process.versions.node.split('.').map(Number)
  if (haveMajor > major || (haveMajor === major && haveMinor >= minor)) return
  complain(`Torus Lab needs Node ${major}.${minor} or newer: this is ${process.versions.node}`)
  process.exit(1)
}

/**
 * Runs a script of the project, once this Node is new enough: its exit code is what `work` resolves to, or 1 and a sentence where
 * that fails.
 *
 * @param {() => Promise<number | void> | number | void} work
 */
export async function runScript(work) {
  requireNode(20, 19)
  try {
    process.exitCode = (await work()) ?? 0
  } catch (error) {
    complain(error.message)
    process.exitCode = 1
  }
}

/** Ends a program with all that it started itself. */
function endTree({ pid }) {
  if (pid === undefined) return
  try {
    if (process.platform === 'win32') spawn('taskkill', ['/pid', `${pid}`, '/t', '/f'], { stdio: 'ignore' })
    else process.kill(-pid, 'SIGTERM')
  } catch {
    // It has ended already.
  }
}

/**
 * Runs a program to its end. `quiet` keeps its output and returns it instead of showing it; `onLine` sees each line of it as it
 * comes. Never throws for a failing program: look at `code` (127 when it could not be started). When we are asked to stop, the
 * program ends first, with what it started, and then the promise rejects: whoever began something puts it away.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv, quiet?: boolean, timeoutMs?: number, onLine?: (line: string) => void }} options
 * @returns {Promise<{ code: number, signal: NodeJS.Signals | null, output: string }>}
 */
export function run(command, args, { cwd = ROOT, env = process.env, quiet = false, timeoutMs = 0, onLine } = {}) {
  return new Promise((resolve, reject) => {
    // A group of its own can be ended as a whole; one that talks to the terminal has to stay in ours.
    const hasGroup = quiet && process.platform !== 'win32'
    const stdio = quiet ? ['ignore', 'pipe', 'pipe'] : 'inherit'
    const child = spawn(command, args, { cwd, env, stdio, detached: hasGroup, windowsHide: true })
    let output = ''
    let rest = ''
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (chunk) => {
        output += chunk
        if (onLine === undefined) return
        const lines = (rest + chunk).split('\n')
        rest = lines.pop()
        for (const line of lines) onLine(line)
      })
    const end = () => (hasGroup || process.platform === 'win32' ? endTree(child) : child.kill('SIGTERM'))
    const timer = timeoutMs > 0 ? setTimeout(end, timeoutMs) : undefined
    let wasAsked = false
    const ask = () => {
      wasAsked = true
      end()
    }
    for (const signal of STOPS) process.on(signal, ask)
    const settle = (code, signal) => {
      clearTimeout(timer)
      for (const stop of STOPS) process.off(stop, ask)
      if (wasAsked) reject(new Error(`stopped: ${basename(command)}`))
      else resolve({ code, signal, output })
    }
    child.on('error', (error) => {
      output += error.message
      settle(127, null)
    })
    child.on('close', (code, signal) => settle(code ?? 1, signal))
  })
}

/** Runs one of the installed tools (`node_modules/<package>/<file>`) with this Node. */
export function runTool(file, args, options) {
  return run(process.execPath, [inRoot('node_modules', file), ...args], options)
}

/**
 * npm as a command and its first arguments. On Windows `npm` is a script, which only a shell can start: its program is beside
 * this Node there, or where the npm is that called us.
 */
export function npmCommand() {
  if (process.platform !== 'win32') return ['npm']
  const { npm_execpath: caller = '' } = process.env
  const beside = join(dirname(process.execPath), 'node_modules/npm/bin/npm-cli.js')
  return [process.execPath, basename(caller) === 'npm-cli.js' ? caller : beside]
}

/** Runs npm, as `run` does. */
export function runNpm(args, options) {
  const [command, ...first] = npmCommand()
  return run(command, [...first, ...args], options)
}
