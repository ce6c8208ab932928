/** What the program does with its command line: says something, runs a command, or opens the window. */
import { resolve } from 'node:path'
import { app } from 'electron'
import { MAX_SNAPSHOT_CHARS } from '../../shared/limits'
import { messageOf } from '../../shared/util/errors'
import { type Start, readCommandLine } from '../startup/command-line'
import { EXIT } from '../startup/exit-codes'
import { type Commands, isBadInput } from '../startup/options'
import { onClosedPipe } from '../startup/pipes'
import { checkRegular } from '../util/regular-file'
import { type DesktopParts, runDesktop } from './desktop'

/** The parts that belong to other rooms. */
export interface Program extends DesktopParts {
  /** The commands that need no window. */
  readonly commands: Commands
  /** Runs one of them, its name first; resolves with the exit code. */
  runCommand(args: string[]): Promise<number>
}

/** Runs the program. */
export function runProgram({ commands, runCommand, ...parts }: Program): void {
  // The window goes on when the terminal that started it is gone.
  onClosedPipe(() => undefined)
  const start = commandLine(commands)
  if (start.kind === 'print') {
    process.stdout.write(start.text)
    return process.exit(EXIT.done)
  }
  const missing = missingDisplay(start)
  if (missing !== null) return fail(missing, EXIT.failed)
  if (start.kind === 'window') return runDesktop(start, parts, sentenceUntilShown())
  app.dock?.hide()
  // What stops it is told to the command, which ends the program when all is closed.
  app.on('before-quit', (event) => event.preventDefault())
  app.whenReady().then(
    () => runCommand(start.args).then((code) => app.exit(code), report),
    (cause: unknown) => report(cause)
  )
}

/** Ends the program when the command line cannot be followed. */
function commandLine(commands: Commands): Start {
  try {
    const start = readCommandLine(ownArguments(), app.getVersion(), commands)
    if (start.kind === 'window' && start.file !== null) checkRegular(start.file, MAX_SNAPSHOT_CHARS)
    return start
  } catch (cause) {
    return report(cause)
  }
}

/** In the work tree the folder of the app comes first, and before it what Electron and its drivers say to each other. */
function ownArguments(): string[] {
  const folder = app.isPackaged ? 0 : process.argv.findIndex((arg, i) => i > 0 && resolve(arg) === app.getAppPath())
  return process.argv.slice(folder + 1)
}

/**
 * Ends the program with a sentence when anything fails before there is a window: Electron would wait behind a dialog that
 * nobody may see. The returned function says that the window is there.
 */
function sentenceUntilShown(): () => void {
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

function fail(sentence: string, code: number): never {
  process.stderr.write(`torus-lab: ${sentence}\n`)
  process.exit(code)
}

/** Chromium wants a display even where it shows nothing; without one it would end with no word of ours. */
function missingDisplay(start: Exclude<Start, { kind: 'print' }>): string | null {
  const hasPlatform = app.commandLine.hasSwitch('ozone-platform')
  if (process.platform !== 'linux' || hasPlatform || process.env['DISPLAY'] || process.env['WAYLAND_DISPLAY'])
    return null
  if (start.kind === 'window') return 'there is no display'
  return `there is no display: xvfb-run -a torus-lab ${start.args[0]} makes one`
}
