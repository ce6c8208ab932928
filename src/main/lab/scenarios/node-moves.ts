/**
 * Finds the joins and leaves of commands that gave no reply, because their node crashed or the recording stopped first.
 * Only the nodes' events say that these began, and which id a new node got.
 */
import type { Recorded } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import { listOf } from '../../scenario/names'
import { actOf } from '../fork/acts'
import type { Entry, MoveKind } from './scenario-steps'

interface Move {
  kind: MoveKind
  node: Id
  hasFailed: boolean
  /** Whether a command's steps repeat it. */
  isClaimed: boolean
}

export class NodeMoves {
  readonly #moves: Move[] = []

  /** The number of moves so far, which marks the beginning or the end of a command. */
  get count(): number {
    return this.#moves.length
  }

  add(events: readonly Recorded[]): void {
    for (const event of events) {
      if (event.type !== 'node-state') continue
      const { node, before, after } = event
      const act = actOf(before, after)
      const kind = act === 'join' ? (before === null ? 'add' : 'restart') : act === 'leave' ? act : null
      if (kind !== null) this.#moves.push({ kind, node, hasFailed: false, isClaimed: false })
      const failed = after === 'failed' ? this.#moves.filter((move) => move.node === node).at(-1) : undefined
      if (failed !== undefined) failed.hasFailed = true
    }
  }

  /** Notes that `entries` repeat moves from the mark `from` on. */
  claim(entries: readonly Entry[], from: number): void {
    for (const entry of entries) {
      if ('omitted' in entry) continue
      const added = entry.ids ?? (Array.isArray(entry.add) ? entry.add : [])
      for (const node of [...added, ...listOf(entry.restart), ...listOf(entry.leave)]) {
        const move = this.#moves.slice(from).find((one) => one.node === node && !one.isClaimed)
        if (move !== undefined) move.isClaimed = true
      }
    }
  }

  /** The step for the first `most` unclaimed moves of a kind between two marks, which it claims. */
  take(kind: MoveKind, most: number, from: number, to: number): Entry[] {
    const free = this.#moves.slice(from, to).filter((move) => move.kind === kind && !move.isClaimed)
    const moves = free.slice(0, most)
    for (const move of moves) move.isClaimed = true
    const nodes = moves.flatMap(({ node, hasFailed }) => (hasFailed ? [] : node))
    return [
      ...(nodes.length === 0 ? [] : [{ [kind]: nodes }]),
      ...(nodes.length === moves.length ? [] : [{ omitted: 'joins that failed' }])
    ]
  }
}
