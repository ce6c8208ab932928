/**
 * Paths, output and child processes for the project's scripts. Uses only Node, because it runs before anything is
 * installed.
 */
import { spawn } from 'node:child_process'
import { basename, dirname, join, sep } from 'node:path'
import { fileURLToPath } from 'node:url'

export const ROOT = dirname(dirname(dirname(fileURLToPath(import.meta.url))))

// A closed pipe, as after `| head -1`, would end us with a stack trace.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {})

/** The signals that ask a program to stop. */
const STOPS = ['SIGINT', 'SIGTERM', 'SIGHUP']

/** A path inside the project. */
export function inRoot(...parts) {
  return join(ROOT, ...parts)
}

/** Prints a line to standard output. */
export function print(message) {
  process.stdout.write(`${message}\n`)
}

/** Prints an error or a progress note to standard error. */
export function complain(message) {
  process.stderr.write(`${message}\n`)
}

const OLDEST_NODE = 26

/** Exits with a message if Node is too old. */
export function requireNode() {
  if (Number.parseInt(process.versions.node) >= OLDEST_NODE) return
  complain(`Torus Lab needs Node ${OLDEST_NODE} or newer: this is ${process.versions.node}`)
  process.exit(1)
}

/** Throws if the bundler cannot work in this folder. It reads paths as URLs, in which these characters have a meaning. */
export function requireUsablePath() {
  const [character] = /[#?\\]/.exec(ROOT.replaceAll(sep, '/')) ?? []
  if (character === undefined) return
  throw new Error(
    `Torus Lab cannot be built in a path with "${character}", so rename or move the folder and try again: ${ROOT}`
  )
}

/**
 * Checks the Node version, then runs a script. The exit code is the result of `work`, or 1 with a message if it throws.
 *
 * @param {() => Promise<number | void> | number | void} work
 */
export async function runScript(work) {
  requireNode()
  try {
    process.exitCode = (await work()) ?? 0
  } catch (error) {
    complain(error.message)
    process.exitCode = 1
  }
}

/** Stops a process and all its descendants. */
function endTree({ pid }) {
  if (pid === undefined) return
  try {
    // Windows searches the working directory for a bare name.
    const taskkill = join(process.env.SystemRoot ?? 'C:\\Windows', 'System32', 'taskkill.exe')
    if (process.platform === 'win32') spawn(taskkill, ['/pid', `${pid}`, '/t', '/f'], { stdio: 'ignore' })
    else process.kill(-pid, 'SIGTERM')
  } catch {
    // It has ended already.
  }
}

/**
 * Runs a program to its end. With `quiet`, the output is returned instead of shown, and `onLine` receives each line. A failing
 * program does not throw: check `code` (127 if it could not start). On a stop signal, the program and its descendants are stopped
 * first, and then the promise rejects so that the caller can clean up.
 *
 * @param {string} command
 * @param {readonly string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv, quiet?: boolean, timeoutMs?: number, onLine?: (line: string) => void }} options
 * @returns {Promise<{ code: number, signal: NodeJS.Signals | null, output: string }>}
 */
export function run(command, args, { cwd = ROOT, env = process.env, quiet = false, timeoutMs = 0, onLine } = {}) {
  return new Promise((resolve, reject) => {
    // A separate process group can be stopped as a whole, but a child that uses the terminal must stay in ours.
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
    let wasStopped = false
    const onStop = () => {
      wasStopped = true
      end()
    }
    for (const signal of STOPS) process.on(signal, onStop)
    const settle = (code, signal) => {
      clearTimeout(timer)
      for (const stop of STOPS) process.off(stop, onStop)
      if (wasStopped) reject(new Error(`stopped: ${basename(command)}`))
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
 * The command and leading arguments that run npm. On Windows `npm` is a script that only a shell can start, so run
 * npm-cli.js instead: the one that started us, or the one next to this Node.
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
