/** Reads the excerpt for a walkthrough through the lab's API, and extends it while the ring is still working. */
import type { CommandName, Request, Responses } from '../api/contract'
import type { Batch } from '../model/schemas/stream'
import { idealNeighbours } from '../model/ideal-ring'
import type { Id } from '../ring/ids'
import { type FollowedKey, type LabState, type NodeState, LIVE_STATES } from '../model/types'
import { type KeyListing, type ListedKey, MAX_LISTED_KEYS } from '../narration/placement'
import { isAtRest, ringStateOf, viewAt } from '../narration/ring-state'
import { type Arc, cutTopic, nodeTopic, rangeOf } from '../narration/topic'
import { firstWorld } from './narrated'
import { type Excerpt, type Span, spanOf } from './span'
import { isNodeSubject, MAX_SPAN_MS } from './subjects'
import type { Subject, Walkthrough } from './types'
import { walkthroughOf } from './walkthrough'

/** Sends a command to a lab. Rejects if the lab refuses it. */
export type CallLab = <C extends CommandName>(command: C, request: Request<C>) => Promise<Responses[C]>

type Samples = Required<Pick<Excerpt, 'keys' | 'replicated'>>

const NO_SAMPLES: Samples = { keys: null, replicated: null }
/** The excerpt begins this long before its subject, because a batch can be stamped a little before its events. */
const LEAD_MS = 250
/** A series of actions is read from its first one, if that is among so many. */
const MAX_EARLIER_ACTIONS = 4
/** Batches to read at a time: about two busy seconds. */
const PAGE = 60
const DEPARTING: readonly NodeState[] = ['crashed', 'hung', 'leaving']

export class WalkthroughReader {
  readonly #call: CallLab
  readonly #subject: Subject
  /** Names an opened recording; empty for the live one. */
  readonly #source: { of?: string }
  #state: LabState | null = null
  readonly #batches: Batch[] = []
  #samples: Samples | undefined

  constructor(call: CallLab, subject: Subject, source: { of?: string } = {}) {
    this.#call = call
    this.#subject = subject
    this.#source = source
  }

