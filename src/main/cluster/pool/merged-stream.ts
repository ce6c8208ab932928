/**
 * Merges the batches of several hosts into one ordered stream. Before it emits the events up to some time, it has every
 * host report up to that time. Events that the clocks cannot order are put in causal order (causal-order.ts).
 */
import { isRoutine } from '../../../shared/model/events'
import type { NodeView } from '../../../shared/model/types'
import { joinColumns, sortedColumns } from '../../../shared/recording/rpc-columns'
import type { HostBatch, SlowChanges, Timed } from '../../host/protocol/batch'
import { CausalOrder, type EventClock } from './causal-order'
import type { ReplicaChange } from '../../host/keys/change-feed'
import { isThread, type PoolHost } from './threads'
import { withTimeout } from '../../chord/timers'
import { REAL_TIMER } from '../../host/time/real-timer'

/** How long to wait for an overloaded host. What it reports after that is emitted late. */
const THREAD_BOUND_MS = 200
const PROCESS_BOUND_MS = 1000
/** A host that has reported this recently need not be synced again. */
const RECENT_MS = 10
/** The pause between rounds while there is something left to emit. */
const PAUSE_MS = 33
/** The maximum rate of sync calls to processes. Each costs the lab a fraction of a millisecond. */
const SYNCS_PER_SECOND = 250
/** The pause before a round that a caller waits for, if the previous round held events back. */
const SETTLE_MS = 5

/** The lab's threads share its clock. */
const OURS: EventClock = { errorMs: 0 }

/** A host's batch, with its replica changes decoded. */
export interface Part {
  readonly batch: HostBatch
  readonly changes: readonly ReplicaChange[]
}

/** The fields that are not merged here: `Totals` computes the counts, and `RingIndex` decodes the replica changes. */
type Unmerged = 'keys' | 'keyDigest' | 'density' | 'lossesByNode' | 'copies' | 'copyNews' | 'copyShiftMs'
/** Requires the optional fields too, so that a merge that omits one does not compile. */
type Complete<T> = T & Record<keyof T, unknown>

export interface MergedStreamOptions {
  /** Lab time. */
  atMs(): number
  /** The hosts to sync before a round. `needsOrder`: pending events must be ordered. */
  hostsToSync(needsOrder: boolean): readonly PoolHost[]
  /** How many processes there are. */
  processes(): number
  /** Receives a batch together with the ordered replica changes up to its time. */
  emit(batch: HostBatch, changes: readonly ReplicaChange[]): void
}

export class MergedStream {
  readonly #options: MergedStreamOptions
  readonly #clocks = new WeakMap<Timed, EventClock>()
  readonly #order = new CausalOrder((event) => this.#clocks.get(event) ?? OURS)
  #parts: Part[] = []
  #events: Timed[] = []
  #changes: ReplicaChange[] = []
  /** Whether anything pending must be ordered. */
  #needsOrder = false
  /** Processes with an unanswered sync call. */
  readonly #late = new Set<PoolHost>()
  #round: Promise<void> | null = null
  #timer: NodeJS.Timeout | undefined
  #isClosed = false
  /** How many `caughtUp` calls there have been, and how many of them are satisfied. */
  #requested = 0
  #answered = 0
  /** When the last round began. */
  #passedMs = -Infinity

  constructor(options: MergedStreamOptions) {
    this.#options = options
  }

