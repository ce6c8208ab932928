/** What the lab's commands answer, as schemas for the OpenAPI document. The compiler holds them to the types of the contract. */
import { z } from 'zod'
import type { ContactedView, StopView } from '../../../shared/request-path'
import { CONSISTENCIES } from '../../../shared/consistency'
import type { Comparison } from '../../../shared/recording/compare'
import type { TraceView } from '../../../shared/recording/types'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import { orderAnswer, SERVICES } from '../../../shared/services'
import { TRACE_KINDS } from '../../../shared/recording/trace'
import type { CommandName, Responses } from '../../../shared/api/contract'
import type { LabEvent, Recorded } from '../../../shared/events'
import { copiesView, keyChanges, keyCopies } from './key-answers'
import { loadAnswers, workloadView } from './load-answers'
import { nodeDetail, nodeView } from './node-answers'
import { conditionSchema } from '../../../shared/formats/condition'
import { breakView, faultAnswers, faultView, heldView, latency, scenarioAnswers, scenarioView } from './fault-answers'
import { healthView, lossCause } from './health-answers'
import { type Snapshot, snapshotSchema } from '../../../shared/formats/snapshot'
import { lessonSchema } from '../../../shared/formats/lesson'
import type {
  ClockView,
  Hop,
  LabSettings,
  LabState,
  LoadView,
  LookupView,
  TaskView,
  TransferView
} from '../../../shared/model'
import type { Batch } from '../../../shared/api/stream'
import { count, id, ids, ms } from './schemas'

const nothing = z.strictObject({})

const hop: z.ZodType<Hop> = z.strictObject({
  from: id,
  to: id,
  via: z.enum(['finger', 'successor', 'owner', 'predecessor']),
  exponent: count.optional(),
  tookMs: ms,
  ok: z.boolean(),
  end: z.enum(['late', 'gone']).optional()
})

const askedView: z.ZodType<ContactedView> = z.strictObject({
  node: id,
  by: id,
  role: z.enum(['way', 'owner', 'copy']),
  answer: z.enum(['answered', 'refused', 'late', 'gone', 'open']),
  tookMs: ms.nullable()
})

const stopView: z.ZodType<StopView> = z.strictObject({
  at: id,
  next: id.nullable(),
  why: z.string(),
  help: z.string(),
  copies: z.array(z.strictObject({ node: id, inReach: z.boolean() }))
})

const lookupFields = {
  lookup: z.string(),
  op: z.enum(['lookup', 'put', 'get', 'delete']),
  key: z.string().nullable(),
  target: id,
  origin: id,
  owner: id.nullable(),
  predecessor: id.nullable(),
  path: z.array(hop),
  hops: count,
  timeouts: count,
  tookMs: ms,
  atMs: ms,
  trace: count.optional(),
  copies: z.strictObject({ held: count, of: count }).optional(),
  asked: z.array(askedView).optional(),
  stopped: stopView.optional(),
  ok: z.boolean(),
  result: z.string()
}
const lookupView: z.ZodType<LookupView> = z.strictObject(lookupFields)

const value = z.strictObject({
  encoding: z.enum(['utf8', 'base64']),
  data: z.string(),
  size: count,
  expiresAt: z.number().nullable()
})

const taskView: z.ZodType<TaskView> = z.strictObject({
  task: z.string(),
  title: z.string(),
  done: count,
  total: count,
  state: z.enum(['running', 'done', 'cancelled', 'failed']),
  reason: z.string().optional(),
  startedAtMs: ms
})

const transferView: z.ZodType<TransferView> = z.strictObject({
  transfer: z.string(),
  from: id,
  to: id,
  cause: z.enum(['join', 'leave', 'repair']),
  start: id,
  end: id,
  total: count,
  moved: count,
  ringKeys: count,
  ringNodes: count,
  state: z.enum(['moving', 'done', 'failed']),
  startedAtMs: ms,
  tookMs: ms.nullable(),
  reason: z.string().optional(),
  brings: z.enum(['ownership', 'copies']).optional()
})

const clockView: z.ZodType<ClockView> = z.strictObject({ rate: z.number(), paused: z.boolean() })

const labSettings: z.ZodType<LabSettings> = z.strictObject({
  successors: count,
  stabilizeIntervalMs: ms,
  rpcTimeoutMs: ms.optional(),
  replicas: count.optional(),
  bits: count
})

const lag = z.strictObject({ atMs: ms, p50Ms: ms, p99Ms: ms, maxMs: ms })
const loadView: z.ZodType<LoadView> = z.strictObject({
  bytes: count,
  requests: count,
  lag: lag.nullable()
})

