/**
 * Faults aimed at the windows that the rules of replication close. Random faults rarely hit them: each lasts a round
 * trip, and matters only if the right node is replaced just afterwards.
 */
import type { Fault } from '../../../shared/model/fault'
import { type Id, inArc } from '../../../shared/ring/ids'
import type { FaultableMessage } from '../../faults/message'
import type { Actions } from './handoff-faults'
import type { PlannedFault } from './planned-fault'
import { name } from './slot'
import type { World } from './world'

/** The delay of a stalled record, in call timeouts: it arrives after its sender has been replaced. */
const LATE = 6

/** Some of the requests between nodes. */
interface Requests {
  readonly from: Id
  readonly to: readonly Id[]
  readonly methods: readonly string[]
}

export class ViewChangeFaults {
  readonly #world: World
  readonly #actions: Actions

  constructor(world: World, actions: Actions) {
    this.#world = world
    this.#actions = actions
  }

  /** A coordinator's records reach few or no members, though its other calls do. Then it crashes or is cut off. */
  stallReplication(fault: PlannedFault): void {
    const [from, ...others] = this.#membersOfKey(fault.a)
    if (from === undefined || others.length === 0) return
    const to = fault.c < 0.5 ? others : others.slice(0, 1)
    const stalledMs = this.#timeoutMs * (0.2 + fault.b)
    this.#delay({ from, to, methods: ['replicate', 'push'] }, LATE * this.#timeoutMs, stalledMs + this.#timeoutMs)
    this.#world.clock.deadline(stalledMs, () => {
      const slot = this.#world.slots.find(({ id }) => id === from)
      const hasCrashed = (fault.c * 10) % 1 < 0.5 && this.#actions.crash(slot, fault, 'crashes with its writes stalled')
      if (!hasCrashed) this.#cutOff(from, fault, 'with its writes stalled')
    })
  }

  /**
   * The second member's calls to the coordinator are lost, so it proposes a view while the coordinator still serves.
   * From then on it also misses the coordinator's writes, and is slow to fetch them from the other members.
   */
  suspectCoordinator({ a, ms }: PlannedFault): void {
    const [to, from, ...others] = this.#membersOfKey(a)
    if (from === undefined || to === undefined) return
    const lost: Fault = { kind: 'drop', from, to, what: 'requests', percent: 100 }
    this.#actions.set([lost], ms + 3 * this.#timeoutMs, 'so that it suspects its coordinator')
    // The run would use up its events before the timeouts, so the clients rest, and one read starts the suspicion.
    const wakeClients = this.#world.restClients(3 * this.#timeoutMs)
    const member = this.#world.slots.find(({ id }) => id === from)?.node
    member?.get(this.#keyOf(a)).catch(() => {})
    this.#actions.atMessage({ message: 'prepare', from }, 1, () => {
      wakeClients()
      const forMs = 3 * this.#timeoutMs
      this.#delay({ from: to, to: [from], methods: ['replicate'] }, this.#timeoutMs, forMs)
      this.#delay({ from, to: others, methods: ['accept', 'fetch'] }, this.#timeoutMs / 4, forMs)
    })
  }

  /** The next proposer is cut off as it learns of its decision, so that no other member does. */
  cutOffProposer(fault: PlannedFault): void {
    this.#actions.atMessage({ message: 'accept', answers: true }, 1, ({ to }) =>
      this.#cutOff(to, fault, 'while the answer to its accept is in flight')
    )
  }

  get #timeoutMs(): number {
    return this.#world.rpcTimeoutMs
  }

  /** Delays the requests that are sent during the next `forMs`. */
  #delay({ from, to, methods }: Requests, lagMs: number, forMs: number): void {
    const { network, clock, slots } = this.#world
    const lag = (message: FaultableMessage): number =>
      !message.isAnswer && message.from === from && to.includes(message.to) && methods.includes(message.method)
        ? lagMs
        : 0
    const sender = slots
      .filter(({ id }) => id === from)
      .map(name)
      .join()
    this.#world.log(`${methods.join(' and ')} of ${sender} take ${Math.ceil(lagMs)} ms for ${Math.ceil(forMs)} ms`)
    network.sendLags.add(lag)
    clock.deadline(forMs, () => network.sendLags.delete(lag))
  }

  /** Cuts a node off for long enough that it is replaced. */
  #cutOff(id: Id, { ms }: PlannedFault, why: string): void {
    const to = this.#world.slots.map((slot) => slot.id).filter((one) => one !== id)
    this.#actions.set([{ kind: 'cut', from: id, to }], ms + 4 * this.#timeoutMs, why)
  }

  #keyOf(share: number): string {
    return `key-${Math.floor(share * this.#world.profile.keys)}`
  }

  /** The members of the view of one of the clients' keys, the coordinator first. */
  #membersOfKey(share: number): Id[] {
    const keyId = this.#world.hash(this.#keyOf(share))
    return (
      this.#world.views.current.find(({ start, end }) => inArc(start, keyId, end))?.members.map(({ id }) => id) ?? []
    )
  }
}
