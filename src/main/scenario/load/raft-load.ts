/** Directs the requests of a load at the settings of a Raft group instead of the keys of the ring. */
import type { Id } from '../../../shared/ring/ids'
import type { Accepted } from '../../../shared/api/contract'
import { MAX_SETTING_BYTES, MAX_SETTINGS } from '../../../shared/ring/limits'
import { SETTING_PREFIX } from '../../../shared/model/load-names'
import type { NodeView } from '../../../shared/model/types'
import type { RaftAnswer, RaftOrder } from '../../../shared/model/services/raft'
import { currentGroups, inGroup, membersUp } from '../../../shared/model/services/raft-members'
import { ChordError } from '../../chord/errors'
import type { Value } from '../../invariants/linearizability'
import type { ClientOp } from './load-run'

/** The commands that clients send to a member. */
export type RaftCommand = Extract<RaftOrder, { do: 'get' | 'set' | 'delete' }>

export type RaftNodeView = Pick<NodeView, 'id' | 'state' | 'services'>

/** The reason why this load cannot run against the Raft group, or null. */
export function groupRefusal(nodes: readonly RaftNodeView[], load: Accepted<'load.start'>): string | null {
  if (membersUp(nodes).length === 0) return 'no node is in a Raft group: form one first'
  const groups = currentGroups(nodes).length
  if (groups > 1 && load.from === undefined)
    return `there are ${groups} Raft groups: name the members of one in \`from\``
  if (load.keys > MAX_SETTINGS) return `a Raft group holds at most ${MAX_SETTINGS} settings, not ${load.keys}`
  if (load.valueBytes > MAX_SETTING_BYTES)
    return `a setting holds at most ${MAX_SETTING_BYTES} bytes, not ${load.valueBytes}`
  return null
}

export class RaftLoad {
  readonly #names = new Set<string>()
  readonly #nodes: () => Iterable<RaftNodeView>
  readonly #send: (node: Id, command: RaftCommand) => Promise<RaftAnswer>
  #requests = 0
  /** The group of the first request. A history that mixed two groups would not be linearizable. */
  #group: string | undefined

  /** `send` rejects if the command fails. */
  constructor(nodes: () => Iterable<RaftNodeView>, send: (node: Id, command: RaftCommand) => Promise<RaftAnswer>) {
    this.#nodes = nodes
    this.#send = send
  }

  /** Sends a request to `from`, or to the members in rotation; resolves to the value read. */
  async request(from: Id | null, op: ClientOp, key: string, value: Value): Promise<Value> {
    const name = SETTING_PREFIX + key
    this.#names.add(name)
    if (from !== null) this.#group ??= [...this.#nodes()].find(({ id }) => id === from)?.services?.raft?.group
    const commands = {
      get: { do: 'get', name },
      put: { do: 'set', name, value: value ?? '' },
      delete: { do: 'delete', name }
    } as const
    const { found } = await this.#send(from ?? this.#next(), commands[op])
    return found[0]?.value ?? null
  }

  /** Deletes the settings that the load wrote: a group cannot hold those of many loads. */
  async clear(): Promise<void> {
    for (const name of this.#names) await this.#send(this.#next(), { do: 'delete', name })
  }

  #next(): Id {
    const nodes = [...this.#nodes()]
    this.#group ??= currentGroups(nodes)[0]?.name
    const members = membersUp(inGroup(nodes, this.#group ?? ''))
    const member = members[this.#requests++ % members.length]
    if (member === undefined) throw new ChordError('unavailable', 'no member of the Raft group is up')
    return member.id
  }
}
