/**
 * What happened to the ring, folded out of its events into stories: a join, a crash and its repair, a leave, a split and its
 * healing, a request. A story gathers what belongs to one moment, however much happened in between; `caption.ts` says it in
 * words. Pure: the same events tell the same stories, live, after going back, and from a file.
 */
import type { LabEvent, Recorded } from './events'
import { SERVICE_WORDS } from './services'
import { type Id, inArc } from './ids'
import type { LookupView } from './model'

/** The event that a story begins with, or the one that made news of it again, and its time: where its link leads. */
interface Begun {
  readonly seq: number
  readonly atMs: number
}

/** One node on its way in. */
export interface Newcomer {
  readonly node: Id
  readonly state: 'joining' | 'in' | 'failed'
  readonly reason?: string
  /** The keys that it becomes the owner of, as far as they have arrived. */
  readonly owned: {
    readonly from: Id
    readonly moved: number
    readonly total: number
    readonly ringKeys?: number
  } | null
  /** Copies that it was given to keep for other owners. */
  readonly copies: number
}

export type Narrative =
  | (Begun & { readonly kind: 'join'; readonly newcomers: readonly Newcomer[] })
  /** A node that crashed, froze or leaves, and what the others made of it. */
  | (Begun & {
      readonly kind: 'crashed' | 'hung' | 'leaving'
      readonly node: Id
      /** When it went. */
      readonly sinceMs: number
      /** Keys that it owned. */
      readonly keys: number | null
      /** When the first of the others found out. */
      readonly noticedAtMs: number | null
      /** Who answers for its keys now. */
      readonly heir: Id | null
      /** Keys whose newest write went with it, those that came back not among them. */
      readonly lost: number
      /** It has left, is back, or stays where it was about to leave. */
      readonly end: 'left' | 'back' | null
    })
  | (Begun & {
      readonly kind: 'split'
      readonly sides: readonly (readonly Id[])[]
      /** When it was cut. */
      readonly sinceMs: number
      readonly healedAtMs: number | null
      /** When all nodes were one ring again. */
      readonly wholeAtMs: number | null
    })
  /** Many keys were put at once. */
  | (Begun & { readonly kind: 'keys'; readonly keys: number; readonly copies: number })
  | (Begun & {
      readonly kind: 'request'
      readonly lookup: LookupView
      /** When the copies of what it wrote were there, that of the owner not among them. */
      readonly writtenAtMs: readonly number[]
    })

  /** Protocols beside the ring did something, the last of them this. */
  | (Begun & {
      readonly kind: 'service'
      readonly nodes: readonly Id[]
      readonly event: Omit<EventOf<'service'>, keyof Begun>
    })

type NarrativeOf<K extends Narrative['kind']> = Extract<Narrative, { kind: K }>
type EventOf<T extends LabEvent['type']> = Recorded<Extract<LabEvent, { type: T }>>

/** What is known after some events. */
export interface Narratives {
  /** Oldest first. */
  readonly all: readonly Narrative[]
  /** Copies written in the last moments: most are there before anybody tells of the request. */
  readonly writes: readonly EventOf<'record-written'>[]
}

export const NO_NARRATIVES: Narratives = { all: [], writes: [] }

/** Stories and writes that are remembered. */
const MOST = 200
const MOST_WRITES = 64
/** What several nodes do within so long is one story, ms. */
const TOGETHER_MS = 500

/** The stories after these events, which follow those before. What they leave alone stays the same object. */
export function narrativesAfter(before: Narratives, events: readonly Recorded[]): Narratives {
  return events.reduce(after, before)
}

function after(before: Narratives, event: Recorded): Narratives {
  if (event.type === 'record-written') return event.cause === 'copy' ? withWrite(before, event) : before
  const all = changed(before, event)
  return all === before.all ? before : { ...before, all: all.slice(-MOST) }
}

/** Another ring begins: what happened to the one before is no news of it. */
const RENEWALS: ReadonlySet<string> = new Set(['lab.reset', 'snapshot.restore'])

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
      const { seq, atMs, ...told } = event
      if (SERVICE_WORDS[event.service].quiet?.includes(event.what) === true) return all
      const last = all.at(-1)
      // All do the same at once, as when many follow one clock.
      const isSame = last?.kind === 'service' && last.event.what === told.what && atMs - last.atMs < TOGETHER_MS
      const nodes = isSame ? [...last.nodes.filter((one) => one !== event.node), event.node] : [event.node]
      return [...(isSame ? all.slice(0, -1) : all), { kind: 'service', seq, atMs, nodes, event: told }]
    }
    case 'user':
      return RENEWALS.has(event.action) ? [] : all
    default:
      return all
  }
}

/** Whether somebody else answers for the place of `node` from now on. */
function isHeir(node: Id, { node: heir, after: from }: EventOf<'served-changed'>): boolean {
  return from !== null && heir !== node && inArc(from, node, heir)
}

