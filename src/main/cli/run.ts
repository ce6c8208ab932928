/** Runs a command line, of the repository or of the installed program, and says what is wrong with it. */
import { existsSync } from 'node:fs'
import { type Command, CommanderError } from 'commander'
import { messageOf } from '../../shared/util/errors'
import { isLink } from '../startup/command-line'
import { isBadInput } from '../startup/options'
import { ClosedPipe, onClosedPipe } from '../startup/pipes'
import { EXIT } from '../startup/exit-codes'
import { buildProgram } from './program'
import { guardTerminal } from './terminal'

/** Runs the command that `args` name; never throws. Returns the exit code. */
export async function runCommandLine(args: readonly string[]): Promise<number> {
  // A reader that has seen enough (`| head -1`) ends a command; one that holds nodes is asked to stop (stop.ts).
  onClosedPipe(() => process.exit(EXIT.unread))
  const unguard = [process.stdout, process.stderr].map(guardTerminal)
  let code: number = EXIT.done
  const program = buildProgram(async (running) => {
    code = await running
  })
  try {
    if (asksForLab(args, program)) return await (await import('./commands/window')).openLab(args)
    // `help` as people type it; the name of a command after it asks about that one.
    const asked = args[0] === 'help' ? [...args.slice(1, 2), '--help'] : [...args]
    await program.parseAsync(asked, { from: 'user' })
    await written(process.stdout)
    return code
  } catch (cause) {
    // Help that nobody asked for says that the command is not whole.
    if (cause instanceof CommanderError) return cause.exitCode === 0 ? EXIT.done : EXIT.badInput
    if (cause instanceof ClosedPipe) return EXIT.unread
    const message = messageOf(cause)
    const isUsage = isBadInput(cause)
    process.stderr.write(`torus-lab: ${message}\n`)
    // For people: whoever started this process shows its last line as the reason.
    if (isUsage && process.stderr.isTTY)
      process.stderr.write('torus-lab --help lists the commands, torus-lab COMMAND --help their options\n')
    return isUsage ? EXIT.badInput : EXIT.failed
  } finally {
    for (const undo of unguard) undo()
  }
}

/** Whether a command line names no command, but what the window takes: options, a file or a link. */
function asksForLab([first = '--']: readonly string[], { commands }: Command): boolean {
  if (first === '--help' || first === '-h' || commands.some((one) => one.name() === first)) return false
  return first.startsWith('-') || isLink(first) || /[./\\]/.test(first) || existsSync(first)
}

/** Resolves when all of the answer has left, which on a pipe may be later than its writing. */
function written(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise((resolve) => stream.write('', () => resolve()))
}
