/** `put`, `get`, `delete` and `lookup`, at a node or a lab. */
import { CONSISTENCIES } from '../../../shared/ring/consistency'
import { MAX_TTL_MS, MAX_VALUE_BYTES } from '../../../shared/ring/limits'
import type { NodeRef } from '../../../shared/model/types'
import { keyError } from '../../../shared/ring/values'
import { keyText } from '../../../shared/ring/key-text'
import { plural } from '../../../shared/util/words'
import { EXIT } from '../../startup/exit-codes'
import { defineCommand, OptionError, valued, type Values } from '../../startup/options'
import { readFileBytes, whyUnread } from '../../util/regular-file'
import { parseDuration } from '../address'
import { isInputRedirected, readInput } from '../input'
import { type TargetFlags, onTarget, TARGET_OPTIONS } from '../target/open'
import type { RequestRoute } from '../target/target'
import { oneLine, remark, printLine, printLines, printJson, table, visible } from '../terminal'
import { exactLabel, isLabel, keyLabel, labelAsRead } from '../../../shared/ring/ids'
import { idText } from '../../../shared/model/id-spec'

const KEY = { '<KEY>': 'the key' }
const KEY_OPTIONS = {
  ...TARGET_OPTIONS,
  consistency: valued('LEVEL', 'how many copies to wait for (docs/run/guarantees.md)', {
    choices: CONSISTENCIES
  })
}
const PUT_OPTIONS = {
  ...KEY_OPTIONS,
  file: valued('FILE', 'read the value from FILE'),
  ttl: valued('TIME', 'expire the key after this time, such as 30s, 10m or 7d')
}
const LOOKUP_OPTIONS = {
  ...TARGET_OPTIONS,
  id: valued('ID', 'look up an id instead of a key: hex, or K26 on a small ring')
}
type KeyFlags = Values<typeof KEY_OPTIONS>

export const putCommand = defineCommand({
  arguments: { ...KEY, '[VALUE]': 'the value as text; if omitted or -, it is read from standard input' },
  options: PUT_OPTIONS,
  run: put
})
export const getCommand = defineCommand({ arguments: KEY, options: KEY_OPTIONS, run: get })
export const deleteCommand = defineCommand({ arguments: KEY, options: KEY_OPTIONS, run: remove })
export const lookupCommand = defineCommand({ arguments: { '[KEY]': 'the key' }, options: LOOKUP_OPTIONS, run: lookup })

async function put(flags: Values<typeof PUT_OPTIONS>, key: string, text?: string): Promise<number> {
  checkKey(key)
  const ttlMs = flags.ttl === undefined ? 0 : parseDuration('--ttl', flags.ttl, MAX_TTL_MS)
  const value = await valueOf(text, flags.file)
  const route = await onTarget(flags, (target) => target.put(key, value, ttlMs, flags.consistency))
  printResult(
    flags,
    `stored ${value.length} ${value.length === 1 ? 'byte' : 'bytes'}`,
    { key, bytes: value.length },
    route
  )
  return EXIT.done
}

async function valueOf(given: string | undefined, file: string | undefined): Promise<Uint8Array> {
  const text = given === '-' ? undefined : given
  if (text !== undefined && file !== undefined)
    throw new OptionError(`value given twice: as text and with --file ${file}`)
  const value = text === undefined ? await readValue(file) : Buffer.from(text)
  if (value.length > MAX_VALUE_BYTES) {
    throw new OptionError(`value is larger than ${MAX_VALUE_BYTES} bytes: ${value.length}`)
  }
  return value
}

async function readValue(file: string | undefined): Promise<Uint8Array> {
  if (file === undefined && !isInputRedirected()) {
    throw new OptionError('no value: give it after the key, with --file, or on standard input')
  }
  try {
    return await (file === undefined ? readInput(MAX_VALUE_BYTES) : readFileBytes(file, MAX_VALUE_BYTES))
  } catch (cause) {
    throw new OptionError(`value cannot be read: ${whyUnread(file ?? 'standard input', cause)}`)
  }
}

function checkKey(key: string): void {
  const error = keyError(key)
  if (error !== null) throw new OptionError(error)
}

async function get(flags: KeyFlags, key: string): Promise<number> {
  checkKey(key)
  const found = await onTarget(flags, (target) => target.get(key, flags.consistency))
  const { value, expiresAtMs, ...route } = found
  if (found.savedOn !== undefined && flags.json !== true)
    remark(`the newest write of this key is on the disk of a stopped node: restart ${exactLabel(found.savedOn)}`)
  if (flags.json === true) {
    const base64 = value === null ? null : Buffer.from(value).toString('base64')
    printJson({ key, found: value !== null, value: base64, expiresAt: expiresAtMs, ...route })
  } else if (value === null) remark(`no such key: ${oneLine(keyText(key))}`)
  else if (process.stdout.isTTY) printLine(visible(new TextDecoder().decode(value)))
  // A file or a pipe gets the exact bytes.
  else process.stdout.write(value)
  return value === null ? EXIT.failed : EXIT.done
}

async function remove(flags: KeyFlags, key: string): Promise<number> {
  checkKey(key)
  const route = await onTarget(flags, (target) => target.delete(key, flags.consistency))
  printResult(flags, 'deleted', { key }, route)
  return EXIT.done
}

async function lookup(flags: Values<typeof LOOKUP_OPTIONS>, key?: string): Promise<number> {
  if ((key === undefined) === (flags.id === undefined)) throw new OptionError('lookup needs either a key or --id')
  if (key !== undefined) checkKey(key)
  const { id: wanted } = flags
  const what = wanted === undefined ? { key: key as string } : { id: checkedId(wanted) }
  const { id, ...route } = await onTarget(flags, (target) => target.lookup(what))
  if (flags.json === true) printJson({ key: key ?? null, id, hops: hopsOf(route), ...route })
  else {
    const summary = `${labelAsRead(id, wanted ?? '', keyLabel)} is owned by ${route.owner === null ? 'no node' : exactLabel(route.owner.id)}`
    const rows = route.path.map(({ id: node, address }, i) => [
      i === 0 ? 'asked' : `hop ${i}`,
      exactLabel(node),
      address
    ])
    const last: string[][] = route.owner === null ? [] : [['owner', exactLabel(route.owner.id), route.owner.address]]
    printLines([summary, ...table(['step', 'node', 'address'], [...rows, ...last])])
  }
  return EXIT.done
}

/** The text of --id, in the letter case that a lab expects. Throws OptionError. */
function checkedId(text: string): string {
  const id = isLabel(text.toUpperCase()) ? text.toUpperCase() : text.toLowerCase()
  if (!idText.safeParse(id).success)
    throw new OptionError(`--id is neither hexadecimal nor a label such as K26: ${text}`)
  return id
}

function printResult(flags: TargetFlags, what: string, data: object, route: RequestRoute): void {
  if (flags.json === true) return printJson({ ...data, ...route })
  const hops = hopsOf(route)
  const parts = [
    `${what} at ${where(route.owner)}`,
    ...(hops === null ? [] : [plural(hops, 'hop')]),
    `${route.tookMs.toFixed(1)} ms`
  ]
  printLine(parts.join(' · '))
}

/** Null if the node reported no route, which is optional for a custom node. */
const hopsOf = ({ path }: RequestRoute): number | null => (path.length === 0 ? null : path.length - 1)

const where = (owner: NodeRef | null): string =>
  owner === null ? 'an unknown node' : `${exactLabel(owner.id)} (${owner.address || 'address unknown'})`
