/**
 * Folds events into narratives: a join, a crash and its repair, a leave, a partition and its healing, a request. A
 * narrative collects related events even if others come in between; caption.ts turns it into text. The fold is pure, so
 * the same events give the same narratives live, after a rewind, and from a file.
 */
import type { LabEvent, Recorded } from './events'
import { SERVICE_WORDS } from './services'
import { type Id, inArc } from './ids'
import type { LookupView } from './model'

/** The event that began the narrative, or last brought it to the front. The caption links to it. */
interface Begun {
  readonly seq: number
  readonly atMs: number
}

/** A joining node. */
export interface Newcomer {
  readonly node: Id
  readonly state: 'joining' | 'in' | 'failed'
  readonly reason?: string
  /** The keys that it will own, and how many have arrived. */
  readonly owned: {
    readonly from: Id
    readonly moved: number
    readonly total: number
    readonly ringKeys?: number
  } | null
  /** Replicas that it received for other owners. */
  readonly copies: number
}

export type Narrative =
  | (Begun & { readonly kind: 'join'; readonly newcomers: readonly Newcomer[] })
  /** A node that crashed, hung or is leaving, and how the others reacted. */
  | (Begun & {
      readonly kind: 'crashed' | 'hung' | 'leaving'
      readonly node: Id
      /** When it went down or began to leave. */
      readonly sinceMs: number
      /** Keys that it owned. */
      readonly keys: number | null
      /** When another node first noticed. */
      readonly noticedAtMs: number | null
      /** The node that now serves its keys. */
      readonly heir: Id | null
      /** Keys whose newest write was lost with it and has not come back. */
      readonly lost: number
      /** `back`: it resumed, or gave up leaving. */
      readonly end: 'left' | 'back' | null
    })
  | (Begun & {
      readonly kind: 'split'
      readonly sides: readonly (readonly Id[])[]
      /** When the partition began. */
      readonly sinceMs: number
      readonly healedAtMs: number | null
      /** When all nodes were one ring again. */
      readonly wholeAtMs: number | null
    })
  /** A bulk insert. */
  | (Begun & { readonly kind: 'keys'; readonly keys: number; readonly copies: number })
  | (Begun & {
      readonly kind: 'request'
      readonly lookup: LookupView
      /** When each replica other than the owner stored the write. */
      readonly writtenAtMs: readonly number[]
    })

  /** Service events; `event` is the latest. */
  | (Begun & {
      readonly kind: 'service'
      readonly nodes: readonly Id[]
      readonly event: Omit<EventOf<'service'>, keyof Begun>
    })

type NarrativeOf<K extends Narrative['kind']> = Extract<Narrative, { kind: K }>
type EventOf<T extends LabEvent['type']> = Recorded<Extract<LabEvent, { type: T }>>

/** The state of the fold. */
export interface Narratives {
  /** Oldest first. */
  readonly all: readonly Narrative[]
  /** Recent replica writes. Most arrive before the event that reports their request. */
  readonly writes: readonly EventOf<'record-written'>[]
}

export const NO_NARRATIVES: Narratives = { all: [], writes: [] }

/** Limits on the narratives and writes that are retained. */
const MOST = 200
const MOST_WRITES = 64
/** The same service event on several nodes within this time is one narrative. */
const TOGETHER_MS = 500

/** Folds further events into the narratives. Unchanged parts keep their identity. */
export function narrativesAfter(before: Narratives, events: readonly Recorded[]): Narratives {
  return events.reduce(after, before)
}

function after(before: Narratives, event: Recorded): Narratives {
  if (event.type === 'record-written') return event.cause === 'copy' ? withWrite(before, event) : before
  const all = changed(before, event)
  return all === before.all ? before : { ...before, all: all.slice(-MOST) }
}

/** These actions start a new ring, so the narratives of the old one are discarded. */
const RESETS: ReadonlySet<string> = new Set(['lab.reset', 'snapshot.restore'])

