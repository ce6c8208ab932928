/**
 * The timeline's data: marks, spans and counts folded from events, bounded in size however long the session lasts.
 * Pure: new events give a new model, and no new events give the same object.
 */
import { type Episode, episodesAfter } from '../../../shared/model/episodes'
import type { Recorded } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import type { HealthView, LossCause, NodeState } from '../../../shared/model/types'
import { lastRequests } from '../../../shared/recording/quotas'
import type { WriteSample } from '../../../shared/recording/types'
import { keyBucketOf, MAX_KEY_BUCKETS } from '../../../shared/recording/writes'
import { MAX_MARKS } from '../../../shared/ring/limits'
import { actWords } from '../../../shared/wording/events'

/** A user action. */
export interface UserMark {
  seq: number
  atMs: number
  text: string
  isSample?: true
}

/** A node that joined, left or stopped answering. */
export interface MemberMark {
  seq: number
  atMs: number
  node: Id
  before: NodeState | null
  after: NodeState
}

/** The moment when keys became unreachable. The ring itself may be ideal. */
export interface LossMark {
  seq: number
  atMs: number
  keys: number
  cause: LossCause | null
}

/** A period at one health level, or of a partition, during which nothing can heal. `toMs` is null until it ends. */
export interface HealthSpan {
  level: Exclude<HealthView['level'], 'lost'> | 'partitioned'
  fromMs: number
  toMs: number | null
  /** How far slow motion had put the nodes' clock behind at either end; absent if not at all. */
  fromLagMs?: number | undefined
  toLagMs?: number | undefined
}

/** A period in which a fault was active. `toMs` is null until it ends. */
export interface FaultSpan {
  fault: string
  text: string
  fromMs: number
  toMs: number | null
}

/** Keys written and moved in the half second starting at `atMs`. */
export interface KeyBucket {
  atMs: number
  written: number
  moved: number
}

export interface TimelineModel {
  /** The last event folded in. */
  lastSeq: number
  firstSeq: number
  user: readonly UserMark[]
  members: readonly MemberMark[]
  episodes: readonly Episode[]
  health: readonly HealthSpan[]
  losses: readonly LossMark[]
  faults: readonly FaultSpan[]
  keys: readonly KeyBucket[]
  /** The number of keys that each running transfer last reported as moved. */
  moving: ReadonlyMap<string, number>
}

export const EMPTY_MODEL: TimelineModel = {
  lastSeq: 0,
  firstSeq: Number.POSITIVE_INFINITY,
  user: [],
  members: [],
  episodes: [],
  health: [],
  losses: [],
  faults: [],
  keys: [],
  moving: new Map()
}

/** Folds in `events`, which must be in order. Events already folded in are skipped. */
export function extended(model: TimelineModel, events: readonly Recorded[]): TimelineModel {
  const fresh = events.filter((event) => event.seq > model.lastSeq)
  const last = fresh.at(-1)
  if (last === undefined) return model
  const draft: Draft = {
    user: [],
    members: [],
    health: [...model.health],
    losses: [],
    faults: [...model.faults],
    keys: [...model.keys],
    moving: new Map(model.moving)
  }
  for (const event of fresh) note(draft, event)
  return {
    lastSeq: last.seq,
    firstSeq: Math.min(model.firstSeq, fresh[0]?.seq ?? last.seq),
    user: lastRequests([...model.user, ...draft.user], MAX_MARKS, (mark) => mark),
    members: [...model.members, ...draft.members].slice(-MAX_MARKS),
    episodes: episodesAfter(model.episodes, fresh),
    health: draft.health.slice(-MAX_MARKS),
    losses: [...model.losses, ...draft.losses].slice(-MAX_MARKS),
    faults: draft.faults.slice(-MAX_MARKS),
    keys: draft.keys.slice(-MAX_KEY_BUCKETS),
    moving: draft.moving
  }
}

interface Draft {
  user: UserMark[]
  members: MemberMark[]
  health: HealthSpan[]
  losses: LossMark[]
  faults: FaultSpan[]
  keys: KeyBucket[]
  moving: Map<string, number>
}

