/** Counts the hops of random lookups, for `measure`. */
import { type Id, type IdSpace, ownerOf } from '../../shared/ring/ids'
import { SeededRandom } from '../faults/seeded-random'
import { hashId } from '../rpc/wire/hash'
import type { ScenarioDriver } from './driver'

export const LOOKUPS = 200
const AT_ONCE = 20

/** Draws lookups by a seed: an origin among `live`, if it has any, and an id. */
export function lookupsBy(seed: string, space: IdSpace): (live: readonly Id[]) => [from: Id | undefined, id: Id] {
  const random = new SeededRandom(seed)
  return (live) => [live[Math.floor(random.next() * live.length)], hashId(space, String(random.next()))]
}

/** Looks up random ids from random nodes of `live`, which is sorted. Returns the hops of those that found the owner. */
export async function sampleHops(
  driver: Pick<ScenarioDriver, 'lookup' | 'space'>,
  live: readonly Id[],
  seed: number
): Promise<number[]> {
  const draw = lookupsBy(`${seed}/lookups`, driver.space())
  const lookUp = async (): Promise<number[]> => {
    const [from, id] = draw(live) as [Id, Id]
    const found = await driver.lookup(from, id).catch(() => null)
    return found !== null && found.owner === ownerOf(live, id) ? [found.hops] : []
  }
  const hops: number[] = []
  for (let i = 0; i < LOOKUPS; i += AT_ONCE)
    hops.push(...(await Promise.all(Array.from({ length: AT_ONCE }, lookUp))).flat())
  return hops
}

/** How many lookups took each number of hops, from 0 to the most. */
export const hopDistribution = (hops: readonly number[]): [hops: number, lookups: number][] =>
  Array.from({ length: Math.max(-1, ...hops) + 1 }, (_, n) => [n, hops.filter((one) => one === n).length])
