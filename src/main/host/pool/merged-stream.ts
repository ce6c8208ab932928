/**
 * One stream of the batches of several hosts. What happened first is told first: before anything is passed on, every host has
 * said what it did until then; and what their clocks cannot tell apart stands in an order in which no effect comes before its
 * cause (causal-order.ts).
 */
import { isRoutine } from '../../../shared/events'
import type { NodeView } from '../../../shared/model'
import { joinColumns, sortedColumns } from '../../../shared/recording/rpc-columns'
import type { HostBatch, Timed } from '../protocol'
import { CausalOrder, type EventClock } from './causal-order'
import type { ReplicaChange } from '../keys/change-feed'
import { isThread, type PoolHost } from './threads'
import { withTimeout } from '../../chord/timers'
import { REAL_TIMER } from '../real-timer'

/** Who has more to do than it can is not waited for any longer, ms; what it tells later is told later. */
const THREAD_BOUND_MS = 200
const PROCESS_BOUND_MS = 1000
/** Who has told everything so lately need not be asked again, ms. */
const RECENT_MS = 10
/** Pause between two rounds while there is something left to tell, ms. */
const PAUSE_MS = 33
/** Questions to processes in a second, at most: each costs the lab a fraction of a millisecond. */
const QUESTIONS_PER_SECOND = 250
/** Pause before a round that somebody waits for, where the one before it left something over, ms. */
const SETTLE_MS = 5

/** Times of the lab's own threads need no correction. */
const OURS: EventClock = { errorMs: 0 }

/** What a host told, with the news of its stores taken out. */
export interface Part {
  readonly batch: HostBatch
  readonly changes: readonly ReplicaChange[]
}

export interface MergedStreamOptions {
  /** Lab time, ms. */
  atMs(): number
  /** Who may have something to tell that has to stand in order; `hasNews`: events wait that do. */
  hostsToSync(hasNews: boolean): readonly PoolHost[]
  /** How many processes there are. */
  processes(): number
  /** Takes what belongs together: the batch and the changes of copies until then, in order. */
  emit(batch: HostBatch, news: readonly ReplicaChange[]): void
}

export class MergedStream {
  readonly #options: MergedStreamOptions
  readonly #clocks = new WeakMap<Timed, EventClock>()
  readonly #order = new CausalOrder((event) => this.#clocks.get(event) ?? OURS)
  #parts: Part[] = []
  #events: Timed[] = []
  #news: ReplicaChange[] = []
  /** Something waits that has to stand in order. */
  #hasNews = false
  /** Processes that were asked what they did, and have not answered yet. */
  readonly #late = new Set<PoolHost>()
  #round: Promise<void> | null = null
  #timer: NodeJS.Timeout | undefined
  #isClosed = false
  /** How often somebody wanted everything until then, and how many of them have it. */
  #asked = 0
  #answered = 0
  /** When the last round began, ms. */
  #passedMs = -Infinity

  constructor(options: MergedStreamOptions) {
    this.#options = options
  }

