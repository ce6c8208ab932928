/** `completion`: scripts that let a shell complete commands and options, made from the tree of commands. */
import { type Command, Argument } from 'commander'
import { SHELLS, type CompletionEntry, type Shell, scriptFor } from './completion-scripts'
import { EXIT } from '../../startup/exit-codes'

/** Adds the command; `usageOf` gives the help text of a command that reads its arguments itself. */
export function addCompletionCommand(
  program: Command,
  usageOf: (name: string) => Promise<string | null>,
  finish: (code: Promise<number>) => Promise<void>
): void {
  program
    .command('completion')
    .description('print a script that completes commands and options in a shell')
    .addArgument(new Argument('<shell>', 'the shell').choices(SHELLS))
    .addHelpText(
      'after',
      `
bash  torus-lab completion bash > ~/.local/share/bash-completion/completions/torus-lab
zsh   torus-lab completion zsh > "\${fpath[1]}/_torus-lab"
fish  torus-lab completion fish > ~/.config/fish/completions/torus-lab.fish`
    )
    .action((shell: Shell) => finish(print(shell, program, usageOf)))
}

async function print(
  shell: Shell,
  program: Command,
  usageOf: (name: string) => Promise<string | null>
): Promise<number> {
  const entries = await Promise.all(program.commands.map((command) => entryOf(command, usageOf)))
  process.stdout.write(scriptFor(shell, entries))
  return EXIT.done
}

async function entryOf(command: Command, usageOf: (name: string) => Promise<string | null>): Promise<CompletionEntry> {
  const usage = await usageOf(command.name())
  const own = command.options.flatMap(({ long }) => (long == null ? [] : [long]))
  const children = command.commands.map((child) => child.name())
  const words = command.registeredArguments.flatMap((argument) => argument.argChoices ?? [])
  // The options of `export` and `check` come after their names; offered at the parent's they do no harm.
  const below = command.commands.flatMap((child) => child.options.flatMap(({ long }) => (long == null ? [] : [long])))
  const options = usage === null ? [...own, ...below] : optionsIn(usage)
  return {
    name: command.name(),
    description: command.description(),
    options: [...new Set([...options, '--help'])],
    words: [...children, ...words]
  }
}

/** The options that a help text explains. */
function optionsIn(usage: string): string[] {
  return [...usage.matchAll(/^\s+(--[a-z][a-z-]*)/gm)].map((match) => match[1] as string)
}