/** The stories with the newest one that is of these kinds and `fits` changed. */
function replaced<K extends Narrative['kind']>(
  all: readonly Narrative[],
  kinds: readonly K[],
  fits: (story: NarrativeOf<K>) => boolean,
  change: (story: NarrativeOf<K>) => Narrative
): readonly Narrative[] {
  let at = all.length - 1
  while (at >= 0 && !(kinds.includes(all[at]?.kind as K) && fits(all[at] as NarrativeOf<K>))) at--
  return at < 0 ? all : [...all.slice(0, at), change(all[at] as NarrativeOf<K>), ...all.slice(at + 1)]
}

const GONE = ['crashed', 'hung', 'leaving'] as const
type Gone = NarrativeOf<(typeof GONE)[number]>

/** The newest story of a node that went, with these facts. */
function gone(all: readonly Narrative[], fits: (story: Gone) => boolean, facts: Partial<Gone>): readonly Narrative[] {
  return replaced(
    all,
    GONE,
    (one) => one.end !== 'back' && fits(one),
    (one) => ({ ...one, ...facts }) as Gone
  )
}

/** The stories with this one as the newest: what it tells now is news, whatever happened since it began. */
const retold = (
  all: readonly Narrative[],
  story: Narrative | undefined,
  facts: Partial<Narrative>
): readonly Narrative[] =>
  story === undefined ? all : [...all.filter((one) => one !== story), { ...story, ...facts } as Narrative]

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
    return retold(all, all.filter((one) => one.kind === 'hung' && isMine(one)).at(-1), { seq, atMs, end: 'back' })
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

/** The node joins, in the story of those that are joining already if there are any. */
function withNewcomer(all: readonly Narrative[], { seq, atMs, node }: EventOf<'node-state'>): readonly Narrative[] {
  const last = all.findIndex(isOpen)
  const open = all[last]
  const one: Newcomer = { node, state: 'joining', owned: null, copies: 0 }
  if (open?.kind !== 'join') return [...all, { kind: 'join', seq, atMs, newcomers: [one] }]
  if (open.newcomers.some((other) => other.node === node)) return all
  return replaced(all, ['join'], isOpen, (story) => ({ ...story, newcomers: [...story.newcomers, one] }))
}

const isOpen = (story: Narrative): boolean =>
  story.kind === 'join' && story.newcomers.some(({ state }) => state === 'joining')

/** The newest story in which this node joins, with these facts of it. */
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
    (story) => ({ ...story, newcomers: story.newcomers.map(changed) })
  )
}

function withTransfer(all: readonly Narrative[], event: EventOf<'transfer'>): readonly Narrative[] {
  // Older writers, who did not say what it brings, told of joins alone by this cause.
  const { phase, cause, from, to, moved, total, ringKeys, brings = cause === 'join' ? 'ownership' : 'copies' } = event
  if (brings === 'copies') {
    // What it gets once something else has happened is no part of its coming.
    const isNews = all.filter(({ kind }) => kind !== 'request').at(-1)?.kind === 'join'
    return phase === 'committed' && isNews ? newcomer(all, to, ({ copies }) => ({ copies: copies + moved })) : all
  }
  if (cause !== 'join' || phase === 'failed') return all
  const ring = ringKeys === undefined ? {} : { ringKeys }
  return newcomer(all, to, ({ state }) => (state === 'joining' ? { owned: { from, moved, total, ...ring } } : {}))
}

function withHealth(all: readonly Narrative[], event: EventOf<'health-changed'>): readonly Narrative[] {
  const { sides, level, seq, atMs } = event
  const isCut = (story: NarrativeOf<'split'>): boolean => story.healedAtMs === null
  if (sides !== undefined) {
    const open = all.find((one): one is NarrativeOf<'split'> => one.kind === 'split' && isCut(one))
    if (open === undefined)
      return [...all, { kind: 'split', seq, atMs, sides, sinceMs: atMs, healedAtMs: null, wholeAtMs: null }]
    return sameSides(open.sides, sides) ? all : replaced(all, ['split'], isCut, (story) => ({ ...story, sides }))
  }
  const healed = retold(
    all,
    all.find((one) => one.kind === 'split' && isCut(one)),
    { seq, atMs, healedAtMs: atMs }
  )
  if (level !== 'ideal' && level !== 'lost') return healed
  return replaced(
    healed,
    ['split'],
    (story) => story.wholeAtMs === null,
    (story) => ({ ...story, wholeAtMs: atMs })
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

/** A copy was written, of a request that was told already or will be told soon. */
function withWrite({ all, writes }: Narratives, event: EventOf<'record-written'>): Narratives {
  const isLate = ({ lookup }: NarrativeOf<'request'>): boolean =>
    lookup.key === event.key && (lookup.copies?.of ?? 0) > 1 && lookup.op !== 'get'
  return {
    all: replaced(all, ['request'], isLate, (story) => ({
      ...story,
      writtenAtMs: [...story.writtenAtMs, event.atMs]
    })),
    writes: [...writes, event].slice(-MOST_WRITES)
  }
}
