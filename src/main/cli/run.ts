/** Runs a `torus-lab` command line, in Node or in the desktop app, and turns errors into messages and exit codes. */
import { existsSync } from 'node:fs'
import { CommanderError } from 'commander'
import { messageOf } from '../../shared/util/errors'
import { isCommand, isLink, mainHelp } from '../startup/command-line'
import { buildCommand, isBadInput } from '../startup/options'
import { checkedExitCode, onOutputLost, OutputLost } from '../startup/pipes'
import { EXIT } from '../startup/exit-codes'
import { COMMANDS } from './program'
import { guardTerminal } from './terminal'

/** Runs the command that `args` name; never throws. Returns the exit code. */
export async function runCommandLine(given: readonly string[]): Promise<number> {
  // As in the desktop app, which needs a leading `--` on Windows.
  const args = given[0] === '--' && isCommand(given[1], COMMANDS) ? given.slice(1) : given
  // A failed output (`| head -1`) ends the command. Commands that run nodes shut down gracefully instead (stop.ts).
  onOutputLost(() => process.exit(checkedExitCode(EXIT.unread)))
  const unguard = [process.stdout, process.stderr].map(guardTerminal)
  const running = isForWindow(args)
    ? import('./commands/window').then(({ openLab }) => openLab(args, COMMANDS))
    : runCommand(args[0] === 'help' ? [...args.slice(1, 2), '--help'] : args)
  const code = await running.catch(reportError)
  await written(process.stdout)
  for (const undo of unguard) undo()
  return checkedExitCode(code)
}

/** Prints the error that ended a command, and returns its exit code. */
function reportError(cause: unknown): number {
  // Commander has printed help: on request, or because a subcommand is missing.
  if (cause instanceof CommanderError) return cause.exitCode === 0 ? EXIT.done : EXIT.badInput
  if (cause instanceof OutputLost) return EXIT.unread
  const isUsage = isBadInput(cause)
  process.stderr.write(`torus-lab: ${messageOf(cause)}\n`)
  // Only on a terminal: a parent process reports the last line as the reason.
  if (isUsage && process.stderr.isTTY)
    process.stderr.write('Run torus-lab --help for the commands, or torus-lab COMMAND --help for options.\n')
  return isUsage ? EXIT.badInput : EXIT.failed
}

/** Loads only the command that is named, and runs it. */
async function runCommand([name = '', ...rest]: readonly string[]): Promise<number> {
  const spec = Object.hasOwn(COMMANDS, name) ? await COMMANDS[name]?.load() : undefined
  // The other commands are listed so that commander can suggest one for a typo.
  const commands = Object.fromEntries(
    Object.entries(COMMANDS).map(([one, { description }]) => [one, { description, ...(one === name ? spec : {}) }])
  )
  let code: number = EXIT.done
  const program = buildCommand('torus-lab', { commands }, rest, (result) => void (code = result))
  program.helpInformation = () => mainHelp(COMMANDS)
  await program.parseAsync([name, ...rest], { from: 'user' })
  return code
}

/** Whether the command line starts with a window option, a file or a link rather than a command. */
function isForWindow([first = '--']: readonly string[]): boolean {
  if (['--help', '-h'].includes(first) || Object.hasOwn(COMMANDS, first)) return false
  return first.startsWith('-') || isLink(first) || /[./\\]/.test(first) || existsSync(first)
}

/** Resolves when the output is flushed, or its error is emitted; writes to a pipe can be asynchronous. */
function written(stream: NodeJS.WriteStream): Promise<void> {
  // Even an empty write can fail, which must not change the exit code of a command that printed nothing.
  return new Promise((resolve) =>
    stream.writableLength === 0 ? process.nextTick(resolve) : stream.write('', () => resolve())
  )
}
