/**
 * The one table of everything the window can ask for and subscribe to (ARCHITECTURE.md, decision 4). Electron IPC and the
 * WebSocket serve exactly this; neither door knows more than the other. Requests are validated by their schema where
 * they enter the main process. Run-time use of this file belongs to the main process; the window imports its types.
 */
import { z } from 'zod'
import { lessonCommands, lessonSchema } from '../formats/lesson'
import { scenarioCommands, scenarioResponses } from '../formats/scenario'
import { type Snapshot, snapshotSchema } from '../formats/snapshot'
import {
  MAX_BULK_KEYS,
  MAX_CLOCK_RATE,
  MAX_NODES,
  MAX_RECORD_BATCHES,
  MAX_REPLICAS,
  MAX_SNAPSHOT_CHARS,
  MAX_TRACED_CALLS,
  MAX_WEIGHT,
  MIN_CLOCK_RATE,
  MIN_WEIGHT
} from '../limits'
import { EXPORT_FORMATS } from '../recording/types'
import { lookupView } from '../request-path'
import { orderAnswer, orderSchema } from '../services'
import { quoted, shortened } from '../util/text'
import { attachCommands } from './attach'
import { bulkCommands, bulkResponses } from './bulk'
import { faultCommands } from './fault'
import { forkRequestSchema, forkResult } from './fork'
import { heldCommands } from './held-messages'
import { keyCommands, keyResponses } from './key'
import { loadCommands } from './load'
import { nodeDetail, unfinishedLeave } from './responses'
import { faultResponses } from './schemas/faults'
import { count, ids, ms, type Outputs } from './schemas/fields'
import { clockView, labState, workloadView } from './schemas/lab'
import { nodeView } from './schemas/node'
import {
  comparison,
  history,
  moment,
  openedRecording,
  recordingInfo,
  savedRuns,
  tape,
  traceView
} from './schemas/recording'
import { settingsFields, settingsView } from './settings'
import { batch, events, type Update } from './stream'

const id = z.string().regex(/^[0-9a-f]{1,40}$/, 'an id is 1 to 40 lower-case hex digits')
/** A node is named by its full id, or by any unambiguous prefix of it, or by its port. */
const node = z.string().min(1).max(64)
const port = z.int().min(0).max(65_535)
/** An opened record by the name that `snapshot.read` gave it; left out, the living one. */
const of = z.string().max(64).optional()
/** A number of a trace or of a call. */
const number = z.int().min(1)
/** With several places, `count` is that of machines (docs/machines.md); one of weight 2 has twice as many. */
const machines = {
  places: z.int().min(1).max(MAX_NODES).default(1),
  weight: z.number().min(MIN_WEIGHT).max(MAX_WEIGHT).default(1)
}

