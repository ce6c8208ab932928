/**
 * The command-line parser. Each command has one option table, from which commander parses its arguments and prints its
 * help, and from which shell completion is generated.
 */
import { Command, type CommanderError, Option as CommanderOption } from 'commander'
import { MAX_BULK_KEYS, MAX_NODES, MAX_REPLICAS } from '../../shared/ring/limits'
import { FileError } from '../util/regular-file'
import { print } from './pipes'

/** A bad command line: the message names the option and its value. */
export class OptionError extends Error {
  override name = 'OptionError'
}

/** Whether the user can fix the error: a bad option, or a bad file named by one. */
export function isBadInput(cause: unknown): boolean {
  return cause instanceof OptionError || cause instanceof FileError
}

/** One row of an option table. */
export interface Option {
  readonly type: 'string' | 'boolean'
  readonly description?: string
  /** Placeholder for the value in the help. */
  readonly value?: string
  readonly short?: string
  readonly default?: string | boolean
  readonly choices?: readonly string[]
  readonly required?: boolean
  /** May be repeated, with one value each time. */
  readonly multiple?: boolean
  /** May be repeated, and takes every word up to the next option. */
  readonly variadic?: boolean
  /** Accepted, but left out of help and completion. */
  readonly hidden?: boolean
}

/** An option table, keyed by long name. */
export type Options = Readonly<Record<string, Option>>

/** An option that takes a value. */
export const valued = <const T extends Partial<Option> = object>(value: string, description: string, more?: T) =>
  ({ type: 'string', value, description, ...(more as T) }) as const

/** An option that takes no value. */
export const flag = (description: string) => ({ type: 'boolean', description }) as const

type ValueOf<T extends Option> = T extends { type: 'boolean' }
  ? boolean
  : T extends { multiple: true } | { variadic: true }
    ? string[]
    : T extends { choices: readonly (infer Choice)[] }
      ? Choice
      : string
type AlwaysSet = { default: string | boolean } | { required: true }

/** The parsed values of a table. */
export type Values<T extends Options> = { [K in keyof T]?: ValueOf<T[K]> } & {
  [K in keyof T as T[K] extends AlwaysSet ? K : never]: ValueOf<T[K]>
}

/** A command: what it accepts, its help, and its code. */
export interface CommandSpec<T extends Options = Options> {
  readonly description?: string
  /** Descriptions of the positional arguments, keyed `<REQUIRED>`, `[OPTIONAL]` or `<LIST...>`. */
  readonly arguments?: Readonly<Record<string, string>>
  /** Values of the first argument, for completion. */
  readonly completions?: readonly string[]
  readonly options: T
  /** Printed at the end of the help. */
  readonly notes?: string
  /** Returns the exit code. Throws OptionError. */
  run(values: Values<T>, ...args: string[]): Promise<number> | number
}

/** A command that only has subcommands. */
export interface CommandGroup {
  readonly commands: Readonly<Record<string, Partial<CommandSpec & CommandGroup>>>
}

/** Checks `run` against the table, then erases the table's type so that commands fit in one list. */
export const defineCommand = <T extends Options>(spec: CommandSpec<T>) => spec as unknown as CommandSpec

/** The top-level commands by name. Each loads its module only when it runs, to keep startup fast. */
export type Commands = Readonly<
  Record<string, { readonly description: string; load(): Promise<CommandSpec | CommandGroup> }>
>

/** Shows `<KEY>` as `KEY`, as the docs do. */
const bare = (term: string): string => term.replaceAll(/[<>]/g, '')
const argumentsOf = (command: Command): string[] =>
  command.registeredArguments.map((one) => {
    const name = one.name() + (one.variadic ? '...' : '')
    return one.required ? name : `[${name}]`
  })

