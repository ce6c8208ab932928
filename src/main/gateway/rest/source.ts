/** The backend of the REST API: the nodes of a lab, or a single node. */
import type { Accepted, Reply } from '../../../shared/api/contract'
import type { Recorded } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import { foldBatch } from '../../../shared/model/lab-state'
import type { LabState, NodeView } from '../../../shared/model/types'
import type { Batch } from '../../../shared/model/schemas/stream'
import type { LabApi } from '../../api/lab-api'
import { startingRing } from '../../api/start-ring'

/** The commands on single keys, which are all that Torus's routes need. */
export type KeyCommand = 'key.put' | 'key.get' | 'key.delete' | 'key.lookup'

/** What Torus's routes need from a ring. */
export interface RestSource {
  /** Bits of its ids. */
  readonly bits: number
  /** The zero of its events' `atMs`, in Unix ms. */
  readonly startedAt: number
  /** The nodes that it serves: all of a lab's in ring order, or the single node. */
  nodes(): readonly NodeView[]
  /** `host:port` of any known node; undefined for others. */
  addressOf(id: Id): string | undefined
  /** Settles when the initial nodes have started or failed to; null if none are starting. */
  pendingStart(): Promise<unknown> | null
  /** Runs one request. `from` names one of `nodes()`; by default any is used. */
  call<C extends KeyCommand>(command: C, request: Accepted<C>): Promise<Reply<C>>
  /**
   * Reports events until the returned function is called. `changed` says that the nodes or their state changed, and
   * `dropped` counts the events that were not delivered.
   */
  listen(listener: (events: readonly Recorded[], changed: boolean, dropped: number) => void): () => void
}

/** The limit on batches that have not been applied to the state yet. */
const MAX_PENDING = 256

type Listener = Parameters<RestSource['listen']>[0]

/** A lab as a source. It subscribes to the lab on first use. */
export class LabSource implements RestSource {
  readonly #lab: LabApi
  readonly #listeners = new Set<Listener>()
  #state: LabState | null = null
  /** Batches received after `#state`. */
  #pending: Batch[] = []
  #byId: Map<Id, NodeView> | null = null
  #unsubscribe: (() => void) | null = null

  constructor(lab: LabApi) {
    this.#lab = lab
  }

  get bits(): number {
    return this.state().settings.bits
  }

  get startedAt(): number {
    return this.state().startedAt
  }

  nodes(): readonly NodeView[] {
    return this.state().nodes
  }

  addressOf(id: Id): string | undefined {
    this.#byId ??= new Map(this.state().nodes.map((node) => [node.id, node]))
    return this.#byId.get(id)?.address
  }

  pendingStart(): Promise<unknown> | null {
    return startingRing(this.#lab)
  }

  call<C extends KeyCommand>(command: C, request: Accepted<C>): Promise<Reply<C>> {
    return this.#lab.handle(command, request, 'program')
  }

  listen(listener: Listener): () => void {
    this.#follow()
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Unsubscribes from the lab. */
  close(): void {
    this.#unsubscribe?.()
    this.#unsubscribe = null
    this.#listeners.clear()
  }

  /** The state of the lab after its newest batch. */
  state(): LabState {
    this.#follow()
    this.#fold()
    return this.#state as LabState
  }

  #follow(): void {
    // The lab delivers its state before `subscribe` returns.
    this.#unsubscribe ??= this.#lab.subscribe((update) => {
      const changed = update.kind === 'state' || update.nodes.length + update.removedNodes.length > 0
      if (changed) this.#byId = null
      if (update.kind === 'state') {
        this.#state = update.state
        this.#pending = []
      } else if (this.#pending.push(update) >= MAX_PENDING) this.#fold()
      const { events, droppedPulses } = update.kind === 'batch' ? update : NOTHING
      for (const listener of this.#listeners) listener(events, changed, droppedPulses)
    })
  }

  /** Batches are applied lazily: nearly every request produces one, but few read the state. */
  #fold(): void {
    for (const batch of this.#pending) this.#state = foldBatch(this.#state as LabState, batch)
    this.#pending = []
  }
}

const NOTHING: Pick<Batch, 'events' | 'droppedPulses'> = { events: [], droppedPulses: 0 }
