/**
 * What the timeline remembers: marks, spans and counts folded out of the events, bounded however long the session
 * lasts. Pure: a new chronicle for new events, the same one when nothing that it shows happened.
 */
import type { Recorded } from '../../shared/events'
import type { Id } from '../../shared/ids'
import type { HealthView, LossCause, NodeState } from '../../shared/model'
import { actWords } from '../text/events'

/** Something the person did. */
export interface UserMark {
  seq: number
  atMs: number
  text: string
}

/** A node that came, went, or stopped answering. */
export interface MemberMark {
  seq: number
  atMs: number
  node: Id
  before: NodeState | null
  after: NodeState
}

/** The moment at which keys went out of reach: the ring itself may be as it should be. */
export interface LossMark {
  seq: number
  atMs: number
  keys: number
  cause: LossCause | null
}

/** A stretch of time at one level of the ring's health. `toMs` is null while it lasts. */
export interface HealthSpan {
  level: Exclude<HealthView['level'], 'lost'>
  fromMs: number
  toMs: number | null
}

/** A stretch of time in which a fault was on. `toMs` is null while it lasts. */
export interface FaultSpan {
  fault: string
  text: string
  fromMs: number
  toMs: number | null
}

/** Keys written and moved within the half second from `atMs`. */
export interface KeyBucket {
  atMs: number
  written: number
  moved: number
}

export interface Chronicle {
  /** Events up to here are in. */
  lastSeq: number
  firstSeq: number
  user: readonly UserMark[]
  members: readonly MemberMark[]
  health: readonly HealthSpan[]
  losses: readonly LossMark[]
  faults: readonly FaultSpan[]
  keys: readonly KeyBucket[]
  /** Keys that each running transfer had moved when last heard of. */
  moving: ReadonlyMap<string, number>
}

export const MAX_MARKS = 2_000
export const MAX_KEY_BUCKETS = 2_400
export const KEY_BUCKET_MS = 500

export const EMPTY_CHRONICLE: Chronicle = {
  lastSeq: 0,
  firstSeq: Number.POSITIVE_INFINITY,
  user: [],
  members: [],
  health: [],
  losses: [],
  faults: [],
  keys: [],
  moving: new Map()
}

/** The chronicle after `events`, which are in order; those it has already are skipped. */
export function extended(chronicle: Chronicle, events: readonly Recorded[]): Chronicle {
  const fresh = events.filter((event) => event.seq > chronicle.lastSeq)
  const last = fresh.at(-1)
  if (last === undefined) return chronicle
  const draft: Draft = {
    user: [],
    members: [],
    health: [...chronicle.health],
    losses: [],
    faults: [...chronicle.faults],
    keys: [...chronicle.keys],
    moving: new Map(chronicle.moving)
  }
  for (const event of fresh) note(draft, event)
  return {
    lastSeq: last.seq,
    firstSeq: Math.min(chronicle.firstSeq, fresh[0]?.seq ?? last.seq),
    user: [...chronicle.user, ...draft.user].slice(-MAX_MARKS),
    members: [...chronicle.members, ...draft.members].slice(-MAX_MARKS),
    health: draft.health.slice(-MAX_MARKS),
    losses: [...chronicle.losses, ...draft.losses].slice(-MAX_MARKS),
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
      draft.user.push({ seq, atMs, text: actWords(event.text) })
      break
    case 'node-state':
      draft.members.push({ seq, atMs, node: event.node, before: event.before, after: event.after })
      break
    case 'health-changed':
      // While a loss is news the ring is as it should be; the loss itself is a moment.
      noteHealth(draft, event.level === 'lost' ? 'ideal' : event.level, atMs)
      break
    case 'keys-lost':
      draft.losses.push({ seq, atMs, keys: event.keys, cause: event.cause ?? null })
      break
    case 'fault':
      noteFault(draft, event)
      break
    case 'record-written':
      if (event.cause === 'put' || event.cause === 'delete') bucketAt(draft, atMs).written++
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

function noteHealth(draft: Draft, level: HealthSpan['level'], atMs: number): void {
  const open = draft.health.at(-1)
  if (open?.level === level && open.toMs === null) return
  if (open !== undefined && open.toMs === null) draft.health[draft.health.length - 1] = { ...open, toMs: atMs }
  draft.health.push({ level, fromMs: atMs, toMs: null })
}

/** The bucket of a moment; older ones may come after newer ones when history is read later. */
function bucketAt(draft: Draft, atMs: number): KeyBucket {
  const start = Math.floor(atMs / KEY_BUCKET_MS) * KEY_BUCKET_MS
  let index = draft.keys.length
  while (index > 0 && (draft.keys[index - 1]?.atMs ?? 0) >= start) index--
  const old = draft.keys[index]
  const bucket = old?.atMs === start ? { ...old } : { atMs: start, written: 0, moved: 0 }
  draft.keys.splice(index, old?.atMs === start ? 1 : 0, bucket)
  return bucket
}

/** An empty chronicle that keeps what only traffic told: keys written while the window looked. */
export function writesOnly(chronicle: Chronicle): Chronicle {
  const keys = chronicle.keys.filter((bucket) => bucket.written > 0).map((bucket) => ({ ...bucket, moved: 0 }))
  return { ...EMPTY_CHRONICLE, keys }
}

const DOWN: ReadonlySet<NodeState | null> = new Set<NodeState | null>(['crashed', 'hung', 'failed'])

/** How many nodes were down over time, told backwards from what is known now. Oldest first; starts at −∞. */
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
