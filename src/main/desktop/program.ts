/** Acts on the desktop app's command line: prints help or the version, runs a command, or opens the window. */
import { resolve } from 'node:path'
import { app } from 'electron'
import { MAX_SNAPSHOT_CHARS } from '../../shared/ring/limits'
import { messageOf } from '../../shared/util/errors'
import { type Start, chromiumSwitches, readCommandLine } from '../startup/command-line'
import { EXIT } from '../startup/exit-codes'
import { type Commands, isBadInput } from '../startup/options'
import { checkedExitCode, onOutputLost } from '../startup/pipes'
import { enterPortableFolder } from '../startup/portable'
import { checkRegular } from '../util/regular-file'
import { type DesktopParts, runDesktop } from './desktop'

/** The parts that other modules provide. */
export interface Program extends DesktopParts {
  /** The commands that need no window. */
  readonly commands: Commands
  /** Runs a command; `args` starts with its name. Resolves with the exit code. */
  runCommand(args: string[]): Promise<number>
}

/** Runs the program. */
export function runProgram({ commands, runCommand, ...parts }: Program): void {
  // The window stays open when the terminal that started it closes.
  onOutputLost(() => undefined)
  const start = commandLine(commands)
  if (start.kind === 'print') {
    process.stdout.write(start.text)
    return process.exit(checkedExitCode(EXIT.done))
  }
  const missing = missingDisplay(start)
  if (missing !== null) return fail(missing, EXIT.failed)
  if (start.kind === 'window') return runDesktop(start, parts, exitOnErrorUntilShown())
  app.dock?.hide()
  // The command handles stop signals itself, and exits once it has shut down.
  app.on('before-quit', (event) => event.preventDefault())
  app
    .whenReady()
    .then(restoreDefaultSignals)
    .then(
      () => runCommand(start.args).then((code) => app.exit(code), report),
      (cause: unknown) => report(cause)
    )
}

/**
 * Electron turns stop signals into `before-quit`, so a command without its own handler, such as `put`, would ignore
 * Ctrl+C. When the last listener of a signal is removed, Node restores the default action, which ends the process.
 */
function restoreDefaultSignals(): void {
  const listener = (): void => undefined
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, listener).off(signal, listener)
}

/** Exits if the command line is invalid. */
function commandLine(commands: Commands): Start {
  try {
    const args = ownArguments()
    enterPortableFolder()
    const start = readCommandLine(args, app.getVersion(), commands)
    if (start.kind === 'window' && start.file !== null) checkRegular(start.file, MAX_SNAPSHOT_CHARS)
    return start
  } catch (cause) {
    return report(cause)
  }
}

/** In the work tree, our arguments follow the app's folder. Those before it belong to Electron and its test drivers. */
function ownArguments(): string[] {
  const folder = app.isPackaged ? 0 : process.argv.findIndex((arg, i) => i > 0 && resolve(arg) === app.getAppPath())
  return process.argv.slice(folder + 1)
}

/**
 * Exits with a message if anything fails before the window is shown. Otherwise Electron would block on a dialog that
 * the user may never see. Call the returned function once the window is shown.
 */
function exitOnErrorUntilShown(): () => void {
  const end = (cause: unknown) => report(cause)
  process.on('uncaughtException', end)
  process.on('unhandledRejection', end)
  return () => {
    process.off('uncaughtException', end)
    process.off('unhandledRejection', end)
  }
}

function report(cause: unknown): never {
  const isUsage = isBadInput(cause)
  const message = messageOf(cause)
  return fail(
    isUsage ? `${message}\ntorus-lab --help lists the options` : message,
    isUsage ? EXIT.badInput : EXIT.failed
  )
}

function fail(message: string, code: number): never {
  process.stderr.write(`torus-lab: ${message}\n`)
  process.exit(code)
}

/** Chromium needs a display even when it shows nothing. Without one it would exit before we could explain why. */
function missingDisplay(start: Exclude<Start, { kind: 'print' }>): string | null {
  // Newer versions of Electron always add this switch to `app.commandLine`; only `process.argv` shows the user's choice.
  const hasPlatform = chromiumSwitches(process.argv).some((arg) => arg.startsWith('--ozone-platform='))
  if (process.platform !== 'linux' || hasPlatform || process.env['DISPLAY'] || process.env['WAYLAND_DISPLAY'])
    return null
  if (start.kind === 'window') return 'there is no display'
  return `there is no display: xvfb-run -a torus-lab ${start.args[0]} makes one`
}
