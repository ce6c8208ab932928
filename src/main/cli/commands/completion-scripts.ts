/** Shell completion scripts. Each offers commands first, then the command's words and options, then files. */

export const SHELLS = ['bash', 'zsh', 'fish'] as const
export type Shell = (typeof SHELLS)[number]

/** What a script needs to know about one command. */
export interface CompletionEntry {
  readonly name: string
  readonly description: string
  /** Including the leading dashes. */
  readonly options: readonly string[]
  /** Words that may follow the command: its sub-commands, or the choices of its argument. */
  readonly words: readonly string[]
}

/** Generates the script for a shell. */
export function scriptFor(shell: Shell, entries: readonly CompletionEntry[]): string {
  return { bash, zsh, fish }[shell](entries)
}

function bash(entries: readonly CompletionEntry[]): string {
  const cases = entries.map(({ name, options, words }) => `    ${name}) words="${[...words, ...options].join(' ')}" ;;`)
  return `# bash completion for torus-lab
_torus_lab() {
  local current="\${COMP_WORDS[COMP_CWORD]}" words=""
  if [ "$COMP_CWORD" -eq 1 ]; then
    COMPREPLY=($(compgen -W "${entries.map(({ name }) => name).join(' ')} --help" -- "$current"))
    return
  fi
  case "\${COMP_WORDS[1]}" in
${cases.join('\n')}
  esac
  COMPREPLY=($(compgen -W "$words" -- "$current"))
  if [ "\${#COMPREPLY[@]}" -eq 0 ]; then
    # One name a line: names have spaces.
    local IFS=$'\\n'
    COMPREPLY=($(compgen -f -- "$current"))
  fi
}
complete -o filenames -F _torus_lab torus-lab
`
}

function zsh(entries: readonly CompletionEntry[]): string {
  const commands = entries.map(
    ({ name, description }) => `    ${quoted(`${name}:${description.replaceAll(':', '\\:')}`)}`
  )
  const cases = entries.map(
    ({ name, options, words }) => `    ${name}) compadd -- ${[...words, ...options].map(quoted).join(' ')} && return ;;`
  )
  // The function has the name of its file in fpath, so that the script completes on the Tab that loads it.
  return `#compdef torus-lab
_torus-lab() {
  local -a commands
  commands=(
${commands.join('\n')}
  )
  if (( CURRENT == 2 )); then
    _describe 'command' commands
    return
  fi
  case "$words[2]" in
${cases.join('\n')}
  esac
  _files
}
if [ "$funcstack[1]" = "_torus-lab" ]; then
  _torus-lab "$@"
else
  compdef _torus-lab torus-lab
fi
`
}

function fish(entries: readonly CompletionEntry[]): string {
  const lines = entries.flatMap(({ name, description, options, words }) => [
    `complete -c torus-lab -n __fish_use_subcommand -f -a ${name} -d ${quoted(description)}`,
    ...words.map((word) => `complete -c torus-lab -n '__fish_seen_subcommand_from ${name}' -f -a ${word}`),
    ...options.map((option) => `complete -c torus-lab -n '__fish_seen_subcommand_from ${name}' -l ${option.slice(2)}`)
  ])
  return `# fish completion for torus-lab\n${lines.join('\n')}\n`
}

/** Quotes text in a way that all three shells accept. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`
}
