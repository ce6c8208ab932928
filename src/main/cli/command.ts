/** The parser of the command line: commander, with what it leaves open. */
import { Command, type CommanderError } from 'commander'
import { OptionError } from '../startup/options'

/** Sentences of commander begin like ours: lower case, without "error:". */
function sentenceOf(text: string): string {
  const sentence = text
    .replace(/^error: /, '')
    .replaceAll(/\s+/g, ' ')
    .replace(/^(unknown command|unknown option) '([^']+)'/, '$1: $2')
    .replace(/^unknown option: -[^-].*$/, '$& (a text that begins with a dash stands after --)')
    .trim()
  return sentence.replace(/^[A-Z]/, (letter) => letter.toLowerCase())
}

/** A parser whose errors are OptionErrors and whose help ends nothing. */
export function parser(name: string): Command {
  return settle(new Command(name))
}

/** Makes a command, and those made from it, throw instead of ending the process. */
export function settle(command: Command): Command {
  return command
    .exitOverride((cause: CommanderError) => {
      // Help was asked for, and is printed already.
      if (cause.exitCode === 0 || cause.code === 'commander.help') throw cause
      throw new OptionError(sentenceOf(cause.message))
    })
    .configureOutput({ outputError: () => undefined })
    .configureHelp({ styleTitle: (title) => title.toLowerCase(), sortSubcommands: false })
    .helpOption('-h, --help', 'print this and end')
    .helpCommand(false)
    .showSuggestionAfterError(true)
}

/**
 * Commander silently takes the last of two values. For all commands below this one, an option that is given twice is an
 * error that names it; those that take a list may come as often as they like.
 */
export function refuseTwice(command: Command): void {
  for (const option of command.options) {
    if (option.variadic) continue
    let given = false
    command.on(`option:${option.name()}`, () => {
      if (given) throw new OptionError(`option given twice: ${option.long ?? option.short ?? option.flags}`)
      given = true
    })
  }
  for (const child of command.commands) refuseTwice(child)
}
