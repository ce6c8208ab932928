/** What the REST door speaks for: the nodes of a lab, or one node alone. */
import type { Accepted, Reply } from '../../../shared/api/contract'
import type { Recorded } from '../../../shared/events'
import type { Id } from '../../../shared/ids'
import { foldBatch } from '../../../shared/lab-state'
import type { LabState, NodeView } from '../../../shared/model'
import type { Batch } from '../../../shared/api/stream'
import type { LabApi } from '../../api/lab-api'
import { ringToCome } from '../../api/start-ring'

/** The contract's commands on single keys: all that Torus's routes ask of a ring. */
export type KeyCommand = 'key.put' | 'key.get' | 'key.delete' | 'key.lookup'

/** A ring, as far as Torus's routes need it. */
export interface RestSource {
  /** Bits of its ids. */
  readonly bits: number
  /** Wall time at the zero of its events' `atMs`, milliseconds since 1970. */
  readonly startedAt: number
  /** The nodes that it answers for: all of a lab in ring order, or the one. */
  nodes(): readonly NodeView[]
  /** `host:port` of any node that it has heard of; undefined for others. */
  addressOf(id: Id): string | undefined
  /** Settles when the first nodes are there, or are not to be had; null when none are on their way. */
  toCome(): Promise<unknown> | null
  /** Runs one request; `from` names a node of `nodes()`, or is left out for any. */
  call<C extends KeyCommand>(command: C, request: Accepted<C>): Promise<Reply<C>>
  /**
   * Tells of what happens until the returned function is called. `changed` says that nodes or what they believe are
   * others than before, `untold` how many events there were besides.
   */
  listen(listener: (events: readonly Recorded[], changed: boolean, untold: number) => void): () => void
}

/** Batches that may wait to be folded into the state. */
const MAX_UNREAD = 256

type Listener = Parameters<RestSource['listen']>[0]

/** A lab as a source, following its stream from the first time that somebody needs it. */
export class LabSource implements RestSource {
  readonly #lab: LabApi
  readonly #listeners = new Set<Listener>()
  #held: LabState | null = null
  /** What came after `held`. */
  #unread: Batch[] = []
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

  toCome(): Promise<unknown> | null {
    return ringToCome(this.#lab)
  }

  call<C extends KeyCommand>(command: C, request: Accepted<C>): Promise<Reply<C>> {
    return this.#lab.handle(command, request)
  }

  listen(listener: Listener): () => void {
    this.#follow()
    this.#listeners.add(listener)
    return () => void this.#listeners.delete(listener)
  }

  /** Lets go of the lab. */
  close(): void {
    this.#unsubscribe?.()
    this.#unsubscribe = null
    this.#listeners.clear()
  }

  /** The state of the lab after its newest batch. */
  state(): LabState {
    this.#follow()
    this.#fold()
    return this.#held as LabState
  }

  #follow(): void {
    // The lab tells its state before `subscribe` returns.
    this.#unsubscribe ??= this.#lab.subscribe((update) => {
      const changed = update.kind === 'state' || update.nodes.length + update.removedNodes.length > 0
      if (changed) this.#byId = null
      if (update.kind === 'state') {
        this.#held = update.state
        this.#unread = []
      } else if (this.#unread.push(update) >= MAX_UNREAD) this.#fold()
      const { events, droppedPulses } = update.kind === 'batch' ? update : NOTHING
      for (const listener of this.#listeners) listener(events, changed, droppedPulses)
    })
  }

  /** A batch comes with nearly every request, and few ask for the state. */
  #fold(): void {
    for (const batch of this.#unread) this.#held = foldBatch(this.#held as LabState, batch)
    this.#unread = []
  }
}

const NOTHING: { events: readonly Recorded[]; droppedPulses: number } = { events: [], droppedPulses: 0 }
