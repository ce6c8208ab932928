/** Parses key-value entries from JSON or CSV. All or nothing: a malformed entry fails with its line number. */
import { MAX_BULK_KEYS, MAX_TTL_MS } from '../../../shared/ring/limits'
import { quoted } from '../../../shared/util/text'
import { readJson } from '../../util/json'
import { LabFailure } from '../../host/protocol/failure'
import type { BulkEntry } from '../../host/protocol/operations'
import { bytesOf, checkKey, excerpt } from '../../host/keys/values'
import { type Column, columnNamed, readTable } from './csv-table'

export interface KeyEntries {
  entries: BulkEntry[]
  /** What the parser ignored or assumed. */
  notes: string[]
}

/** The entries of a text. Throws LabFailure or TextError naming the line. */
export function parseEntries(format: 'json' | 'csv', text: string): KeyEntries {
  const read = format === 'json' ? jsonEntries(text) : csvEntries(text)
  if (read.entries.length === 0) throw new LabFailure('invalid', `no entries in the ${format.toUpperCase()} text`)
  return read
}

function jsonEntries(text: string): KeyEntries {
  const { value, entries, lineOf } = readJson(text)
  const line = (i: number) => {
    const entry = entries[i]
    return entry === undefined ? 1 : lineOf(entry)
  }
  if (Array.isArray(value)) {
    const ignored = new Set<string>()
    const listed = collect(value.length, (i) => rowOf(value[i], ignored), line)
    return { entries: listed, notes: ignored.size === 0 ? [] : [`fields ignored: ${excerpt([...ignored].join(', '))}`] }
  }
  if (typeof value !== 'object' || value === null)
    throw new LabFailure('invalid', `line 1: not an array or an object: ${quoted(value)}`)
  const pairs = value as Record<string, unknown>
  const row = (i: number): Row => {
    const key = entries[i]?.name ?? ''
    return { key, value: pairs[key] }
  }
  return { entries: collect(entries.length, row, line), notes: [] }
}

function csvEntries(text: string): KeyEntries {
  const table = readTable(text)
  const row = (i: number): Row => {
    const { key, value, encoding, ttl_seconds } = table.row(i)
    const ttl = ttl_seconds?.trim() ?? ''
    // In semicolon-separated files, a point may be a thousands separator.
    if (table.separator === ';' && /^[1-9]\d{0,2}\.\d{3}$/.test(ttl))
      fail(`ttl may be ${Number(ttl)} or ${ttl.replace('.', '')} seconds: ${show(ttl)}`)
    return { key, value, encoding, ttlSeconds: ttl }
  }
  return { entries: collect(table.count, row, table.lineOf), notes: table.notes }
}

/** An entry before validation. */
interface Row {
  key: unknown
  value: unknown
  encoding?: unknown
  ttlSeconds?: unknown
}

/** Reads an entry's fields by the rules for a table's columns, and adds the unknown ones to `ignored`. */
function rowOf(item: unknown, ignored: Set<string>): Row {
  if (typeof item !== 'object' || item === null || Array.isArray(item)) fail(`not an entry: ${show(item)}`)
  const fields: Partial<Record<Column, unknown>> = {}
  for (const [name, value] of Object.entries(item)) {
    const column = columnNamed(name)
    if (column === undefined) ignored.add(name)
    else if (column in fields) fail(`duplicate field: ${show(name)}`)
    else fields[column] = value
  }
  return { key: fields.key, value: fields.value, encoding: fields.encoding, ttlSeconds: fields.ttl_seconds }
}

function collect(count: number, row: (i: number) => Row, lineOf: (i: number) => number): BulkEntry[] {
  if (count > MAX_BULK_KEYS) throw new LabFailure('invalid', `too many entries: ${count} (limit ${MAX_BULK_KEYS})`)
  const entries: BulkEntry[] = []
  const seen = new Map<string, number>()
  for (let i = 0; i < count; i++) {
    try {
      const entry = entryOf(row(i))
      const first = seen.get(entry.key)
      if (first !== undefined) fail(`duplicate key, first on line ${lineOf(first)}: ${excerpt(entry.key)}`)
      seen.set(entry.key, i)
      entries.push(entry)
    } catch (cause) {
      if (!(cause instanceof LabFailure)) throw cause
      throw new LabFailure('invalid', `line ${lineOf(i)}: ${cause.message}`)
    }
  }
  return entries
}

function entryOf({ key, value, encoding: given, ttlSeconds }: Row): BulkEntry {
  const encoding = typeof given === 'string' ? given.trim().toLowerCase() || 'utf8' : (given ?? 'utf8')
  if (typeof key !== 'string') fail(key === undefined ? 'no key' : `key is not a string: ${show(key)}`)
  checkKey(key)
  if (typeof value !== 'string') fail(value === undefined ? 'no value' : `value is not a string: ${show(value)}`)
  if (encoding !== 'utf8' && encoding !== 'base64') fail(`unknown encoding: ${show(given)}`)
  bytesOf({ encoding, data: value })
  return { key, encoding, data: value, ttlMs: ttlMs(ttlSeconds) }
}

function ttlMs(given: unknown): number {
  const text = typeof given === 'string' ? given.trim() : undefined
  if (given === undefined || given === null || text === '') return 0
  const seconds = text !== undefined && /^\d+(\.\d+)?(e[+-]?\d+)?$/i.test(text) ? Number(text) : given
  if (typeof seconds !== 'number' || !(seconds > 0) || seconds > MAX_TTL_MS / 1000)
    fail(`ttl is not a number of seconds above 0: ${show(seconds)}`)
  return Math.max(1, Math.round(seconds * 1000))
}

function fail(message: string): never {
  throw new LabFailure('invalid', message)
}

function show(value: unknown): string {
  return typeof value === 'string' ? excerpt(value) : excerpt(quoted(value))
}
