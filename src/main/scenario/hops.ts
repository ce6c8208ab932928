/** Counts the hops of random lookups, for `measure`. */
import { type Id, ownerOf } from '../../shared/ring/ids'
import { SeededRandom } from '../faults/seeded-random'
import { hashId } from '../rpc/wire/hash'
import type { ScenarioDriver } from './driver'

export const LOOKUPS = 200
const AT_ONCE = 20

/** Looks up random ids from random nodes of `live`, which is sorted. Returns the hops of those that found the owner. */
export async function sampleHops(
  driver: Pick<ScenarioDriver, 'lookup' | 'space'>,
  live: readonly Id[],
  seed: number
): Promise<number[]> {
  const random = new SeededRandom(`${seed}/lookups`)
  const lookUp = async (): Promise<number[]> => {
    const from = live[Math.floor(random.next() * live.length)] as Id
    const id = hashId(driver.space(), String(random.next()))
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