const schemas = {
  'lab.state': z.object({}),
  /** Answers at once: the door asks it when it has heard nothing for a while (`ConnectionStatus`). */
  'lab.alive': z.object({}),
  /** Starts `count` nodes at once on an empty or living ring, and inserts `sampleKeys` generated keys when it is up. */
  'lab.start': z.object({
    count: z.int().min(1).max(MAX_NODES),
    ...machines,
    /** Whole ids of the first nodes, one of each machine in turns; the others stand where their hash or chance puts them. */
    ids: z.array(id).max(MAX_NODES).default([]),
    sampleKeys: z.int().min(0).max(MAX_BULK_KEYS).default(0)
  }),
  /**
   * Starts the nodes again that were up when the lab ended, with what they keep on disk, or brings the ring back that was set
   * aside. For a lab without nodes of its own.
   */
  'lab.reopen': z.object({}),
  /**
   * Stops every node and forgets everything, what the nodes keep on disk included; refused unless `confirm`. `replicas`: of the
   * next ring, in place of the settings. `aside`: the ring is set aside instead, as it is, until `lab.reopen`; the rings that
   * take its place are kept in memory alone.
   */
  'lab.reset': z.object({
    confirm: z.literal(true),
    replicas: z.int().min(1).max(MAX_REPLICAS).optional(),
    aside: z.boolean().default(false)
  }),

  /** `process`: in a process of its own, which a crash kills and a hang stops for real. */
  'node.add': z.object({ id: id.optional(), port: port.optional(), process: z.boolean().default(false) }),
  'node.addMany': z.object({ count: z.int().min(1).max(MAX_NODES), ...machines }),
  /** `confirm` is needed when it is the last live node. */
  'node.crash': z.object({ node, confirm: z.boolean().default(false) }),
  /**
   * `confirm` is needed when it is the last live node, whose keys then go with it. `abandonKeys`: go even if keys that
   * nobody else holds go as well; without it the node stays when it cannot hand them over (`unfinished`).
   */
  'node.leave': z.object({ node, confirm: z.boolean().default(false), abandonKeys: z.boolean().default(false) }),
  'node.restart': z.object({ node }),
  'node.hang': z.object({ node }),
  'node.resume': z.object({ node }),
  /**
   * Says that a node which does not answer never will: others begin its range anew, without what it alone holds. `confirm`
   * is needed. Should it answer again, it brings home what it holds.
   */
  'node.declareGone': z.object({ node, confirm: z.boolean().default(false) }),
  /** Takes a crashed, left or failed node off the list. What it keeps on disk stays there, unless `confirm`: then it is deleted. */
  'node.forget': z.object({ node, confirm: z.boolean().default(false) }),
  /** Takes every crashed, left and failed node off the list. What they keep on disk stays there. */
  'node.forgetAll': z.object({}),
  'node.detail': z.object({ node }),
  /** Asks a node for something that a protocol beside the ring does, which begins with that: its clock, its votes. */
  'node.order': z.object({ node, order: orderSchema }),

  ...keyCommands,

  'task.cancel': z.object({ task: z.string().max(64) }),

  'clock.set': z.object({
    rate: z.number().min(MIN_CLOCK_RATE).max(MAX_CLOCK_RATE).optional(),
    paused: z.boolean().optional()
  }),
  /** Runs one stabilization round on every live node and stays paused. */
  'clock.step': z.object({}),
  ...faultCommands,
  ...heldCommands,
  ...scenarioCommands,
  ...bulkCommands,
  ...attachCommands,
  ...loadCommands,

  /** What the lab keeps between runs. */
  'settings.get': z.object({}),
  /** Changes and keeps what is named. The maintenance period holds for the living nodes at once. */
  'settings.set': z.object(settingsFields).partial(),
  /** Back to what a new lab begins with. */
  'settings.reset': z.object({}),

  /** The ring as a snapshot document (docs/snapshot.md). */
  'snapshot.export': z.object({}),
  /** Validates a snapshot text and returns it with the state that it shows, touching nothing. */
  'snapshot.read': z.object({ text: z.string().max(MAX_SNAPSHOT_CHARS) }),
  /**
   * Replaces the living ring by the one in the snapshot: same ids, same keys, new servers. What the ring of before keeps on disk
   * is deleted once the new one is stored. `aside`: as with `lab.reset`.
   */
  'snapshot.restore': z.object({
    text: z.string().max(MAX_SNAPSHOT_CHARS),
    confirm: z.literal(true),
    aside: z.boolean().default(false)
  }),

  /** How far back the record reaches, in what detail, and what it costs. */
  'record.info': z.object({ of }),
  /** What it did second by second, for the last hour; and its last events that are no traffic. */
  'record.tape': z.object({ events: z.int().min(0).max(5000).default(0), of }),
  /** Records of earlier runs that are on disk. */
  'record.kept': z.object({}),
  /** Opens one of them, as far as it is whole, with its last moment as a snapshot. */
  'record.open': z.object({ run: z.string().max(64) }),
  /** The lab as it was at a lab time, or when the batch of an event had come: one of the two names the moment. */
  'record.moment': z.object({
    atMs: z.number().min(0).optional(),
    seq: z.int().min(0).optional(),
    /** How many of the events before it come with it. */
    events: z.int().min(0).max(5000).default(500),
    of
  }),
  /** The batches of (afterMs, toMs] as windows got them, for playing forward from a moment. */
  'record.batches': z.object({
    afterMs: z.number().min(0),
    toMs: z.number().min(0),
    limit: z.int().min(1).max(MAX_RECORD_BATCHES).default(500),
    of
  }),

  /** Runs the ring of a moment on in the simulator, as it was and with something changed. */
  'fork.run': forkRequestSchema,
  /** Replaces the living ring by that of a moment: same ids, same keys, new servers. */
  'fork.restore': z.object({ atMs: z.number().min(0), confirm: z.literal(true), of }),
  /** The calls and events of a trace, by its number or by one of its calls; or what the event of a number set off. */
  'record.trace': z.object({
    trace: number.optional(),
    rpc: number.optional(),
    seq: z.int().min(1).optional(),
    /** Also the traces that it set off. */
    effects: z.boolean().default(false),
    /** Lab time near which to look first. */
    nearMs: z.number().min(0).optional(),
    limit: z.int().min(1).max(MAX_TRACED_CALLS).default(2000),
    of
  }),
  /** A lookup by its number, however long ago it was. */
  'record.lookup': z.object({ lookup: z.string().regex(/^\d{1,16}$/, 'not a number'), of }),
  /** What happened to a node, or around a call. */
  'record.history': z.object({
    node: id.optional(),
    rpc: number.optional(),
    fromMs: z.number().min(0).default(0),
    toMs: z.number().min(0).optional(),
    limit: z.int().min(1).max(MAX_TRACED_CALLS).default(500),
    of
  }),
  /**
   * A span of the record as a text: a snapshot with its record, a log for ShiViz, traces for Jaeger, a table of calls, a page.
   * A snapshot's document is of the end of the span.
   */
  'record.export': z.object({
    format: z.enum(EXPORT_FORMATS),
    fromMs: z.number().min(0).default(0),
    toMs: z.number().min(0).optional(),
    of
  }),
  /** What differs between two records, and from when on; without `a` it is the living one. */
  'record.compare': z.object({ a: z.string().max(64).optional(), b: z.string().max(64) }),
  ...lessonCommands,

  /** Recorded events older than `beforeSeq`, newest last. */
  'events.page': z.object({
    beforeSeq: z.int().min(0).optional(),
    limit: z.int().min(1).max(2000).default(500),
    of
  })
} as const

