/** How far apart the lab places new nodes, so that the picture shows each of them. Distances are shares of a turn. */
import { type Id, type IdSpace, turnOf } from './ids'

/** Two nodes' dots touch on the smallest ring that the window draws at about this share of a turn. */
const DOT_TURNS = 1 / 40
/** On a fuller ring, this share of the mean gap has to do. It leaves a fifth of the ring free for the next node. */
const CROWDED = 0.4
/** A node may come this many times closer to take over the followed key. The picture then offsets the two dots. */
const CLOSER_FOR_KEY = 8

/** In a larger ring the positions stay random, which its figures on load balance rely on. */
export const MAX_SPACED = 32
/** A third of the gaps between random ids are too narrow. In a spaced ring, only a few later nodes make such gaps. */
const CROWDED_SHARE = 1 / 8

/** The usual least distance between two nodes of a ring of this size. */
export const minGap = (nodes: number): number => Math.min(DOT_TURNS, CROWDED / nodes)

/** Whether the nodes of a small ring are as far apart as the lab places them. `nodes` are in ring order. */
export function isSpacedOut(space: IdSpace, nodes: readonly Id[]): boolean {
  if (nodes.length < 2 || nodes.length > MAX_SPACED) return false
  const gaps = nodes.map((id, i) => (turnOf(space, id) - turnOf(space, nodes.at(i - 1) as Id) + 1) % 1)
  return gaps.filter((gap) => gap < minGap(nodes.length)).length <= nodes.length * CROWDED_SHARE
}

/** Whether one more node fits between a key and the next of `nodes`. */
export function hasSpaceAfter(space: IdSpace, key: Id, nodes: readonly Id[]): boolean {
  const least = minGap(nodes.length + 1) / CLOSER_FOR_KEY
  return nodes.every((node) => (turnOf(space, node) - turnOf(space, key) + 1) % 1 >= least)
}
