/** Draws the ids of a simulated ring. */
import { type Id, SPACE_160, toId } from '../../../shared/ring/ids'
import type { SimRandom } from '../../sim/random'

/** Spread out, next to each other, around zero, or in clusters. */
export function placeIds(count: number, random: SimRandom): Id[] {
  const style = random.pick(['spread', 'spread', 'neighbours', 'clusters', 'around zero'] as const)
  const ids = new Set<Id>()
  const base = anyId(random)
  const centers = Array.from({ length: 3 }, () => anyId(random))
  while (ids.size < count) {
    const near = BigInt(random.int(count * 2))
    if (style === 'spread') ids.add(toId(SPACE_160, anyId(random)))
    else if (style === 'neighbours') ids.add(toId(SPACE_160, base + near))
    else if (style === 'clusters') ids.add(toId(SPACE_160, random.pick(centers) + near))
    else ids.add(toId(SPACE_160, near - BigInt(count)))
  }
  // Shuffle, so that a grown ring does not join in id order.
  return [...ids]
    .map((id) => ({ id, at: random.next() }))
    .sort((a, b) => a.at - b.at)
    .map(({ id }) => id)
}

/** A random position on the circle. */
export function anyId(random: SimRandom): bigint {
  let value = 0n
  for (let i = 0; i < 5; i++) value = (value << 32n) | BigInt(Math.floor(random.next() * 2 ** 32))
  return value
}
