/**
 * Infers cause and effect from the event log. Nodes report only what happened to them, so each event is linked to the
 * latest earlier event that explains it (a dead peer to its crash, a crash to the user's command). Pure.
 */
import type { Recorded } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import { isActionOn } from '../../../shared/model/user-actions'

/** Maps an event's sequence number to that of its cause. Events with no known cause are omitted. */
export function causesOf(log: readonly Recorded[]): ReadonlyMap<number, number> {
  const reader = new Reader()
  const causes = new Map<number, number>()
  for (const event of log) {
    const cause = reader.causeOf(event)
    if (cause !== undefined && cause < event.seq) causes.set(event.seq, cause)
    reader.take(event)
  }
  return causes
}

/** The direct and indirect effects of event `seq`, in log order. */
export function effectsOf(
  seq: number,
  log: readonly Recorded[],
  causes: ReadonlyMap<number, number>
): readonly Recorded[] {
  const family = new Set([seq])
  return log.filter((event) => {
    const cause = causes.get(event.seq)
    if (cause === undefined || !family.has(cause)) return false
    family.add(event.seq)
    return true
  })
}

/** Scans a log and remembers the latest event of each kind that could explain a later one. */
class Reader {
  readonly #users = new Map<Id, number>()
  readonly #states = new Map<Id, number>()
  readonly #dead = new Map<string, number>()
  readonly #pointers = new Map<Id, number>()
  readonly #transfers = new Map<string, number>()
  readonly #gains = new Map<Id, number>()
  #lastUser: Recorded | undefined
  #lastState: number | undefined

  take(event: Recorded): void {
    const { seq } = event
    switch (event.type) {
      case 'user':
        this.#lastUser = event
        for (const id of event.nodes) this.#users.set(id, seq)
        break
      case 'node-state':
        this.#states.set(event.node, seq)
        this.#lastState = seq
        break
      case 'peer-dead':
        this.#dead.set(`${event.node} ${event.peer}`, seq)
        break
      case 'predecessor-changed':
      case 'successors-changed':
        this.#pointers.set(event.node, seq)
        break
      case 'transfer':
        if (!this.#transfers.has(event.transfer)) this.#transfers.set(event.transfer, seq)
        this.#gains.set(event.to, seq).set(event.from, seq)
        break
      default:
    }
  }

  causeOf(event: Recorded): number | undefined {
    switch (event.type) {
      case 'node-state':
        return this.#ofState(event.node, event.before === null)
      case 'peer-dead':
        return this.#states.get(event.peer)
      case 'predecessor-changed':
        return this.#ofPointer(event.node, [event.before], [event.after])
      case 'successors-changed':
        return this.#ofPointer(event.node, event.before, event.after)
      case 'fingers-changed':
        return this.#ofPointer(event.node, event.before.map(targetOf), event.after.map(targetOf))
      case 'served-changed':
        return newest(this.#gains.get(event.node), this.#pointers.get(event.node))
      case 'transfer':
        return this.#transfers.get(event.transfer) ?? this.#ofTransfer(event)
      case 'keys-lost':
      case 'keys-found':
        return this.#states.get(event.node)
      case 'health-changed':
        return event.cause ?? this.#lastState
      case 'invariant-broken':
      case 'invariant-restored':
        return event.cause ?? undefined
      case 'keys-put':
        return this.#lastUser && isActionOn(this.#lastUser, 'keys') ? this.#lastUser.seq : undefined
      case 'clock-changed':
        return this.#lastUser && isActionOn(this.#lastUser, 'clock', 'flight') ? this.#lastUser.seq : undefined
      case 'error':
        return newest(...event.nodes.map((id) => this.#users.get(id)))
      default:
        return undefined
    }
  }

  /** The later of the node's last state change and the user's last command for it (any command, for a new node). */
  #ofState(node: Id, isNew: boolean): number | undefined {
    const command = newest(this.#users.get(node), isNew ? this.#lastUser?.seq : undefined)
    return newest(command, this.#states.get(node))
  }

  #ofPointer(node: Id, before: readonly Id[], after: readonly Id[]): number | undefined {
    const gone = before.filter((id) => !after.includes(id))
    const added = after.filter((id) => !before.includes(id))
    const found = gone.map((id) => this.#dead.get(`${node} ${id}`))
    return newest(...found) ?? newest(...[...gone, ...added].map((id) => this.#states.get(id)))
  }

  #ofTransfer({ cause, from, to }: { cause: 'join' | 'leave' | 'repair'; from: Id; to: Id }): number | undefined {
    if (cause === 'repair') return newest(this.#pointers.get(from), this.#pointers.get(to))
    return this.#states.get(cause === 'join' ? to : from)
  }
}

const targetOf = ({ node }: { node: Id }): Id => node

function newest(...seqs: (number | undefined)[]): number | undefined {
  const known = seqs.filter((seq) => seq !== undefined)
  return known.length === 0 ? undefined : Math.max(...known)
}
