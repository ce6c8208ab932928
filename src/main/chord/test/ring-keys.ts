/** Test helpers for an in-memory ring: write keys, find missing ones, and find their owners. */
import { clockwiseFrom, inArc } from '../../../shared/ring/ids'
import type { MemoryRing } from './memory-ring'
import { ChordError } from '../errors'
import type { ChordNode } from '../node'

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)
export const text = (value: Uint8Array | undefined): string | undefined => value && new TextDecoder().decode(value)

export const inOrder = (ring: MemoryRing): ChordNode[] =>
  [...ring.nodes.keys()].sort().map((id) => ring.nodes.get(id) as ChordNode)

/** The node that owns a key by the ids of the live nodes. */
export function ownerOf(ring: MemoryRing, key: string): ChordNode {
  const id = ring.hash(key)
  const ids = [...ring.nodes.keys()].sort()
  return ring.nodes.get(ids.find((one) => one >= id) ?? (ids[0] as string)) as ChordNode
}

export const after = (ring: MemoryRing, node: ChordNode, steps = 1): ChordNode => {
  const nodes = inOrder(ring)
  return nodes[(nodes.indexOf(node) + steps + nodes.length) % nodes.length] as ChordNode
}

export async function fill(ring: MemoryRing, count: number): Promise<string[]> {
  const keys = Array.from({ length: count }, (_, i) => `key-${i}`)
  const from = inOrder(ring)
  for (const [i, key] of keys.entries()) {
    await ring.finish((from[i % from.length] as ChordNode).put(key, bytes(`value of ${key}`), 0))
  }
  return keys
}

export async function missing(ring: MemoryRing, keys: readonly string[]): Promise<string[]> {
  const reader = inOrder(ring)[0] as ChordNode
  const lost: string[] = []
  for (const key of keys) {
    const found = await ring.finish(reader.get(key).catch((cause: unknown) => ChordError.from(cause).message))
    if (typeof found === 'string' || text(found.record?.value) !== `value of ${key}`) lost.push(key)
  }
  return lost
}

/** Runs until `holds`. */
export async function until(ring: MemoryRing, holds: () => boolean, limitMs = 60_000): Promise<void> {
  if (!(await ring.clock.run(limitMs, holds))) throw new Error(`still not so after ${limitMs} ms`)
}

export const servesNothingTwice = (ring: MemoryRing, keys: readonly string[]): boolean =>
  keys.every((key) => {
    const id = ring.hash(key)
    return inOrder(ring).filter((node) => node.beliefs().servedFrom !== null && covers(node, id)).length <= 1
  })

export function covers(node: ChordNode, id: string): boolean {
  const { servedFrom } = node.beliefs()
  const order = clockwiseFrom(servedFrom as string)
  return id === node.self.id || (id !== servedFrom && order(id, node.self.id) < 0)
}

/** Keys whose ids lie in the range of a node, by its pointers. */
export function keysOf(ring: MemoryRing, node: ChordNode, count: number): string[] {
  const { predecessor } = node.beliefs()
  const keys: string[] = []
  for (let i = 0; keys.length < count; i++)
    if (inArc(predecessor, ring.hash(`k-${i}`), node.self.id)) keys.push(`k-${i}`)
  return keys
}