function changed({ all, writes }: Narratives, event: Recorded): readonly Narrative[] {
  switch (event.type) {
    case 'node-state':
      return withState(all, event)
    case 'transfer':
      return withTransfer(all, event)
    case 'served-changed':
      return gone(all, (one) => one.heir === null && isHeir(one.node, event), { heir: event.node })
    case 'peer-dead':
      return gone(all, (one) => one.node === event.peer && one.noticedAtMs === null, { noticedAtMs: event.atMs })
    case 'keys-lost':
      return withLoss(all, event.node, event.keys)
    case 'keys-found':
      return withLoss(all, event.node, -event.keys)
    case 'health-changed':
      return withHealth(all, event)
    case 'lookup':
      return withRequest(all, event, writes)
    case 'keys-put': {
      const { seq, atMs, keys, copies } = event
      return [...all, { kind: 'keys', seq, atMs, keys, copies }]
    }
    case 'service': {
      const { seq, atMs, ...details } = event
      if (SERVICE_WORDS[event.service].quiet?.includes(event.what) === true) return all
      const last = all.at(-1)
      // Merge simultaneous events, as when many nodes follow one clock.
      const isSame = last?.kind === 'service' && last.event.what === details.what && atMs - last.atMs < TOGETHER_MS
      const nodes = isSame ? [...last.nodes.filter((one) => one !== event.node), event.node] : [event.node]
      return [...(isSame ? all.slice(0, -1) : all), { kind: 'service', seq, atMs, nodes, event: details }]
    }
    case 'user':
      return RESETS.has(event.action) ? [] : all
    default:
      return all
  }
}

/** Whether the event shows another node taking over the position of `node`. */
function isHeir(node: Id, { node: heir, after: from }: EventOf<'served-changed'>): boolean {
  return from !== null && heir !== node && inArc(from, node, heir)
}

/** Applies `change` to the newest narrative that has one of these kinds and satisfies `fits`. */
function replaced<K extends Narrative['kind']>(
  all: readonly Narrative[],
  kinds: readonly K[],
  fits: (narrative: NarrativeOf<K>) => boolean,
  change: (narrative: NarrativeOf<K>) => Narrative
): readonly Narrative[] {
  let at = all.length - 1
  while (at >= 0 && !(kinds.includes(all[at]?.kind as K) && fits(all[at] as NarrativeOf<K>))) at--
  return at < 0 ? all : [...all.slice(0, at), change(all[at] as NarrativeOf<K>), ...all.slice(at + 1)]
}

const GONE = ['crashed', 'hung', 'leaving'] as const
type Gone = NarrativeOf<(typeof GONE)[number]>

/** Updates the newest matching narrative of a crashed, hung or leaving node. */
function gone(
  all: readonly Narrative[],
  fits: (narrative: Gone) => boolean,
  facts: Partial<Gone>
): readonly Narrative[] {
  return replaced(
    all,
    GONE,
    (one) => one.end !== 'back' && fits(one),
    (one) => ({ ...one, ...facts }) as Gone
  )
}

/** Updates a narrative and makes it the newest, so that its caption is shown again. */
const promoted = (
  all: readonly Narrative[],
  narrative: Narrative | undefined,
  facts: Partial<Narrative>
): readonly Narrative[] =>
  narrative === undefined ? all : [...all.filter((one) => one !== narrative), { ...narrative, ...facts } as Narrative]

function withLoss(all: readonly Narrative[], node: Id, keys: number): readonly Narrative[] {
  return replaced(
    all,
    GONE,
    (one) => one.node === node,
    (one) => ({ ...one, lost: Math.max(0, one.lost + keys) })
  )
}

function withState(all: readonly Narrative[], event: EventOf<'node-state'>): readonly Narrative[] {
  const { node, before, after: state, reason, seq, atMs, keys = null } = event
  const isMine = (one: Gone): boolean => one.node === node
  if (before === 'hung' && (state === 'running' || state === 'joining'))
    return promoted(all, all.filter((one) => one.kind === 'hung' && isMine(one)).at(-1), { seq, atMs, end: 'back' })
  if (before === 'hung') return withDown()
  if (before === 'leaving' && state === 'running') return gone(all, isMine, { end: 'back' })
  switch (state) {
    case 'starting':
      return all
    case 'joining':
      return withNewcomer(all, event)
    case 'running':
      return newcomer(all, node, { state: 'in' })
    case 'failed':
      return newcomer(withNewcomer(all, event), node, { state: 'failed', ...(reason === undefined ? {} : { reason }) })
    case 'left':
      return gone(all, isMine, { end: 'left' })
    default:
      return withDown()
  }

  function withDown(): readonly Narrative[] {
    if (state !== 'crashed' && state !== 'hung' && state !== 'leaving') return all
    return [
      ...all,
      { kind: state, seq, atMs, node, sinceMs: atMs, keys, noticedAtMs: null, heir: null, lost: 0, end: null }
    ]
  }
}

