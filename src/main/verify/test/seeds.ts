/**
 * Extra seeds that the tests run in the simulator. Each one failed once, but any change to the messages changes what a seed
 * does, so they are now just random runs. A fixed bug needs a directed test.
 */
import type { RunOptions } from '../simulation/simulation'

/** Seeds by the options that they run with. Blackouts are off unless a row turns them on. */
export const EXTRA_SEEDS: readonly (RunOptions & { readonly seeds: readonly number[] })[] = [
  {
    events: 3000,
    seeds: [
      3, 4, 8, 9, 17, 18, 20, 30, 36, 45, 48, 68, 75, 76, 77, 84, 96, 104, 115, 116, 119, 120, 121, 123, 125, 129, 131,
      139, 141, 150, 162, 170, 171, 172, 173, 177, 182, 185, 197, 201, 206, 209, 217, 221, 225, 229, 233, 252, 270, 282,
      288, 306, 313, 346, 354, 374, 379, 380, 422, 489, 494, 548, 566, 588, 591, 637, 719, 765, 879, 906, 915, 995
    ]
  },
  {
    events: 5000,
    seeds: [
      221, 484, 1260, 1361, 1626, 1668, 1680, 1763, 1885, 1906, 2006, 2007, 2061, 2314, 2655, 2726, 3016, 3265, 3313,
      3572, 4188, 4253, 4286, 4411, 4920, 5107, 5320, 5373, 6701, 6776, 10702, 21137, 27576, 30095, 41539, 42820, 43250,
      44236, 50626, 321301, 400531, 64001022
    ]
  },
  { events: 2000, clients: 'busy', seeds: [182] },
  { events: 5000, blackouts: true, seeds: [522535, 523492] },
  { events: 2000, replicas: 2, seeds: [2244] },
  { events: 5000, replicas: 2, seeds: [2416, 3787, 4430, 401448, 10000245, 30000706, 30000969, 41002297, 60000728] },
  { events: 2000, replicas: 2, rpcTimeoutMs: 300, seeds: [3022] },
  { events: 5000, replicas: 2, blackouts: true, seeds: [502524] },
  { events: 5000, replicas: 2, clients: 'busy', seeds: [647178] },
  { events: 5000, replicas: 2, virtualNodes: 4, blackouts: true, seeds: [625366] },
  { events: 2000, replicas: 3, seeds: [1022] },
  { events: 3000, replicas: 3, seeds: [310, 5214, 800104] },
  { events: 5000, replicas: 3, seeds: [8657, 11701, 12556, 14024, 19839, 500702, 42002414] },
  { events: 3000, replicas: 3, rpcTimeoutMs: 300, seeds: [3060] },
  { events: 3000, replicas: 3, virtualNodes: 3, seeds: [2293] },
  { events: 5000, replicas: 3, clients: 'busy', seeds: [411673, 641851, 10000131, 10000853] },
  { events: 5000, replicas: 3, virtualNodes: 4, clients: 'busy', seeds: [515792] },
  { events: 5000, replicas: 5, clients: 'drawn', blackouts: true, seeds: [19100051] },
  { events: 2000, replicas: 5, seeds: [2060, 2238] },
  { events: 3000, replicas: 5, seeds: [101, 6353, 800043] },
  { events: 5000, replicas: 5, seeds: [314751, 10000619, 62000942] },
  { events: 5000, replicas: 5, clients: 'busy', seeds: [10000553] }
]
