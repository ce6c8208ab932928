/** Runs the requests of a load on simulated nodes and time. */
import type { Accepted } from '../../shared/api/contract'
import type { Id } from '../../shared/ids'
import type { RaftAnswer } from '../../shared/services/raft'
import { ChordError } from '../chord/errors'
import type { StoredRecord } from '../chord/messages'
import type { ChordNode } from '../chord/node'
import type { Clock } from '../chord/ports'
import { RaftLoad, type RaftNodeView } from './load/raft-load'
import type { LoadWorld } from './load/load-run'

export interface SimulatedRing {
  readonly clock: Clock
  shown(): readonly RaftNodeView[]
  /** The node with this id, or any node for null; returns null if it is down. */
  node(id: Id | null): ChordNode | null
}

export function simulatedLoad(ring: SimulatedRing, { asks, consistency }: Accepted<'load.start'>): LoadWorld {
  const { clock } = ring
  const at = (id: Id | null): ChordNode => {
    const node = ring.node(id)
    if (node === null) throw new ChordError('unavailable', `node is down: ${id}`)
    return node
  }
  const group = new RaftLoad(
    ring.shown,
    async (id, order) => (await at(id).order({ service: 'raft', order })) as RaftAnswer
  )
  return {
    now: () => clock.now(),
    pause: (ms) => new Promise((resolve) => clock.deadline(ms, resolve)),
    request: async (from, op, key, value) => {
      try {
        if (asks === 'group') return { code: null, value: await group.request(from, op, key, value) }
        const node = at(from)
        if (op === 'put') await node.put(key, new TextEncoder().encode(value ?? ''), 0, undefined, consistency)
        if (op === 'delete') await node.delete(key, undefined, consistency)
        const record = op === 'get' ? (await node.get(key, undefined, consistency)).record : null
        return { code: null, value: textOf(record) }
      } catch (cause) {
        // Delay an immediate failure, or the client would loop without simulated time advancing.
        await new Promise<void>((resolve) => clock.deadline(1, resolve))
        return { code: ChordError.from(cause).code, value: null }
      }
    }
  }
}

/** The value of a record as text; null if it is absent or deleted. */
export const textOf = (record: StoredRecord | null | undefined): string | null =>
  record === null || record === undefined || record.deleted ? null : new TextDecoder().decode(record.value)
