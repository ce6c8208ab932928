/** What the window can ask about keys: requests to the ring as any client makes them, lists, whole files, and losses. */
import { z } from 'zod'
import type { KeyHistoryView, KeyRow, LossRow, ValueView } from './responses'
import { nodeName as node } from '../formats/condition'
import { CONSISTENCIES } from '../consistency'
import { MAX_BULK_KEYS, MAX_IMPORT_CHARS, MAX_TTL_MS } from '../limits'
import type { LookupView, TaskView } from '../model'

const id = z.string().regex(/^[0-9a-f]{1,40}$/, 'an id is 1 to 40 lower-case hex digits')
const key = z.string()
/** An opened record by the name that `snapshot.read` gave it; left out, the living one. */
const of = z.string().max(64).optional()
/** The one that the lab keeps in its settings, unless a request says another. */
const consistency = z.enum(CONSISTENCIES).optional()
const bytes = z.object({ encoding: z.enum(['utf8', 'base64']), data: z.string() })
const ttlSeconds = z
  .number()
  .positive()
  .max(MAX_TTL_MS / 1000)

export const keyCommands = {
  'key.put': z.object({ from: node.optional(), key, value: bytes, ttlSeconds: ttlSeconds.optional(), consistency }),
  'key.get': z.object({ from: node.optional(), key, consistency }),
  'key.delete': z.object({ from: node.optional(), key, consistency }),
  'key.lookup': z.object({ from: node.optional(), key: key.optional(), id: id.optional() }),
  'key.list': z.object({
    search: z.string().max(1024).default(''),
    node: node.optional(),
    offset: z.int().min(0).default(0),
    limit: z.int().min(1).max(1000).default(200),
    sort: z.enum(['key', 'id', 'owner', 'size']).default('key'),
    descending: z.boolean().default(false),
    /** Only keys with an id in the arc (after, upTo]; an arc that ends where it starts is the whole circle. */
    within: z.object({ after: id, upTo: id }).optional(),
    /** The keys as they were at this lab time, ms; those of now, or of the end of the record, without it. */
    atMs: z.number().min(0).optional(),
    of
  }),
  /** What became of a key until a lab time, or until now: its copies, its value, and the last changes of its copies. */
  'key.history': z.object({
    key,
    atMs: z.number().min(0).optional(),
    limit: z.int().min(1).max(1000).default(200),
    of
  }),
  /** Inserts `count` generated keys named `prefix` + number, as a task. */
  'key.generate': z.object({
    count: z.int().min(1).max(MAX_BULK_KEYS),
    prefix: z.string().max(256).default('user:'),
    from: node.optional()
  }),
  /** Inserts the entries of a JSON or CSV text, as a task; a malformed line is named and nothing is stored. */
  'key.import': z.object({
    format: z.enum(['json', 'csv']),
    text: z.string().max(MAX_IMPORT_CHARS),
    from: node.optional()
  }),
  /** What an import would do, before anything is done. */
  'key.stake': z.object({ format: z.enum(['json', 'csv']), text: z.string().max(MAX_IMPORT_CHARS) }),

  /** The keys whose newest write is lost, newest loss first, and what happened to each. */
  'losses.list': z.object({
    offset: z.int().min(0).default(0),
    limit: z.int().min(1).max(1000).default(200)
  }),
  /** Somebody has seen what was lost until now: the sentence goes back to the ring's present state. */
  'losses.acknowledge': z.object({})
} as const

export interface KeyResponses {
  'key.put': LookupView
  'key.get': LookupView & { value: ValueView | null }
  'key.delete': LookupView
  'key.lookup': LookupView
  'key.list': { total: number; rows: KeyRow[] }
  'key.history': KeyHistoryView
  'key.generate': { task: TaskView }
  /** `notes`: what was left out of the text, or taken for granted. */
  'key.import': { task: TaskView; notes: string[] }
  /** `replaced`: how many of the keys are there already. */
  'key.stake': { keys: number; replaced: number; notes: string[] }
  'losses.list': { total: number; rows: LossRow[] }
  'losses.acknowledge': { lostKeys: number }
}
