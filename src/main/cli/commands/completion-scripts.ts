/**
 * Shell completion scripts. After a dash, each offers options. Otherwise it offers the commands as the first word and a
 * command's own words as the second, and files if none of these matches.
 */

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

/** Generates the script for a shell. `windowOptions` apply if the first word is not a command. */
export function scriptFor(shell: Shell, entries: readonly CompletionEntry[], windowOptions: readonly string[]): string {
  return { bash, zsh, fish }[shell](entries, windowOptions)
}

const namesOf = (entries: readonly CompletionEntry[]): string => entries.map(({ name }) => name).join(' ')

/** The branches of a `case` on the first word, which set `flags` and `choices` in bash and zsh. */
function branches(entries: readonly CompletionEntry[], windowOptions: readonly string[]): string {
  const lines = entries.map(
    ({ name, options, words }) => `    ${name}) flags="${options.join(' ')}" choices="${words.join(' ')}" ;;`
  )
  return [...lines, `    *) flags="${windowOptions.join(' ')}" ;;`].join('\n')
}

function bash(entries: readonly CompletionEntry[], windowOptions: readonly string[]): string {
  // With `-o default`, bash completes a file if the function finds nothing.
  return `# bash completion for torus-lab
_torus_lab() {
  local current="\${COMP_WORDS[COMP_CWORD]}" flags="" choices="" words=""
  case "\${COMP_WORDS[1]}" in
${branches(entries, windowOptions)}
  esac
  case "$COMP_CWORD:$current" in
    *:-*) words="$flags" ;;
    1:*) words="${namesOf(entries)}" ;;
    2:*) words="$choices" ;;
  esac
  COMPREPLY=($(compgen -W "$words" -- "$current"))
}
complete -o default -F _torus_lab torus-lab
`
}

function zsh(entries: readonly CompletionEntry[], windowOptions: readonly string[]): string {
  const commands = entries.map(
    ({ name, description }) => `    ${quoted(`${name}:${description.replaceAll(':', '\\:')}`)}`
  )
  // The function has the name of its file in fpath, so that the script completes on the Tab that loads it.
  return `#compdef torus-lab
_torus-lab() {
  local flags choices
  local -a described
  described=(
${commands.join('\n')}
  )
  case "$words[2]" in
${branches(entries, windowOptions)}
  esac
  if compset -P 1 '--*='; then
    _files
  elif [[ $PREFIX == -* ]]; then
    compadd -- $=flags
  elif (( CURRENT == 2 )); then
    _describe 'command' described || _files
  else
    (( CURRENT == 3 )) && compadd -- $=choices || _files
  fi
}
if [ "$funcstack[1]" = "_torus-lab" ]; then
  _torus-lab "$@"
else
  compdef _torus-lab torus-lab
fi
`
}

function fish(entries: readonly CompletionEntry[], windowOptions: readonly string[]): string {
  const rule = (condition: string, rest: string): string => `complete -c torus-lab -n '${condition}' ${rest}`
  const optionRule = (condition: string, options: readonly string[]): string =>
    rule(condition, options.map((option) => `-l ${option.slice(2)}`).join(' '))
  const lines = entries.flatMap(({ name, description, options, words }) => [
    rule('__torus_lab_at 1', `-a ${name} -d ${quoted(description)}`),
    ...words.map((word) => rule(`__torus_lab_at 2; and __torus_lab_runs ${name}`, `-f -a ${word}`)),
    optionRule(`__torus_lab_runs ${name}`, options)
  ])
  return `# fish completion for torus-lab
function __torus_lab_at
    test (count (commandline -opc)) -eq $argv[1]
end
function __torus_lab_runs
    set -l words (commandline -opc)
    contains -- "$words[2]" $argv
end
function __torus_lab_begins
    set -l current (commandline -ct)
    string match -q -- "$current*" $argv
end
${rule(`__torus_lab_at 1; and __torus_lab_begins ${namesOf(entries)}`, '-f')}
${optionRule(`not __torus_lab_runs ${namesOf(entries)}`, windowOptions)}
${lines.join('\n')}
`
}

/** Quotes text in a way that all three shells accept. */
function quoted(text: string): string {
  return `'${text.replaceAll("'", `'\\''`)}'`
}