  take(member: PoolHost, part: Part): void {
    const { events } = part.batch
    if (member.errorMs > 0) for (const event of events) this.#clocks.set(event, member)
    if (events.some(isNews) || part.changes.length > 0) this.#hasNews = true
    this.#parts.push(part)
    if (this.#round !== null) return
    if (this.#options.atMs() - this.#passedMs >= this.#gapMs) void this.#begin()
    else this.#passSoon()
  }

  /** Resolves when everything that happened until now has been passed on. */
  async caughtUp(): Promise<void> {
    const mine = ++this.#asked
    while (this.#answered < mine && !this.#isClosed) {
      await (this.#round ?? this.#begin())
      // What clocks may be wrong about is over in a moment.
      if (this.#events.length > 0 && this.#answered < mine)
        await new Promise((resolve) => setTimeout(resolve, SETTLE_MS))
    }
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
  }

  /** Tells what there is without asking anybody, and closes. */
  end(): void {
    if (!this.#isClosed) this.#passOn(Infinity)
    this.close()
  }

  /** Least time between two rounds that nobody waits for, ms. */
  get #gapMs(): number {
    const processes = this.#options.processes()
    return processes === 0 ? 0 : Math.max(PAUSE_MS, (processes * 1000) / QUESTIONS_PER_SECOND)
  }

  #begin(): Promise<void> {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#round = this.#pass().finally(() => {
      this.#round = null
      if (this.#parts.length + this.#events.length + this.#news.length > 0) this.#passSoon()
    })
    return this.#round
  }

  #passSoon(): void {
    if (this.#isClosed) return
    this.#timer ??= setTimeout(() => void this.#begin(), Math.max(PAUSE_MS, this.#gapMs))
  }

  async #pass(): Promise<void> {
    const startMs = this.#options.atMs()
    const asked = this.#asked
    this.#passedMs = startMs
    const upToMs = await this.#sync(startMs, asked > this.#answered ? startMs : startMs - RECENT_MS)
    if (this.#isClosed) return
    this.#passOn(upToMs)
    if (!this.#events.some(({ atMs }) => atMs <= startMs)) this.#answered = asked
  }

  /** Asks everybody who has not told everything since then to do so; resolves to the time until which all have, ms. */
  async #sync(startMs: number, sinceMs: number): Promise<number> {
    const asked = this.#options
      .hostsToSync(this.#hasNews || this.#asked > this.#answered)
      .filter((member) => !this.#late.has(member))
    const times = asked.map(async (member) => {
      if (member.reportedUntilMs >= sinceMs) return member.reportedUntilMs
      if (!isThread(member)) this.#late.add(member)
      // Whoever cannot answer has nothing more to say.
      const answer = await member.host.call('sync', {}).catch(() => null)
      this.#late.delete(member)
      return Math.max(startMs, (answer?.atMs ?? 0) - member.errorMs)
    })
    const boundMs = asked.every(isThread) ? THREAD_BOUND_MS : PROCESS_BOUND_MS
    return Math.min(...((await withTimeout(REAL_TIMER, Promise.all(times), boundMs)) ?? [startMs]))
  }

  /** Tells what there is and happened until then. */
  #passOn(upToMs: number): void {
    const parts = this.#parts
    this.#parts = []
    this.#events.push(...parts.flatMap(({ batch }) => batch.events))
    this.#news = this.#news.concat(...parts.map(({ changes: news }) => news))
    if (parts.length + this.#events.length + this.#news.length === 0) return
    const { ripe, rest } = this.#order.take(this.#events, upToMs)
    this.#events = rest
    const isRipe = ({ atUs }: ReplicaChange): boolean => atUs <= upToMs * 1000
    const news = this.#news.filter(isRipe).sort((a, b) => a.atUs - b.atUs)
    this.#news = this.#news.filter((one) => !isRipe(one))
    this.#hasNews = rest.length + this.#news.length > 0
    this.#options.emit({ ...this.#merged(parts.map(({ batch }) => batch)), events: ripe }, news)
  }

  #merged(batches: readonly HostBatch[]): HostBatch {
    const nodes = new Map<string, NodeView>()
    const removed = new Set<string>()
    for (const batch of batches) {
      // An id can be taken off the list and put on it again between two batches.
      for (const id of batch.removed) {
        nodes.delete(id)
        removed.add(id)
      }
      for (const node of batch.nodes) nodes.set(node.id, node)
    }
    const sum = (of: (batch: HostBatch) => number): number => batches.reduce((total, one) => total + of(one), 0)
    const held = batches.flatMap((one) => one.held ?? [])
    const hits = batches.flatMap((one) => one.hits ?? [])
    const touched = batches.flatMap((one) => one.touched ?? [])
    const calls = batches.flatMap((one) => one.calls ?? [])
    return {
      atMs: this.#options.atMs(),
      nodes: [...nodes.values()],
      removed: [...removed],
      events: [],
      tasks: batches.flatMap(({ tasks }) => tasks),
      droppedPulses: sum(({ droppedPulses }) => droppedPulses),
      rpcs: sum(({ rpcs }) => rpcs),
      calls: calls.length === 0 ? undefined : sortedColumns(joinColumns(calls)),
      losses: {},
      starting: null,
      load: loadOf(batches),
      held:
        held.length === 0
          ? undefined
          : { added: held.flatMap(({ added }) => added), gone: held.flatMap(({ gone }) => gone) },
      hits: hits.length === 0 ? undefined : hits,
      touched: touched.length === 0 ? undefined : touched
    }
  }
}

/** Whether an event may be an effect or a cause that somebody looks for. */
function isNews(event: Timed): boolean {
  return event.type !== 'rpc' && !isRoutine(event)
}

/** What all of them did, and how late the latest of them was. */
function loadOf(batches: readonly HostBatch[]): HostBatch['load'] {
  const loads = batches.flatMap(({ load }) => load ?? [])
  if (loads.length === 0) return undefined
  const [latest] = loads.flatMap(({ lag }) => lag ?? []).sort((a, b) => b.maxMs - a.maxMs)
  return {
    bytes: loads.reduce((sum, { bytes }) => sum + bytes, 0),
    requests: loads.reduce((sum, { requests }) => sum + requests, 0),
    ...(latest === undefined ? {} : { lag: latest })
  }
}
