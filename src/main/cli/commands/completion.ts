/** `completion`: prints a shell completion script, generated from the option tables of all commands. */
import { EXIT } from '../../startup/exit-codes'
import { WINDOW_OPTIONS } from '../../startup/lab-options'
import { type CommandGroup, type Commands, type CommandSpec, defineCommand, OptionError } from '../../startup/options'
import { type CompletionEntry, scriptFor, SHELLS } from './completion-scripts'

/** Takes the list of commands as an argument, because that list imports this module. */
export const completionCommand = (commands: Commands): CommandSpec =>
  defineCommand({
    arguments: { '<SHELL>': SHELLS.join(', ') },
    completions: SHELLS,
    options: {},
    notes: `bash  torus-lab completion bash > ~/.local/share/bash-completion/completions/torus-lab
zsh   torus-lab completion zsh > "\${fpath[1]}/_torus-lab"
fish  torus-lab completion fish > ~/.config/fish/completions/torus-lab.fish`,
    async run(_, name) {
      const shell = SHELLS.find((one) => one === name)
      if (shell === undefined) throw new OptionError(`unknown shell: ${name} (${SHELLS.join(', ')})`)
      const entries = Object.entries(commands).map(async ([one, { description, load }]) =>
        entryOf(one, description, await load())
      )
      process.stdout.write(scriptFor(shell, await Promise.all(entries), optionsOf([{ options: WINDOW_OPTIONS }])))
      return EXIT.done
    }
  })

function entryOf(name: string, description: string, spec: Partial<CommandSpec & CommandGroup>): CompletionEntry {
  const { commands = {}, completions = [] } = spec
  return {
    name,
    description,
    // The scripts look only at the first word, so they offer the options of all its subcommands.
    options: optionsOf([spec, ...Object.values(commands)]),
    words: [...Object.keys(commands), ...completions]
  }
}

function optionsOf(specs: readonly Partial<CommandSpec>[]): string[] {
  const rows = specs.flatMap(({ options = {} }) => Object.entries(options))
  const options = rows.filter(([, { hidden }]) => hidden !== true).map(([option]) => `--${option}`)
  return [...new Set([...options, '--help'])]
}