/** Rewrites an error of commander in our form: lower case, noun first, value last. */
function rephrase(text: string, { options = {}, arguments: operands }: Partial<CommandSpec>): string {
  const [, name, value] = /^error: unknown option '--([^=]+)=([^]*)'/.exec(text) ?? []
  if (name !== undefined)
    return name === 'help' || Object.hasOwn(options, name)
      ? `--${name} takes no value: ${value}`
      : `unknown option: --${name}`
  return text
    .replace(/^error: /, '')
    .replaceAll(/\s+/g, ' ')
    .replace(/^(unknown command|unknown option|missing required argument) '([^']+)'/, '$1: $2')
    .replace(/^option '(\S+) .*' argument missing$/, '$1 is missing its value')
    .replace(/^required option '(\S+) .*/, 'missing required option: $1')
    .replace(
      /^unknown option: -[^-].*$/,
      operands === undefined ? '$&' : '$& (put -- before an argument that starts with a dash)'
    )
}

/** Registers the options of a table. Returns the object that parsing `args` fills in. */
function addOptions(command: Command, { options = {} }: Partial<CommandSpec>, args: readonly string[]) {
  const values: Record<string, string | string[] | boolean> = {}
  const given = new Set<string>()
  for (const [name, option] of Object.entries(options)) {
    const { type, short, value = 'VALUE', description = '', multiple, variadic, choices } = option
    if (option.default !== undefined) values[name] = option.default
    const help = [
      description,
      choices === undefined ? '' : `: ${choices.join(', ')}`,
      typeof option.default === 'string' ? ` (default: ${option.default})` : ''
    ].join('')
    const operand = type === 'string' ? ` <${value}${variadic ? '...' : ''}>` : ''
    const flags = `${short === undefined ? '' : `-${short}, `}--${name}${operand}`
    command.addOption(
      new CommanderOption(flags, help).hideHelp(option.hidden === true).makeOptionMandatory(option.required === true)
    )
    command.on(`option:${name}`, (text?: string) => {
      // A negative number is a value, so that the range check can name it.
      const isOption = /^-[^\d]/.test(text ?? '') && !args.includes(`--${name}=${text}`)
      if (text === '') throw new OptionError(`--${name} is missing its value`)
      if (isOption)
        throw new OptionError(`--${name} is missing its value (write --${name}=${text} if that is its value)`)
      if (multiple || variadic) return void (values[name] = [...((values[name] ?? []) as string[]), text as string])
      // Commander would silently take the last value.
      if (given.has(name)) throw new OptionError(`option given twice: --${name}`)
      given.add(name)
      values[name] = text === undefined ? true : choices === undefined ? text : oneOf(name, text, choices)
    })
  }
  return values
}

/**
 * Builds a command and its subcommands, to parse `args`. It throws OptionError for bad input, and CommanderError once
 * it has printed its help. `onExit` receives the exit code of the command that ran.
 */
export function buildCommand(
  name: string,
  spec: Partial<CommandSpec & CommandGroup>,
  args: readonly string[] = [],
  onExit: (code: number) => void = () => {}
): Command {
  const command = new Command(name)
    .description(spec.description ?? '')
    .exitOverride((cause: CommanderError) => {
      throw cause.exitCode === 0 || cause.code === 'commander.help'
        ? cause
        : new OptionError(rephrase(cause.message, spec))
    })
    .configureOutput({ writeOut: print, outputError: () => undefined })
    .configureHelp({
      styleTitle: (title) => title.toLowerCase(),
      styleUsage: bare,
      optionTerm: (option) => bare(option.flags),
      subcommandTerm: (child) => [child.name(), ...argumentsOf(child)].join(' ')
    })
    .helpCommand(false)
    .enablePositionalOptions()
    .allowExcessArguments()
  // A table with its own `help` leaves the printing to its caller.
  if (spec.options?.['help'] === undefined) command.helpOption('-h, --help', 'print this help and exit')
  else command.helpOption(false)
  if (spec.notes !== undefined) command.addHelpText('after', `\n${spec.notes}`)
  for (const [term, description] of Object.entries(spec.arguments ?? {})) command.argument(term, description)
  const values = addOptions(command, spec, args)
  for (const [child, childSpec] of Object.entries(spec.commands ?? {}))
    command.addCommand(buildCommand(child, childSpec, args, onExit))
  if (spec.commands !== undefined) return command.usage('COMMAND [options]')
  return command.action(async () => {
    const declared = command.registeredArguments
    const extra = declared.at(-1)?.variadic ? undefined : command.args[declared.length]
    if (extra !== undefined) throw new OptionError(`unexpected argument: ${extra}`)
    onExit((await spec.run?.(values as Values<Options>, ...command.args)) ?? 0)
  })
}

