import { parseArgs } from 'node:util'
import { MAX_BULK_KEYS, MAX_NODES, MAX_REPLICAS } from '../../shared/limits'
import { FileError } from '../util/regular-file'

/** A bad command line: the message names the option and its value. */
export class OptionError extends Error {
  override name = 'OptionError'
}

/** Whether whoever typed the command line can mend it: a bad option, or a file that it names. */
export function isBadInput(cause: unknown): boolean {
  return cause instanceof OptionError || cause instanceof FileError
}

/** An option as `parseArgs` takes it, with what the help says of it. */
export interface Option {
  readonly type: 'string' | 'boolean'
  readonly multiple?: boolean
  readonly short?: string
  /** The word that stands for its value. */
  readonly value?: string
  readonly description?: string
}

export type Options = Readonly<Record<string, Option>>

/** An option that takes a value; `value` is the word that stands for it. */
export const valued = (value: string, description: string) => ({ type: 'string', value, description }) as const

/** An option that takes none. */
export const flag = (description: string) => ({ type: 'boolean', description }) as const

/** What was given for each option. */
export type Values<T extends Options> = ReturnType<typeof parseArgs<{ options: T }>>['values']

/**
 * The options among `args`, all of which must be of `options`, and the `rest`. Throws OptionError that names the one that is
 * not, that lacks its value, or that is given twice: nobody should have to guess which of two values holds.
 */
export function readOptions<T extends Options>(
  args: readonly string[],
  options: T
): { values: Values<T>; rest: string[] } {
  const config = { args: [...args], options, strict: false, allowPositionals: true, tokens: true } as const
  const { values, positionals, tokens } = parseArgs(config)
  const given = new Set<string>()
  for (const token of tokens) {
    if (token.kind !== 'option') continue
    const { name, rawName, value, inlineValue } = token
    const option = Object.hasOwn(options, name) ? options[name] : undefined
    if (option === undefined) throw new OptionError(`unknown option: ${rawName}`)
    if (option.type === 'boolean' && value !== undefined) throw new OptionError(`${rawName} takes no value: ${value}`)
    // A number below zero is a value, if a wrong one.
    if (option.type === 'string' && (!value || (inlineValue === false && /^-[^\d]/.test(value))))
      throw new OptionError(`${rawName} is missing its value`)
    if (given.has(name) && option.multiple !== true) throw new OptionError(`option given twice: ${rawName}`)
    given.add(name)
  }
  return { values: values as Values<T>, rest: positionals }
}

/** The same for a command that takes nothing but options. */
export function parseOptions<T extends Options>(args: readonly string[], options: T): Values<T> {
  const { values, rest } = readOptions(args, options)
  if (rest[0] !== undefined) throw new OptionError(`unexpected argument: ${rest[0]}`)
  return values
}

const EXPLAINED_FROM = 25

/** What the help says of the options, a line or more for each. */
export function usageOf(options: Options): string {
  return Object.entries(options)
    .map(([name, { value, description = '' }]) => {
      const head = `  --${name}${value === undefined ? '' : ` ${value}`}`
      return head.length < EXPLAINED_FROM ? head.padEnd(EXPLAINED_FROM) + description : `${head}  ${description}`
    })
    .join('\n')
}

/** Reads a whole number in `least`..`most` from an option's text; `fallback` when the option was not given. */
export function wholeNumber<T extends number | undefined>(
  name: string,
  text: string | undefined,
  bounds: { least: number; most: number; fallback: T }
): number | T {
  if (text === undefined) return bounds.fallback
  const value = Number(text)
  if (!/^\d+$/.test(text) || value < bounds.least || value > bounds.most)
    throw new OptionError(`--${name} is not a whole number from ${bounds.least} to ${bounds.most}: ${text}`)
  return value
}

/** Reads one of some words from an option's text. */
export function oneOf<T extends string>(name: string, text: string, words: readonly T[]): T {
  const found = words.find((word) => word === text)
  if (found === undefined) throw new OptionError(`--${name} is none of ${words.join(', ')}: ${text}`)
  return found
}

/** What the command line says of the ring to start; what it leaves out is as kept in the settings. */
export interface RingFlags {
  nodes: number | undefined
  sampleKeys: number | undefined
  /** Copies of each record. */
  replicas: number | undefined
  /** Nodes of each machine. */
  places?: number | undefined
}

/** Reads the options of the ring. No nodes and no keys is an empty lab. */
export function ringOptions(
  nodes: string | undefined,
  sampleKeys: string | undefined,
  replicas: string | undefined,
  places?: string
): RingFlags {
  const count = wholeNumber('nodes', nodes, { least: 0, most: MAX_NODES, fallback: undefined })
  const keys = wholeNumber('sample-keys', sampleKeys, { least: 0, most: MAX_BULK_KEYS, fallback: undefined })
  if (count === 0 && keys !== undefined && keys > 0)
    throw new OptionError(`--sample-keys needs at least one node to hold them: ${keys}`)
  const each = wholeNumber('places', places, { least: 1, most: MAX_NODES, fallback: undefined })
  const total = (count ?? 1) * (each ?? 1)
  if (total > MAX_NODES) throw new OptionError(`--places makes more than ${MAX_NODES} nodes: ${count} × ${each}`)
  return { nodes: count, sampleKeys: keys, replicas: copiesIn(replicas), places: each }
}

/** Reads `--replicas`. */
export function copiesIn(text: string | undefined): number | undefined {
  return wholeNumber('replicas', text, { least: 1, most: MAX_REPLICAS, fallback: undefined })
}
