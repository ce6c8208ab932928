/** Clients of a load that ask the group's log for settings, where others ask the ring for keys. */
import type { Id } from '../../../shared/ids'
import type { Accepted } from '../../../shared/api/contract'
import { MAX_SETTING_BYTES, MAX_SETTINGS } from '../../../shared/limits'
import type { NodeView } from '../../../shared/model'
import type { RaftAnswer, RaftOrder } from '../../../shared/services/raft'
import { membersUp } from '../../../shared/services/raft-members'
import { ChordError } from '../../chord/errors'
import type { Value } from '../../invariants/linearizability'
import type { ClientOp } from './load-run'

/** What clients order of a member. */
export type RaftCommand = Extract<RaftOrder, { do: 'get' | 'set' | 'delete' }>

export type RaftNodeView = Pick<NodeView, 'id' | 'state' | 'services'>

/** Why a load cannot ask these nodes for settings; null when it can. */
export function groupRefusal(nodes: readonly RaftNodeView[], load: Accepted<'load.start'>): string | null {
  if (membersUp(nodes).length === 0) return 'no node is in a group: form one first'
  if (load.keys > MAX_SETTINGS) return `a group keeps ${MAX_SETTINGS} settings at most, not ${load.keys}`
  if (load.valueBytes > MAX_SETTING_BYTES)
    return `a setting has ${MAX_SETTING_BYTES} bytes at most, not ${load.valueBytes}`
  return null
}

export class RaftLoad {
  readonly #names = new Set<string>()
  readonly #nodes: () => Iterable<RaftNodeView>
  readonly #order: (node: Id, order: RaftCommand) => Promise<RaftAnswer>
  #turn = 0

  /** `order` rejects where it was not done. */
  constructor(nodes: () => Iterable<RaftNodeView>, order: (node: Id, order: RaftCommand) => Promise<RaftAnswer>) {
    this.#nodes = nodes
    this.#order = order
  }

  /** Asks `from`, or one member after the other; resolves to what was read. */
  async request(from: Id | null, op: ClientOp, key: string, value: Value): Promise<Value> {
    const name = `config/${key}`
    this.#names.add(name)
    const order = {
      get: { do: 'get', name },
      put: { do: 'set', name, value: value ?? '' },
      delete: { do: 'delete', name }
    } as const
    const { found } = await this.#order(from ?? this.#next(), order[op])
    return found[0]?.value ?? null
  }

  /** Takes the settings back: a group has no room for those of many loads. */
  async clear(): Promise<void> {
    for (const name of this.#names) await this.#order(this.#next(), { do: 'delete', name })
  }

  #next(): Id {
    const members = membersUp([...this.#nodes()])
    const member = members[this.#turn++ % members.length]
    if (member === undefined) throw new ChordError('unavailable', 'no member of the group is up')
    return member.id
  }
}