/** Parses `args` against a table, without running a command. Throws OptionError. */
export function parseArguments<T extends Options>(
  args: readonly string[],
  options: T
): { values: Values<T>; rest: string[] } {
  let parsed = { values: {} as Values<T>, rest: [] as string[] }
  const run = (values: unknown, ...rest: string[]): number => {
    parsed = { values: values as Values<T>, rest }
    return 0
  }
  buildCommand('', { options, arguments: { '[ARG...]': '' }, run }, args).parse(args, { from: 'user' })
  return parsed
}

/** Like `parseArguments`, for a program that takes only options. */
export function parseOptions<T extends Options>(args: readonly string[], options: T): Values<T> {
  const { values, rest } = parseArguments(args, options)
  if (rest[0] !== undefined) throw new OptionError(`unexpected argument: ${rest[0]}`)
  return values
}

/** Reads a whole number in `least`..`most` from an option's text; `fallback` when the option was not given. */
export function wholeNumber<T extends number | undefined>(
  name: string,
  text: string | undefined,
  bounds: { least: number; most: number; fallback: T; label?: string }
): number | T {
  if (text === undefined) return bounds.fallback
  const value = Number(text)
  if (!/^\d+$/.test(text) || value < bounds.least || value > bounds.most)
    throw new OptionError(
      `${bounds.label ?? `--${name}`} is not a whole number from ${bounds.least} to ${bounds.most}: ${text}`
    )
  return value
}

/** Checks that an option's text is one of `words`. */
export function oneOf<T extends string>(name: string, text: string, words: readonly T[]): T {
  const found = words.find((word) => word === text)
  if (found === undefined) throw new OptionError(`--${name} is not one of ${words.join(', ')}: ${text}`)
  return found
}

/** The ring to start. Values that the command line leaves out come from the saved settings. */
export interface RingFlags {
  nodes: number | undefined
  sampleKeys: number | undefined
  /** Replication factor. */
  replicas: number | undefined
  /** Virtual nodes per machine. */
  virtualNodes?: number | undefined
  /** Width of ids. Default: that of the saved ring, else 160. */
  bits?: number | undefined
}

/** Checks the ring options. Zero nodes and no keys give an empty lab. */
export function ringOptions(
  nodes: string | undefined,
  sampleKeys: string | undefined,
  replicas: string | undefined,
  virtualNodes?: string
): RingFlags {
  const count = wholeNumber('nodes', nodes, { least: 0, most: MAX_NODES, fallback: undefined })
  const keys = wholeNumber('sample-keys', sampleKeys, { least: 0, most: MAX_BULK_KEYS, fallback: undefined })
  if (count === 0 && keys !== undefined && keys > 0)
    throw new OptionError(`--sample-keys needs at least one node to hold them: ${keys}`)
  const each = wholeNumber('vnodes', virtualNodes, { least: 1, most: MAX_NODES, fallback: undefined })
  const total = (count ?? 1) * (each ?? 1)
  if (total > MAX_NODES) throw new OptionError(`--vnodes makes more than ${MAX_NODES} nodes: ${count} × ${each}`)
  return { nodes: count, sampleKeys: keys, replicas: replicasOf(replicas), virtualNodes: each }
}

/** Reads `--replicas`. */
export function replicasOf(text: string | undefined): number | undefined {
  return wholeNumber('replicas', text, { least: 1, most: MAX_REPLICAS, fallback: undefined })
}
