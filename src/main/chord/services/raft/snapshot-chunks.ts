/** Splits a snapshot into chunks and reassembles it. Offsets count its items, and then its request ids. */
import type { Answered } from './election-steps'
import { type Base, fitting, sizeOf } from './log'
import { answerSnapshot } from './log-steps'
import type { AppendAnswer, ChunkRequest } from './messages'
import { follow, type Raft } from './state'

type Chunk = Pick<ChunkRequest, 'base' | 'offset' | 'isLast'> & { readonly bytes: number }

const lengthOf = ({ registry, operations }: Base): number => registry.length + operations.length

/** The chunk that starts at `offset`. */
export function chunkOf(base: Base, offset: number, maxBytes: number): Chunk {
  const { registry, operations } = base
  const end = offset + fitting([...registry, ...operations].slice(offset), maxBytes).length
  const past = (at: number): number => Math.max(0, at - registry.length)
  const part = { registry: registry.slice(offset, end), operations: operations.slice(past(offset), past(end)) }
  return { base: { ...base, ...part }, offset, isLast: end >= lengthOf(base), bytes: sizeOf(part) }
}

/** Collects a follower's chunks. They are held in memory only, so a transfer starts again after a crash. */
export class SnapshotReceiver {
  #partial: { readonly name: string; readonly base: Base } | null = null

  /** Handles a chunk, which also serves as a heartbeat. The last one installs the snapshot. */
  answer(raft: Raft, request: ChunkRequest): Answered<AppendAnswer> {
    const { group, to, term, from, base, offset, isLast } = request
    // In these cases the snapshot's content is not used.
    if (to !== raft.cell || term < raft.term || base.index <= raft.commit) return answerSnapshot(raft, request)
    const name = `${group} ${term} ${base.index}`
    let held = this.#partial?.name === name ? this.#partial.base : { ...base, registry: [], operations: [] }
    if (offset === lengthOf(held)) {
      const registry = [...held.registry, ...base.registry]
      held = { ...base, registry, operations: [...held.operations, ...base.operations] }
      this.#partial = isLast ? null : { name, base: held }
      if (isLast) return answerSnapshot(raft, { ...request, base: held })
    }
    return { raft: follow(raft, term, from), answer: { term, isTaken: false, hintIndex: lengthOf(held), hintTerm: 0 } }
  }
}
