/** Reads the excerpt for a walkthrough through the lab's API, and extends it while the ring is still working. */
import type { CommandName, Request, Responses } from '../api/contract'
import type { Batch } from '../model/schemas/stream'
import { idealNeighbours } from '../model/ideal-ring'
import type { Id } from '../ring/ids'
import { type LabState, LIVE_STATES } from '../model/types'
import { nodesFrom } from '../narration/frame'
import { type KeyListing, NAMED_KEYS } from '../narration/keys'
import { cutTopic, nodeTopic } from '../narration/topic'
import { holdsAt } from './close-ups'
import { firstRing } from './narrated'
import { type Excerpt, type KeySample, type SampleKey, type Span, spanOf } from './span'
import { isNodeSubject } from './subjects'
import type { Subject, Walkthrough } from './types'
import { walkthroughOf } from './walkthrough'
import { unique } from '../wording/lists'

/** Sends a command to a lab. Rejects if the lab refuses it. */
export type CallLab = <C extends CommandName>(command: C, request: Request<C>) => Promise<Responses[C]>

type Samples = Required<Pick<Excerpt, 'keys' | 'replicated'>>

const NO_SAMPLES: Samples = { keys: null, replicated: null }
/** The excerpt begins this long before its subject, because a batch can be stamped a little before its events. */
const LEAD_MS = 250
/** Batches to read at a time: about two busy seconds. */
const PAGE = 60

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
    const samples = await this.#keys(span).catch(() => NO_SAMPLES)
    return walkthroughOf(subject, { state, batches, ...samples, isFinal: this.#source.of !== undefined })
  }

  async #firstState(): Promise<LabState> {
    const { fromMs } = await this.#call('record.info', this.#source)
    const atMs = Math.max(this.#subject.atMs - LEAD_MS, Math.min(fromMs, this.#subject.atMs))
    return (await this.#call('record.moment', { atMs, events: 0, ...this.#source })).state
  }

  /** The sampled keys with their changes in the span. The key history has them all, whereas events can be dropped. */
  async #keys(span: Span): Promise<Samples> {
    const { keys, replicated } = (this.#samples ??= await this.#firstKeys(span))
    if (keys === null) return NO_SAMPLES
    const atMs = (span.states.at(-1) as LabState).atMs
    const withChanges = async (key: SampleKey): Promise<SampleKey> => {
      const { changes } = await this.#call('key.history', { key: key.key, atMs, ...this.#source })
      const earlier = { ...key, changes: changes.filter((change) => change.atMs <= this.#beforeMs) }
      // A listing names only live holders, so the history adds those that hang.
      const holders = unique([...key.holders, ...earlier.changes.map(({ node }) => node)])
      return {
        ...key,
        holders: holders.filter((node) => holdsAt(earlier, node, Infinity)),
        changes: changes.slice(earlier.changes.length)
      }
    }
    return { keys: { ...keys, keys: await Promise.all(keys.keys.map(withChanges)) }, replicated }
  }

  /** A crashing node loses its replicas just before its event is stamped. */
  get #beforeMs(): number {
    const { seq, atMs } = this.#subject
    const earlier = this.#batches.filter((batch) => batch.lastSeq < seq && batch.atMs < atMs).at(-1)
    const action = this.#batches
      .flatMap(({ events }) => events)
      .filter((one) => one.type === 'user' && one.seq < seq && one.atMs <= atMs)
      .at(-1)
    return Math.max(
      earlier?.atMs ?? this.#state?.atMs ?? 0,
      action?.atMs ?? 0,
      this.#subject.kind === 'request' ? atMs : 0
    )
  }

  async #firstKeys(span: Span): Promise<Samples> {
    const subject = this.#subject
    const at = { atMs: this.#beforeMs, ...this.#source }
    if (subject.kind === 'request') {
      const { key, target: id } = subject.lookup
      if (key === null) return NO_SAMPLES
      const live = [...span.ring.values()].filter(({ state }) => LIVE_STATES.includes(state)).map((node) => node.id)
      const { row } = await this.#call('key.history', { key, limit: 1, ...at })
      const keys = [{ key, id, holders: row?.holders ?? [], changes: [] }]
      return {
        keys: { start: idealNeighbours(live.sort(), id, 1).predecessor, end: id, total: 1, keys },
        replicated: null
      }
    }
    if (!isNodeSubject(subject) && !('sides' in subject)) return NO_SAMPLES
    const ring = firstRing(span, 'sides' in subject ? null : subject.node)
    const world = { ring, sides: [], replicas: span.states[0].settings.replicas ?? 1 }
    const followed = await this.#followedKeys(span)
    const ids = followed.map(({ id }) => id)
    const sampleOf = async (end: Id): Promise<KeySample> => {
      const start = nodesFrom(end, world, []).at(-1)?.id ?? end
      const query = { within: { after: start, upTo: end }, limit: NAMED_KEYS, sort: 'key', ...at } as const
      const { total, rows } = await this.#call('key.list', query)
      return {
        start,
        end,
        total,
        followed,
        keys: rows.map(({ key, id, holders }) => ({ key, id, holders, changes: [] }))
      }
    }
    if ('sides' in subject) {
      const topic = cutTopic(subject.kind, subject.sides, ids, world)
      return topic === undefined ? NO_SAMPLES : { keys: await sampleOf(topic.subject), replicated: null }
    }
    const { subject: end, actor } = nodeTopic(subject.kind, subject.node, ids, world)
    return { keys: await sampleOf(actor), replicated: end === actor ? null : await sampleOf(end) }
  }

  /** The keys that are followed now, and then those that were at the time, if they were stored. */
  async #followedKeys({ states }: Span): Promise<KeyListing['followed']> {
    const { toMs } = await this.#call('record.info', this.#source)
    const { state } = await this.#call('record.moment', { atMs: toMs, events: 0, ...this.#source })
    const keys = unique([state, states.at(-1), states[0]].flatMap((one) => one?.followed ?? []).map(({ key }) => key))
    const query = { limit: 1, atMs: this.#beforeMs, ...this.#source }
    const histories = await Promise.all(keys.map((key) => this.#call('key.history', { key, ...query })))
    return histories.flatMap(({ row }) => row ?? [])
  }
}