export type CommandName = keyof typeof schemas

/** What a sender writes: fields with a default may be left out. */
export type Request<C extends CommandName> = z.input<(typeof schemas)[C]>
/** What a handler gets: validated, defaults filled in. */
export type Accepted<C extends CommandName> = z.output<(typeof schemas)[C]>

const empty = z.strictObject({})
const oneNode = z.strictObject({ node: nodeView })
const manyNodes = z.strictObject({ nodes: ids })
const oneWorkload = z.strictObject({ workload: workloadView })
// The schema describes only the common fields of the snapshot's events.
const snapshot = snapshotSchema as unknown as z.ZodType<Snapshot>

/** The response schema of each command. */
export const responses = {
  'lab.state': labState,
  'lab.alive': z.strictObject({ atMs: ms }),
  'lab.start': manyNodes,
  /**
   * The restarted nodes, and the number of listed nodes that were down; both are empty if nothing was saved. `troubles`
   * has one sentence for each node whose folder could not be read, with the keys in it.
   */
  'lab.reopen': z.strictObject({ nodes: ids, down: count, troubles: z.array(z.string()).optional() }),
  'lab.reset': empty,
  'node.add': oneNode,
  'node.addMany': manyNodes,
  'node.crash': z.strictObject({ node: nodeView, keysLost: count }),
  /** With `unfinished`, the node did not leave and still serves its range. */
  'node.leave': z.strictObject({ node: nodeView, keysHandedOver: count, unfinished: unfinishedLeave.optional() }),
  'node.restart': oneNode,
  'node.hang': oneNode,
  'node.resume': oneNode,
  'node.declareGone': oneNode,
  'node.forget': empty,
  'node.forgetAll': z.strictObject({ forgotten: count }),
  'node.detail': nodeDetail,
  'node.order': z.strictObject({ node: nodeView, answer: orderAnswer }),
  ...keyResponses,
  'task.cancel': empty,
  'clock.set': clockView,
  'clock.step': z.strictObject({ nodes: count }),
  ...faultResponses,
  ...scenarioResponses,
  ...bulkResponses,
  /** `outside`: the nodes of which only the neighbours are known. */
  'ring.attach': z.strictObject({ nodes: ids, outside: ids }),
  'load.start': oneWorkload,
  'load.stop': oneWorkload,
  'settings.get': settingsView,
  'settings.set': settingsView,
  'settings.reset': settingsView,
  'snapshot.export': snapshot,
  'snapshot.read': z.strictObject({
    snapshot,
    state: labState,
    /** The recording that came with the snapshot. */
    record: openedRecording.optional(),
    /** Why no part of that recording could be opened. */
    flaws: z.array(z.string()).optional(),
    /** Set if the document was modified after it was written. */
    warning: z.string().optional()
  }),
  'snapshot.restore': manyNodes,
  'record.info': recordingInfo,
  'record.tape': tape,
  'record.kept': savedRuns,
  'record.open': z.strictObject({ snapshot, state: labState, record: openedRecording }),
  'record.moment': moment.extend({ events }),
  /** `more`: further batches follow before `toMs`. */
  'record.batches': z.strictObject({ batches: z.array(batch), more: z.boolean() }),
  'fork.run': forkResult,
  'fork.restore': manyNodes,
  'record.trace': traceView,
  'record.lookup': lookupView,
  'record.history': history,
  'record.export': z.strictObject({ name: z.string(), mime: z.string(), text: z.string() }),
  'record.compare': comparison,
  'lesson.list': z.strictObject({ lessons: z.array(lessonSchema) }),
  'lesson.read': z.strictObject({ lesson: lessonSchema }),
  'events.page': z.strictObject({ events, oldestSeq: count })
} satisfies Record<CommandName, z.ZodType>

