/** The identity of the ring that a host's nodes are on, and the log of their contacts with other rings. */
import type { NodeEvent } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import { keepNewest } from '../../../shared/util/bounded-map'
import { type OtherRing, RingIdentity } from '../../rpc/link/ring-identity'
import type { DataFolder } from '../data/data-folder'

/** How many peers and rings are remembered as logged. */
const REMEMBERED = 1024

export interface HostRingDeps {
  newId(): string
  /** The data folder, if it is open. */
  data(): Pick<DataFolder, 'ringId' | 'setRingId'> | null
  emit(event: NodeEvent): void
}

export class HostRing {
  readonly #deps: HostRingDeps
  #id: string | null = null
  readonly #logged = new Map<string, true>()
  /** Whether new nodes join an attached ring, and so adopt its identity. */
  isAttached = false

  constructor(deps: HostRingDeps) {
    this.#deps = deps
  }

  /** That of the saved ring, or else a new one. Open the data folder first. */
  get id(): string {
    return (this.id = this.#id ?? this.#deps.data()?.ringId ?? this.#deps.newId())
  }

  set id(id: string) {
    this.#id = id
    this.#deps.data()?.setRingId(id)
  }

  /** The identity of a node that is about to start. */
  forNode(): RingIdentity {
    return new RingIdentity({ id: this.isAttached ? '' : this.id, onAdopted: (id) => (this.id = id) })
  }

  /** The next node starts a new ring, unless the data folder still lists the nodes of one. */
  reset(): void {
    this.#id = null
    this.isAttached = false
    this.#logged.clear()
  }

  /** Logs a replaced peer, or a ring whose nodes call this one, once for all nodes of the host. */
  onOtherRing(node: Id, met: OtherRing): void {
    const { id, address } = met.peer
    const subject = met.isDialled ? `${id}@${address}` : met.ring
    if (this.#logged.has(subject)) return
    this.#logged.set(subject, true)
    keepNewest(this.#logged, REMEMBERED)
    this.#deps.emit({ type: 'other-ring', node, peer: id, address, isDialled: met.isDialled })
  }
}