function note(draft: Draft, event: Recorded): void {
  const { seq, atMs } = event
  switch (event.type) {
    case 'user':
      draft.user.push({ seq, atMs, text: actWords(event.text), ...(event.isSample && { isSample: true }) })
      break
    case 'node-state':
      draft.members.push({ seq, atMs, node: event.node, before: event.before, after: event.after })
      break
    case 'health-changed':
      if (event.sides !== undefined) noteHealth(draft, 'partitioned', event)
      // The level is `lost` only while the ring is otherwise ideal. The loss gets its own mark.
      else noteHealth(draft, event.level === 'lost' ? 'ideal' : event.level, event)
      break
    case 'keys-lost':
      draft.losses.push({ seq, atMs, keys: event.keys, cause: event.cause ?? null })
      break
    case 'fault':
      noteFault(draft, event)
      break
    case 'transfer': {
      const before = draft.moving.get(event.transfer) ?? 0
      if (event.moved > before) bucketAt(draft, atMs).moved += event.moved - before
      if (event.phase === 'confirmed' || event.phase === 'failed') draft.moving.delete(event.transfer)
      else draft.moving.set(event.transfer, Math.max(before, event.moved))
      break
    }
    default:
  }
}

function noteFault({ faults }: Draft, { phase, fault, text, atMs }: Extract<Recorded, { type: 'fault' }>): void {
  if (phase === 'began') faults.push({ fault, text: actWords(text), fromMs: atMs, toMs: null })
  const open = faults.findLastIndex((one) => one.fault === fault && one.toMs === null)
  const span = faults[open]
  if (span !== undefined && (phase === 'ended' || phase === 'cleared')) faults[open] = { ...span, toMs: atMs }
}

function noteHealth(draft: Draft, level: HealthSpan['level'], { atMs, lagMs }: Recorded): void {
  const open = draft.health.at(-1)
  if (open?.level === level && open.toMs === null) return
  if (open !== undefined && open.toMs === null)
    draft.health[draft.health.length - 1] = { ...open, toMs: atMs, toLagMs: lagMs }
  draft.health.push({ level, fromMs: atMs, toMs: null, fromLagMs: lagMs })
}

/** The bucket for a time. Backfilled history can create older buckets after newer ones. */
function bucketAt(draft: Draft, atMs: number): KeyBucket {
  const start = keyBucketOf(atMs)
  let index = draft.keys.length
  while (index > 0 && (draft.keys[index - 1]?.atMs ?? 0) >= start) index--
  const old = draft.keys[index]
  const bucket = old?.atMs === start ? { ...old } : { atMs: start, written: 0, moved: 0 }
  draft.keys.splice(index, old?.atMs === start ? 1 : 0, bucket)
  return bucket
}

/** Sets the written keys, which the log does not have because they are traffic. */
export function withWrites(model: TimelineModel, writes: readonly WriteSample[]): TimelineModel {
  const buckets = new Map(model.keys.map((bucket) => [bucket.atMs, bucket]))
  for (const { atMs, written } of writes) buckets.set(atMs, { atMs, written, moved: buckets.get(atMs)?.moved ?? 0 })
  return { ...model, keys: [...buckets.values()].sort((a, b) => a.atMs - b.atMs).slice(-MAX_KEY_BUCKETS) }
}

const DOWN: ReadonlySet<NodeState | null> = new Set<NodeState | null>(['crashed', 'hung', 'failed'])

/** The number of down nodes over time, computed backwards from the current number. Oldest first; starts at −∞. */
export function downSteps(members: readonly MemberMark[], downNow: number): { atMs: number; down: number }[] {
  const steps: { atMs: number; down: number }[] = []
  let down = downNow
  for (const mark of [...members].reverse()) {
    const change = Number(DOWN.has(mark.after)) - Number(DOWN.has(mark.before))
    if (change === 0) continue
    steps.push({ atMs: mark.atMs, down })
    down = Math.max(0, down - change)
  }
  steps.push({ atMs: Number.NEGATIVE_INFINITY, down })
  return steps.reverse()
}
