import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'

/** A temporary settings folder, so that tests never touch the developer's settings. */
const CONFIG_HOME = mkdtempSync(join(tmpdir(), 'torus-lab-config-'))
process.once('exit', () => rmSync(CONFIG_HOME, { recursive: true, force: true }))

/** An unexpected exception ends the program and so fails its test, instead of being logged. */
export const STRICT = { TORUS_LAB_STRICT: '1' }

export const ROOT = resolve(import.meta.dirname, '..', '..')

/** A program under test and its output so far. */
export interface Running {
  readonly child: ChildProcess
  output(): string
  /** The first match in its output. Rejects with the output if the program exits first. */
  prints(pattern: RegExp): Promise<RegExpExecArray>
  /** Its exit code when it has ended by itself, or the signal that ended it. */
  readonly ended: Promise<number | NodeJS.Signals>
}

/** Starts a program of the project with its own process group. */
export function startProgram(
  command: string,
  args: string[],
  env: Record<string, string | undefined> = {},
  cwd = ROOT
): Running {
  const child = spawn(command, args, {
    cwd,
    env: { ...process.env, ...STRICT, XDG_CONFIG_HOME: CONFIG_HOME, ...env },
    // The IPC channel lets the program notice when the tests exit without stopping it.
    stdio: command === process.execPath ? ['ignore', 'pipe', 'pipe', 'ipc'] : ['ignore', 'pipe', 'pipe'],
    detached: process.platform !== 'win32'
  })
  let output = ''
  const listeners = new Set<() => void>()
  const take = (chunk: Buffer) => {
    output += String(chunk)
    for (const listener of listeners) listener()
  }
  child.stdout?.on('data', take)
  child.stderr?.on('data', take)
  const ended = new Promise<number | NodeJS.Signals>((done) => {
    child.on('close', (code, signal) => done(code ?? signal ?? 1))
    child.on('error', () => done(127))
  })
  const prints = (pattern: RegExp) =>
    new Promise<RegExpExecArray>((found, failed) => {
      const check = () => {
        const match = pattern.exec(output)
        if (match === null) return
        listeners.delete(check)
        found(match)
      }
      listeners.add(check)
      check()
      void ended.then((how) => {
        check()
        if (listeners.delete(check)) failed(new Error(`program ended (${how}) without printing ${pattern}:\n${output}`))
      })
    })
  return { child, output: () => output, prints, ended }
}

/** Sends SIGTERM and waits for the program to exit. */
export async function stopProgram({ child, ended }: Running): Promise<number | NodeJS.Signals> {
  child.kill('SIGTERM')
  return ended
}

/**
 * Command lines of running processes that contain `text`. With a text unique to one program, this finds its orphans.
 */
export function processesMentioning(text: string): string[] {
  const found: string[] = []
  for (const entry of readdirSync('/proc')) {
    if (!/^\d+$/.test(entry) || Number(entry) === process.pid) continue
    try {
      const line = readFileSync(join('/proc', entry, 'cmdline'), 'utf8')
        .replaceAll('\0', ' ')
        .trim()
      if (line.includes(text)) found.push(`${entry} ${line}`)
    } catch {
      // The process exited during the scan.
    }
  }
  return found
}