/** The response type of each command. */
export type Responses = Outputs<typeof responses>

/**
 * Why a command was refused. `invalid`: the request; `not-found`, `conflict`: the lab's state; `confirm`: ask first;
 * `in-doubt`: nobody can say whether it took effect.
 */
export type FailureCode =
  | 'invalid'
  | 'not-found'
  | 'conflict'
  | 'confirm'
  | 'unavailable'
  | 'timeout'
  | 'in-doubt'
  | 'cancelled'
  | 'internal'

export interface Failure {
  code: FailureCode
  /** A sentence for a person that names the value. */
  message: string
}

export type Reply<C extends CommandName = CommandName> =
  | { ok: true; value: Responses[C] }
  | { ok: false; error: Failure }

/** Whether `name` is a command of the table. */
export function isCommand(name: unknown): name is CommandName {
  return typeof name === 'string' && Object.hasOwn(schemas, name)
}

/** Validates a request as it enters the main process. The failure names the field and the value. */
export function parseRequest<C extends CommandName>(
  command: C,
  request: unknown
): { ok: true; request: Accepted<C> } | { ok: false; error: Failure } {
  const parsed = schemas[command].strict().safeParse(request)
  if (parsed.success) return { ok: true, request: parsed.data as Accepted<C> }
  if (lacksOnlyConsent(parsed.error, request))
    return { ok: false, error: { code: 'confirm', message: `${command} wants "confirm": true` } }
  return { ok: false, error: { code: 'invalid', message: describeIssue(command, parsed.error, request) } }
}

/** Whether a request would do if it said `confirm`: as for commands that want it now and then, that is a question, not a flaw. */
function lacksOnlyConsent({ issues }: z.ZodError, request: unknown): boolean {
  if (!issues.every(({ path }) => path.length === 1 && path[0] === 'confirm')) return false
  const { confirm } = request as { confirm?: unknown }
  return confirm === undefined || confirm === false
}

/** What is wrong with a value that a schema refused: `what`, the field, the reason and the value there. */
export function describeIssue(what: string, error: z.ZodError, value: unknown): string {
  const issue = error.issues[0]
  const where = issue === undefined || issue.path.length === 0 ? what : `${what} ${issue.path.join('.')}`
  return `${where}: ${shortened(issue?.message ?? 'malformed')}${valueAt(value, issue?.path)}`
}

/** The schema of a command's request, strict as it is enforced. */
export function requestSchema(command: CommandName): z.ZodObject {
  return schemas[command].strict()
}

/** All commands, in the order of the table. */
export const COMMANDS = Object.keys(schemas) as readonly CommandName[]

function valueAt(request: unknown, path: readonly PropertyKey[] = []): string {
  let value: unknown = request
  for (const step of path)
    value = typeof value === 'object' && value !== null ? (value as Record<PropertyKey, unknown>)[step] : undefined
  if (path.length === 0 || value === undefined) return ''
  return `: ${quoted(value)}`
}

/**
 * The lab as the window holds it. The preload exposes exactly this as `window.torusLab`; the browser build makes the
 * same object over a WebSocket.
 */
export interface LabConnection {
  call<C extends CommandName>(command: C, request: Request<C>): Promise<Reply<C>>
  /** Listens to the lab until the returned function is called. `onStatus` tells when the door closes and opens again. */
  subscribe(onUpdate: (update: Update) => void, onStatus: (status: ConnectionStatus) => void): () => void
  /** Asks for a fresh `state`: after a gap. */
  resync(): void
  readonly kind: 'electron' | 'browser'
  /** Calls `listener` with each file and link that the system asks the lab to open. Only a desktop is asked. Call it once. */
  onFile?(listener: (opened: OpenedFile | OpenedLink) => void): void
}

/** A file of this machine as its text, or why it could not be read. */
export type OpenedFile = { name: string; text: string } | { name: string; error: string }

/** A link of the lab's own scheme that somebody followed, as it came: nobody has judged it yet but for its length. */
export type OpenedLink = { link: string }

/**
 * `silent`: the way to the lab is there, and its process has not answered since that wall time, ms since 1970; `open` follows
 * when it does.
 */
export type ConnectionStatus =
  | { state: 'open' }
  | { state: 'silent'; since: number }
  | { state: 'closed'; reason: string; final: boolean }