  take(member: PoolHost, part: Part): void {
    const { events } = part.batch
    if (member.errorMs > 0) for (const event of events) this.#clocks.set(event, member)
    if (events.some(isSignificant) || part.changes.length > 0) this.#needsOrder = true
    this.#parts.push(part)
    if (this.#round !== null) return
    if (this.#options.atMs() - this.#passedMs >= this.#gapMs) void this.#begin()
    else this.#passSoon()
  }

  /** Resolves when everything that has happened so far has been emitted. */
  async caughtUp(): Promise<void> {
    const mine = ++this.#requested
    while (this.#answered < mine && !this.#isClosed) {
      await (this.#round ?? this.#begin())
      // Events that are held back because of clock error will be ready in a moment.
      if (this.#events.length > 0 && this.#answered < mine)
        await new Promise((resolve) => setTimeout(resolve, SETTLE_MS))
    }
  }

  close(): void {
    this.#isClosed = true
    clearTimeout(this.#timer)
  }

  /** Emits everything pending without syncing, and closes. */
  end(): void {
    if (!this.#isClosed) this.#passOn(Infinity)
    this.close()
  }

  /** The minimum time between rounds when no caller is waiting. */
  get #gapMs(): number {
    const processes = this.#options.processes()
    return processes === 0 ? 0 : Math.max(PAUSE_MS, (processes * 1000) / SYNCS_PER_SECOND)
  }

  #begin(): Promise<void> {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#round = this.#pass().finally(() => {
      this.#round = null
      if (this.#parts.length + this.#events.length + this.#changes.length > 0) this.#passSoon()
    })
    return this.#round
  }

  #passSoon(): void {
    if (this.#isClosed) return
    this.#timer ??= setTimeout(() => void this.#begin(), Math.max(PAUSE_MS, this.#gapMs))
  }

  async #pass(): Promise<void> {
    const startMs = this.#options.atMs()
    const requested = this.#requested
    this.#passedMs = startMs
    const upToMs = await this.#sync(startMs, requested > this.#answered ? startMs : startMs - RECENT_MS)
    if (this.#isClosed) return
    this.#passOn(upToMs)
    if (!this.#events.some(({ atMs }) => atMs <= startMs)) this.#answered = requested
  }

  /** Syncs the hosts that have not reported up to `sinceMs`. Returns the time up to which all have reported. */
  async #sync(startMs: number, sinceMs: number): Promise<number> {
    const hosts = this.#options
      .hostsToSync(this.#needsOrder || this.#requested > this.#answered)
      .filter((member) => !this.#late.has(member))
    const times = hosts.map(async (member) => {
      if (member.reportedUntilMs >= sinceMs) return member.reportedUntilMs
      if (!isThread(member)) this.#late.add(member)
      // A host that cannot answer has nothing more to report.
      const answer = await member.host.call('sync', {}).catch(() => null)
      this.#late.delete(member)
      return Math.max(startMs, (answer?.atMs ?? 0) - member.errorMs)
    })
    const boundMs = hosts.every(isThread) ? THREAD_BOUND_MS : PROCESS_BOUND_MS
    return Math.min(...((await withTimeout(REAL_TIMER, Promise.all(times), boundMs)) ?? [startMs]))
  }

  /** Emits what is pending up to `upToMs`. */
  #passOn(upToMs: number): void {
    const parts = this.#parts
    this.#parts = []
    this.#events.push(...parts.flatMap(({ batch }) => batch.events))
    this.#changes = this.#changes.concat(...parts.map(({ changes }) => changes))
    if (parts.length + this.#events.length + this.#changes.length === 0) return
    const { ripe, rest } = this.#order.take(this.#events, upToMs)
    this.#events = rest
    const isRipe = ({ atUs }: ReplicaChange): boolean => atUs <= upToMs * 1000
    const changes = this.#changes.filter(isRipe).sort((a, b) => a.atUs - b.atUs)
    this.#changes = this.#changes.filter((one) => !isRipe(one))
    this.#needsOrder = rest.length + this.#changes.length > 0
    this.#options.emit({ ...this.#merged(parts.map(({ batch }) => batch)), events: ripe }, changes)
  }

  #merged(batches: readonly HostBatch[]): Complete<Omit<HostBatch, Unmerged>> {
    const nodes = new Map<string, NodeView>()
    const removed = new Set<string>()
    for (const batch of batches) {
      // An id can be removed and added again between two batches.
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
      droppedPulses: sum((batch) => batch.droppedPulses),
      rpcs: sum(({ rpcs }) => rpcs),
      calls: calls.length === 0 ? undefined : sortedColumns(joinColumns(calls)),
      losses: {},
      starting: null,
      hasReplicaChanges: batches.some((one) => one.hasReplicaChanges) || undefined,
      load: loadOf(batches),
      held:
        held.length === 0
          ? undefined
          : { added: held.flatMap(({ added }) => added), gone: held.flatMap(({ gone }) => gone) },
      slow: slowOf(batches),
      hits: hits.length === 0 ? undefined : hits,
      touched: touched.length === 0 ? undefined : touched
    }
  }
}

/** Whether an event may be a cause or an effect that the user cares about. */
function isSignificant(event: Timed): boolean {
  return event.type !== 'rpc' && !isRoutine(event)
}

function slowOf(batches: readonly HostBatch[]): Complete<SlowChanges> | undefined {
  const all = batches.flatMap(({ slow }) => slow ?? [])
  if (all.length === 0) return undefined
  return {
    added: all.flatMap(({ added }) => added).sort((a, b) => a.sentMs - b.sentMs),
    gone: all.flatMap(({ gone }) => gone),
    timers: all.flatMap(({ timers }) => timers),
    hadClientCall: all.some(({ hadClientCall }) => hadClientCall),
    brake: all.flatMap(({ brake }) => brake ?? []).sort((a, b) => b.atMs - a.atMs)[0]
  }
}

/** The total load of all batches, with the worst event loop lag. */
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