/** Adds the node to the join in progress, or begins a new one. */
function withNewcomer(all: readonly Narrative[], { seq, atMs, node }: EventOf<'node-state'>): readonly Narrative[] {
  const last = all.findIndex(isOpen)
  const open = all[last]
  const one: Newcomer = { node, state: 'joining', owned: null, copies: 0 }
  if (open?.kind !== 'join') return [...all, { kind: 'join', seq, atMs, newcomers: [one] }]
  if (open.newcomers.some((other) => other.node === node)) return all
  return replaced(all, ['join'], isOpen, (narrative) => ({ ...narrative, newcomers: [...narrative.newcomers, one] }))
}

const isOpen = (narrative: Narrative): boolean =>
  narrative.kind === 'join' && narrative.newcomers.some(({ state }) => state === 'joining')

/** Updates the node's entry in the newest join that includes it. */
function newcomer(
  all: readonly Narrative[],
  node: Id,
  facts: Partial<Newcomer> | ((one: Newcomer) => Partial<Newcomer>)
): readonly Narrative[] {
  const changed = (one: Newcomer): Newcomer =>
    one.node === node ? { ...one, ...(typeof facts === 'function' ? facts(one) : facts) } : one
  return replaced(
    all,
    ['join'],
    ({ newcomers }) => newcomers.some((one) => one.node === node),
    (narrative) => ({ ...narrative, newcomers: narrative.newcomers.map(changed) })
  )
}

function withTransfer(all: readonly Narrative[], event: EventOf<'transfer'>): readonly Narrative[] {
  // Older files have no `brings`; there, only the cause `join` transfers ownership.
  const { phase, cause, from, to, moved, total, ringKeys, brings = cause === 'join' ? 'ownership' : 'copies' } = event
  if (brings === 'copies') {
    // Replicas that arrive after some other event are not part of the join.
    const isCurrent = all.filter(({ kind }) => kind !== 'request').at(-1)?.kind === 'join'
    return phase === 'committed' && isCurrent ? newcomer(all, to, ({ copies }) => ({ copies: copies + moved })) : all
  }
  if (cause !== 'join' || phase === 'failed') return all
  const ring = ringKeys === undefined ? {} : { ringKeys }
  return newcomer(all, to, ({ state }) => (state === 'joining' ? { owned: { from, moved, total, ...ring } } : {}))
}

function withHealth(all: readonly Narrative[], event: EventOf<'health-changed'>): readonly Narrative[] {
  const { sides, level, seq, atMs } = event
  const isCut = (narrative: NarrativeOf<'split'>): boolean => narrative.healedAtMs === null
  if (sides !== undefined) {
    const open = all.find((one): one is NarrativeOf<'split'> => one.kind === 'split' && isCut(one))
    if (open === undefined)
      return [...all, { kind: 'split', seq, atMs, sides, sinceMs: atMs, healedAtMs: null, wholeAtMs: null }]
    return sameSides(open.sides, sides)
      ? all
      : replaced(all, ['split'], isCut, (narrative) => ({ ...narrative, sides }))
  }
  const healed = promoted(
    all,
    all.find((one) => one.kind === 'split' && isCut(one)),
    { seq, atMs, healedAtMs: atMs }
  )
  if (level !== 'ideal' && level !== 'lost') return healed
  return replaced(
    healed,
    ['split'],
    (narrative) => narrative.wholeAtMs === null,
    (narrative) => ({ ...narrative, wholeAtMs: atMs })
  )
}

const sameSides = (a: readonly (readonly Id[])[], b: readonly (readonly Id[])[]): boolean =>
  a.map((side) => side.join()).join(' ') === b.map((side) => side.join()).join(' ')

function withRequest(
  all: readonly Narrative[],
  { seq, atMs, lookup }: EventOf<'lookup'>,
  writes: Narratives['writes']
): readonly Narrative[] {
  const mine = writes.filter((one) => one.key === lookup.key && one.atMs >= lookup.atMs)
  const writtenAtMs = lookup.op === 'put' || lookup.op === 'delete' ? mine.map((one) => one.atMs) : []
  return [...all, { kind: 'request', seq, atMs, lookup, writtenAtMs }]
}

/** Notes a replica write, whose request has either been reported already or will be soon. */
function withWrite({ all, writes }: Narratives, event: EventOf<'record-written'>): Narratives {
  const isLate = ({ lookup }: NarrativeOf<'request'>): boolean =>
    lookup.key === event.key && (lookup.copies?.of ?? 0) > 1 && lookup.op !== 'get'
  return {
    all: replaced(all, ['request'], isLate, (narrative) => ({
      ...narrative,
      writtenAtMs: [...narrative.writtenAtMs, event.atMs]
    })),
    writes: [...writes, event].slice(-MOST_WRITES)
  }
}
