/** `put`, `get`, `delete` and `lookup`, at a node or a lab. */
import { type Command, Option } from 'commander'
import { CONSISTENCIES, type Consistency } from '../../../shared/consistency'
import { MAX_TTL_MS, MAX_VALUE_BYTES } from '../../../shared/limits'
import type { NodeRef } from '../../../shared/model'
import { keyError } from '../../../shared/values'
import { keyText } from '../../../shared/key-text'
import { EXIT } from '../../startup/exit-codes'
import { OptionError } from '../../startup/options'
import { readFileBytes, whyUnread } from '../../util/regular-file'
import { parseDuration } from '../address'
import { readInput } from '../input'
import { type TargetFlags, onTarget, withTarget } from '../target/open'
import type { RequestRoute } from '../target/target'
import { oneLine, remark, printLine, printJson, table, visible } from '../terminal'

type Finish = (code: Promise<number>) => Promise<void>

/** Adds the commands to a parser; `finish` takes the exit code. */
export function addKeyCommands(program: Command, finish: Finish): void {
  withTarget(program.command('put'))
    .description('store a value under a key')
    .argument('<key>')
    .argument('[value]', 'the value as text; without it, or for -, the value is read from standard input')
    .option('--file <file>', 'take the value from a file')
    .option('--ttl <time>', 'forget the key after this time, such as 30s, 10m or 7d')
    .addOption(consistency())
    .action((key: string, value: string | undefined, flags: PutFlags) => finish(put(key, value, flags)))
  withTarget(program.command('get'))
    .description('print the value of a key; exit code 1 when there is none')
    .argument('<key>')
    .addOption(consistency())
    .action((key: string, flags: KeyFlags) => finish(get(key, flags)))
  withTarget(program.command('delete'))
    .description('delete a key')
    .argument('<key>')
    .addOption(consistency())
    .action((key: string, flags: KeyFlags) => finish(remove(key, flags)))
  withTarget(program.command('lookup'))
    .description('say which node owns a key, and by which way it was found')
    .argument('[key]')
    .option('--id <hex>', 'look up an id instead of a key')
    .action((key: string | undefined, flags: LookupFlags) => finish(lookup(key, flags)))
}

interface KeyFlags extends TargetFlags {
  consistency?: Consistency
}

const consistency = (): Option =>
  new Option('--consistency <copies>', 'how many copies it has to do with (docs/replication.md)').choices(CONSISTENCIES)

interface PutFlags extends KeyFlags {
  file?: string
  ttl?: string
}

async function put(key: string, text: string | undefined, flags: PutFlags): Promise<number> {
  checkKey(key)
  const ttlMs = flags.ttl === undefined ? 0 : parseDuration('--ttl', flags.ttl, MAX_TTL_MS)
  const value = await valueOf(text, flags.file)
  const way = await onTarget(flags, (target) => target.put(key, value, ttlMs, flags.consistency))
  tellWay(flags, `stored ${value.length} bytes`, { key, bytes: value.length }, way)
  return EXIT.done
}

async function valueOf(given: string | undefined, file: string | undefined): Promise<Uint8Array> {
  const text = given === '-' ? undefined : given
  if (text !== undefined && file !== undefined)
    throw new OptionError(`value given twice: as text and by --file ${file}`)
  const value = text === undefined ? await readValue(file) : Buffer.from(text)
  if (value.length > MAX_VALUE_BYTES) {
    throw new OptionError(`value is larger than ${MAX_VALUE_BYTES} bytes: ${value.length}`)
  }
  return value
}

async function readValue(file: string | undefined): Promise<Uint8Array> {
  if (file === undefined && process.stdin.isTTY) {
    throw new OptionError('no value: give it after the key, by --file, or on standard input')
  }
  try {
    return await (file === undefined ? readInput(MAX_VALUE_BYTES) : readFileBytes(file, MAX_VALUE_BYTES))
  } catch (cause) {
    throw new OptionError(`value cannot be read: ${whyUnread(file ?? 'standard input', cause)}`)
  }
}

function checkKey(key: string): void {
  const flaw = keyError(key)
  if (flaw !== null) throw new OptionError(flaw)
}

async function get(key: string, flags: KeyFlags): Promise<number> {
  checkKey(key)
  const found = await onTarget(flags, (target) => target.get(key, flags.consistency))
  const { value, expiresAtMs, ...way } = found
  if (flags.json === true) {
    const base64 = value === null ? null : Buffer.from(value).toString('base64')
    printJson({ key, found: value !== null, value: base64, expiresAt: expiresAtMs, ...way })
  } else if (value === null) remark(`no such key: ${oneLine(keyText(key))}`)
  else if (process.stdout.isTTY) printLine(visible(new TextDecoder().decode(value)))
  // Into a file or a pipe the value goes as it is, to the byte.
  else process.stdout.write(value)
  return value === null ? EXIT.failed : EXIT.done
}

async function remove(key: string, flags: KeyFlags): Promise<number> {
  checkKey(key)
  const way = await onTarget(flags, (target) => target.delete(key, flags.consistency))
  tellWay(flags, 'deleted', { key }, way)
  return EXIT.done
}

interface LookupFlags extends TargetFlags {
  id?: string
}

async function lookup(key: string | undefined, flags: LookupFlags): Promise<number> {
  if ((key === undefined) === (flags.id === undefined)) throw new OptionError('lookup wants a key or --id, one of them')
  if (key !== undefined) checkKey(key)
  const { id: wanted } = flags
  if (wanted !== undefined && !/^[0-9a-f]{1,40}$/i.test(wanted))
    throw new OptionError(`--id is not hexadecimal: ${wanted}`)
  const what = wanted === undefined ? { key: key as string } : { id: wanted.toLowerCase() }
  const { id, ...way } = await onTarget(flags, (target) => target.lookup(what))
  if (flags.json === true) printJson({ key: key ?? null, id, hops: hopsOf(way), ...way })
  else {
    printLine(`${id} is owned by ${way.owner?.id ?? 'nobody'}`)
    const rows = way.path.map(({ id: node, address }, i) => [i === 0 ? 'asked' : `hop ${i}`, node, address])
    const last: string[][] = way.owner === null ? [] : [['owner', way.owner.id, way.owner.address]]
    process.stdout.write(table(['step', 'node', 'address'], [...rows, ...last]))
  }
  return EXIT.done
}

function tellWay(flags: TargetFlags, what: string, data: object, way: RequestRoute): void {
  if (flags.json === true) return printJson({ ...data, ...way })
  const hops = hopsOf(way)
  const said = [
    `${what} at ${where(way.owner)}`,
    ...(hops === null ? [] : [`${hops} hops`]),
    `${way.tookMs.toFixed(1)} ms`
  ]
  printLine(said.join(' · '))
}

/** Null where the node that was asked did not say its way, as somebody's own need not. */
const hopsOf = ({ path }: RequestRoute): number | null => (path.length === 0 ? null : path.length - 1)

const where = (owner: NodeRef | null): string => (owner === null ? 'an unknown node' : `${owner.id} (${owner.address})`)