const labState: z.ZodType<LabState> = z.strictObject({
  seq: count,
  atMs: ms,
  startedAt: ms,
  version: z.string(),
  settings: labSettings,
  clock: clockView,
  faults: z.array(faultView),
  latency: latency.optional(),
  held: z.array(heldView),
  breaks: z.array(breakView),
  scenario: scenarioView.nullable(),
  workload: workloadView.nullable(),
  nodes: z.array(nodeView),
  transfers: z.array(transferView),
  tasks: z.array(taskView),
  health: healthView,
  keys: count,
  density: z.array(z.number()),
  copies: copiesView.optional(),
  load: loadView,
  aside: z.strictObject({ nodes: count, keys: count, down: count.optional() }).optional()
})

/** An event's frame; what else it carries goes by its type (src/shared/events.ts). */
const event = z.looseObject({
  seq: count,
  atMs: ms,
  type: z.string()
}) as unknown as z.ZodType<Recorded<LabEvent>>

const snapshot = snapshotSchema as unknown as z.ZodType<Snapshot>

/** A batch of the stream, as `record.batches` keeps it. */
const batch: z.ZodType<Batch> = z.strictObject({
  kind: z.literal('batch'),
  firstSeq: count,
  lastSeq: count,
  atMs: ms,
  nodes: z.array(nodeView),
  removedNodes: ids,
  transfers: z.array(transferView),
  tasks: z.array(taskView),
  events: z.array(event),
  droppedPulses: count,
  rpcs: count,
  health: healthView.optional(),
  clock: clockView.optional(),
  faults: z.array(faultView).optional(),
  latency: latency.optional(),
  held: z.strictObject({ added: z.array(heldView), gone: z.array(z.string()) }).optional(),
  breaks: z.array(breakView).optional(),
  scenario: scenarioView.optional(),
  workload: workloadView.optional(),
  settings: labSettings.optional(),
  keys: count.optional(),
  density: z.array(z.number()).optional(),
  copies: copiesView.optional(),
  load: loadView.optional()
})

const detail = z.enum(['whole', 'quiet', 'coarse'])

const recordInfo = {
  fromMs: ms,
  toMs: ms,
  fromSeq: count,
  toSeq: count,
  bytes: count,
  rpcs: count,
  stretches: z.array(z.strictObject({ fromMs: ms, toMs: ms, detail }))
}
const openedRecord = z.strictObject({ ...recordInfo, of: z.string(), hasKeys: z.boolean(), flaws: z.array(z.string()) })
const traceKind = z.enum(TRACE_KINDS)
const tracedRpc: z.ZodType<TracedRpc> = z.strictObject({
  rpc: count,
  parent: count,
  trace: count,
  kind: traceKind,
  from: id,
  to: id,
  method: z.string(),
  startedMs: ms,
  tookMs: ms,
  ok: z.boolean(),
  error: z.string().optional(),
  hop: count,
  lamportSent: count,
  lamportReceived: count,
  thereMs: ms.nullable(),
  queueMs: ms.nullable(),
  handlerMs: ms.nullable(),
  seq: count
})
const traceView: z.ZodType<TraceView> = z.strictObject({
  kind: traceKind,
  rpcs: z.array(tracedRpc),
  events: z.array(event),
  more: z.boolean(),
  like: z.strictObject({ kind: traceKind, traces: count, p50Ms: ms, p90Ms: ms, p99Ms: ms }).nullable()
})
const comparison: z.ZodType<Comparison> = z.strictObject({
  firstMs: ms.nullable(),
  comparedMs: ms,
  more: z.boolean(),
  differences: z.array(
    z.strictObject({
      node: z.string().nullable(),
      field: z.string(),
      a: z.string().nullable(),
      b: z.string().nullable(),
      sinceMs: ms,
      untilMs: ms.nullable()
    })
  )
})

const keptSettings = z.strictObject({
  nodes: count,
  sampleKeys: count,
  keepData: z.boolean(),
  keepRecord: z.boolean(),
  stabilizeIntervalMs: count,
  rpcTimeoutMs: count,
  replicas: count,
  threads: count,
  writes: z.enum(CONSISTENCIES),
  reads: z.enum(CONSISTENCIES)
})
const settingsView = z.strictObject({
  kept: keptSettings,
  defaults: keptSettings,
  file: z.string().nullable(),
  problem: z.string().nullable()
})

const forkRun = z.strictObject({ state: labState, batches: z.array(batch) })
const forkAct = z.strictObject({
  afterMs: ms,
  do: z.enum(['crash', 'hang', 'resume', 'leave', 'join']),
  node: id
})
const keyRow = z.strictObject({
  key: z.string(),
  id,
  owner: z.string(),
  holders: ids,
  size: count,
  expiresAt: z.number().nullable()
})
const oneNode = z.strictObject({ node: nodeView })
const manyNodes = z.strictObject({ nodes: ids })
const oneTask = z.strictObject({ task: taskView })