  /** The walkthrough as far as the recording goes now. Calls must not overlap. */
  async read(): Promise<Walkthrough> {
    const state = (this.#state ??= await this.#firstState())
    const subject = this.#subject
    const batches = this.#batches
    let hasMore = true
    let span: Span
    do {
      const afterMs = batches.at(-1)?.atMs ?? state.atMs
      // In slow motion a span may last any time, so only its completion ends the reading.
      const toMs = Number.MAX_SAFE_INTEGER
      const page = await this.#call('record.batches', { afterMs, toMs, limit: PAGE, ...this.#source })
      batches.push(...page.batches)
      hasMore = page.more
      span = spanOf(subject, { state, batches, isFinal: false })
    } while (hasMore && !span.isComplete)
    // Steps without chips are better than none, so a recording that lacks the keys is no error.
    this.#samples ??= await this.#keys(span).catch(() => undefined)
    const samples = this.#samples ?? NO_SAMPLES
    return walkthroughOf(subject, { state, batches, ...samples, isFinal: this.#source.of !== undefined })
  }

  /**
   * The state before the subject. If the ring was still busy with nodes that crashed, hang or leave, the state before
   * those, because no node may report their views by now.
   */
  async #firstState(): Promise<LabState> {
    const { fromMs } = await this.#call('record.info', this.#source)
    const before = async (ms: number): Promise<LabState> => {
      const atMs = Math.max(ms - LEAD_MS, Math.min(fromMs, ms))
      return (await this.#call('record.moment', { atMs, events: 0, ...this.#source })).state
    }
    const subject = this.#subject
    const { kind, atMs } = subject
    // A ring that waits for a hung node is at rest, but only that node reports the view that it waits for.
    const lacksView = (state: LabState): boolean =>
      isNodeSubject(subject) &&
      state.nodes.some((node) => node.state === 'hung' && node.views !== undefined) &&
      viewAt(subject.node, ringStateOf(state)) === undefined
    let state = await before(atMs)
    for (let i = 0; kind !== 'request' && i < MAX_EARLIER_ACTIONS && (!isAtRest(state) || lacksView(state)); i++) {
      const actionMs = Math.max(
        ...state.nodes.flatMap((node) => (DEPARTING.includes(node.state) ? [node.sinceMs] : []))
      )
      if (actionMs < Math.max(fromMs, state.atMs - MAX_SPAN_MS)) break
      state = await before(actionMs)
    }
    return state
  }

  /** The subject's keys, as of the span's origin. */
  async #keys(span: Span): Promise<Samples> {
    const subject = this.#subject
    const at = { atMs: span.origin.atMs, ...this.#source }
    if (subject.kind === 'request') {
      const { key, target: id } = subject.lookup
      if (key === null) return NO_SAMPLES
      const live = [...span.ring.values()].filter(({ state }) => LIVE_STATES.includes(state)).map((node) => node.id)
      const keys = [listedKey({ key, id }, await this.#call('key.history', { key, limit: 1, ...at }))]
      return {
        keys: { start: idealNeighbours(live.sort(), id, 1).predecessor, end: id, total: 1, keys },
        replicated: null
      }
    }
    if (!isNodeSubject(subject) && !('sides' in subject)) return NO_SAMPLES
    const world = firstWorld(span, subject.seq)
    const followed = await this.#followedKeys(span)
    const ids = followed.map(({ id }) => id)
    const sampleOf = async ({ start, end, whole }: Arc & { whole?: readonly Arc[] }): Promise<KeyListing> => {
      const query = { within: { after: start, upTo: end }, limit: MAX_LISTED_KEYS, sort: 'key', ...at } as const
      const { total, rows } = await this.#call('key.list', query)
      // A row names only live holders. A node that is starting has the records from its disk.
      const silent = span.origin.nodes.flatMap(({ id, state }) =>
        state === 'hung' || state === 'starting' ? [id] : []
      )
      const hidden = await Promise.all(silent.map((node) => this.#call('key.list', { ...query, node })))
      const silentWith = (key: string): Id[] => silent.filter((_, i) => hidden[i]?.rows.some((row) => row.key === key))
      const keys = rows.map((row) => ({ ...row, holders: [...row.holders, ...silentWith(row.key)] }))
      return { start, end, total, followed, keys, whole: whole && (await Promise.all(whole.map(sampleOf))) }
    }
    if ('sides' in subject) {
      const topic = cutTopic(subject.kind, subject.sides, ids, world)
      return topic === undefined ? NO_SAMPLES : { keys: await sampleOf(rangeOf(topic, world)), replicated: null }
    }
    const topic = nodeTopic(subject.kind, subject.node, ids, world)
    const keys = await sampleOf(rangeOf({ ...topic, subject: topic.actor }, world))
    return { keys, replicated: topic.subject === topic.actor ? null : await sampleOf(rangeOf(topic, world)) }
  }

  /** The keys that are followed now, and then those that were at the time. One that was not stored has no holders. */
  async #followedKeys({ origin, states }: Span): Promise<ListedKey[]> {
    const { toMs } = await this.#call('record.info', this.#source)
    const { state } = await this.#call('record.moment', { atMs: toMs, events: 0, ...this.#source })
    const all = [state, states.at(-1), states[0]].flatMap((one) => one?.followed ?? [])
    const keys = [...new Map(all.map((one) => [one.key, one])).values()]
    const query = { limit: 1, atMs: origin.atMs, ...this.#source }
    return Promise.all(
      keys.map(async (one) => listedKey(one, await this.#call('key.history', { key: one.key, ...query })))
    )
  }
}

/** A followed key, from its history. A key that is deleted or has expired still has a row, but no value. */
export function listedKey({ key, id }: FollowedKey, { row, value, copies }: Responses['key.history']): ListedKey {
  const holders = copies?.flatMap(({ node, deleted }) => (deleted ? [] : [node])) ?? (value && row?.holders) ?? []
  const tombstones = copies?.flatMap(({ node, deleted, stale }) => (deleted && !stale ? [node] : [])) ?? []
  const stale = Object.fromEntries(
    copies?.flatMap((one) => (one.stale ? [[one.node, one.expiresAt ?? null]] : [])) ?? []
  )
  return { key, id, holders, tombstones, stale, expiresAt: row?.expiresAt ?? null }
}