/** The answer of each command. */
export const answers = {
  'lab.state': labState,
  'lab.alive': z.strictObject({ atMs: ms }),
  'lab.start': manyNodes,
  'lab.reopen': z.strictObject({ nodes: ids, down: count, troubles: z.array(z.string()).optional() }),
  'lab.reset': nothing,
  'node.add': oneNode,
  'node.addMany': manyNodes,
  'node.crash': z.strictObject({ node: nodeView, keysLost: count }),
  'node.leave': z.strictObject({
    node: nodeView,
    keysHandedOver: count,
    unfinished: z.strictObject({ reason: z.string(), keys: count }).optional()
  }),
  'node.restart': oneNode,
  'node.hang': oneNode,
  'node.resume': oneNode,
  'node.declareGone': oneNode,
  'node.forget': nothing,
  'node.forgetAll': z.strictObject({ forgotten: count }),
  'node.detail': nodeDetail,
  'node.order': z.strictObject({ node: nodeView, answer: orderAnswer }),
  'ring.attach': z.strictObject({ nodes: ids, outside: ids }),
  'key.put': lookupView,
  'key.get': z.strictObject({ ...lookupFields, value: value.nullable() }),
  'key.delete': lookupView,
  'key.lookup': lookupView,
  'key.list': z.strictObject({
    total: count,
    rows: z.array(keyRow)
  }),
  'key.history': z.strictObject({
    row: keyRow.nullable(),
    value: value.nullable(),
    copies: keyCopies.optional(),
    changes: keyChanges,
    fromMs: ms,
    reason: z.string().optional()
  }),
  'key.generate': oneTask,
  'key.import': z.strictObject({ task: taskView, notes: z.array(z.string()) }),
  'key.stake': z.strictObject({ keys: count, replaced: count, notes: z.array(z.string()) }),
  'losses.list': z.strictObject({
    total: count,
    rows: z.array(z.strictObject({ key: z.string(), id, node: id, cause: lossCause, atMs: ms }))
  }),
  'losses.acknowledge': z.strictObject({ lostKeys: count }),
  'task.cancel': nothing,
  'clock.set': clockView,
  'clock.step': z.strictObject({ nodes: count }),
  ...faultAnswers,
  ...scenarioAnswers,
  ...loadAnswers,
  'settings.get': settingsView,
  'settings.set': settingsView,
  'settings.reset': settingsView,
  'snapshot.export': snapshot,
  'snapshot.read': z.strictObject({
    snapshot,
    state: labState,
    record: openedRecord.optional(),
    flaws: z.array(z.string()).optional(),
    warning: z.string().optional()
  }),
  'record.kept': z.strictObject({
    folder: z.string().nullable(),
    mostBytes: count,
    runs: z.array(z.strictObject({ run: z.string(), startedAt: ms, endedAt: ms, bytes: count, isOpen: z.boolean() }))
  }),
  'record.open': z.strictObject({ snapshot, state: labState, record: openedRecord }),
  'snapshot.restore': manyNodes,
  'record.info': z.strictObject(recordInfo),
  'record.tape': z.strictObject({
    seconds: z.array(z.strictObject({ atMs: ms, rpcs: count, requests: count, bytes: count, dropped: count })),
    lags: z.array(lag),
    events: z.array(event)
  }),
  'record.trace': traceView,
  'record.lookup': lookupView,
  'record.history': z.strictObject({ events: z.array(event), rpcs: z.array(tracedRpc), more: z.boolean() }),
  'record.export': z.strictObject({ name: z.string(), mime: z.string(), text: z.string() }),
  'record.compare': comparison,
  'record.moment': z.strictObject({ state: labState, detail, events: z.array(event) }),
  'record.batches': z.strictObject({ batches: z.array(batch), more: z.boolean() }),
  'fork.run': z.strictObject({
    same: forkRun,
    changed: forkRun,
    again: z.array(forkAct),
    leftOut: z.array(z.enum(SERVICES)).optional()
  }),
  'fork.restore': manyNodes,
  'lesson.list': z.strictObject({ lessons: z.array(lessonSchema) }),
  'lesson.read': z.strictObject({ lesson: lessonSchema }),
  'events.page': z.strictObject({ events: z.array(event), oldestSeq: count })
} as const satisfies { [C in CommandName]: z.ZodType<Responses[C]> }

/** Schemas that several answers share, by the name that the document gives them. */
export const named = {
  NodeView: nodeView,
  LookupView: lookupView,
  HealthView: healthView,
  LabState: labState,
  TaskView: taskView,
  Condition: conditionSchema,
  Snapshot: snapshot
}
