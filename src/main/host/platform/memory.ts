/** Platforms without sockets, disks or processes: in real time for a browser tab, and on virtual time. */
import { MAX_NODES } from '../../../shared/ring/limits'
import type { Random } from '../../chord/ports'
import { SeededRandom } from '../../faults/seeded-random'
import { PipeNetwork } from '../../rpc/link/pipe-network'
import { REAL_TIME, type Timers } from '../../util/timers'
import { IS_STRICT } from './containment'
import { StoreBudget } from '../keys/store-budget'
import type { Platform } from './platform'

/** Bounds of a message's one-way delay on virtual time, as between processes on one computer. */
const LEAST_MS = 0.1
const MOST_MS = 0.4
/** The least step between two readings of the real clock. */
const STEP_MS = 0.001

/** A platform in real time. */
export function memoryPlatform(maxNodes = MAX_NODES): Platform {
  let lastMs = 0
  // Moments of a recording are named by their time, and a browser's clock advances in steps of up to 1 ms.
  const timers = { ...REAL_TIME, now: () => (lastMs = Math.max(REAL_TIME.now(), lastMs + STEP_MS)) }
  return { ...platformOf(timers, { next: Math.random }, new PipeNetwork(timers)), maxNodes, isStrict: IS_STRICT }
}

/** A platform on the virtual `timers`. Everything that happens on it follows from the seed. */
export function virtualPlatform(timers: Timers, seed: number | string): Platform {
  const delays = new SeededRandom(`${seed}/network`)
  const network = new PipeNetwork(timers, () => LEAST_MS + delays.next() * (MOST_MS - LEAST_MS))
  return platformOf(timers, new SeededRandom(`${seed}/platform`), network)
}

function platformOf(timers: Timers, random: Random, network: PipeNetwork): Platform {
  return {
    timers,
    random,
    network,
    budget: new StoreBudget(),
    maxNodes: MAX_NODES,
    isStrict: true,
    labTime:
      ({ startedTick = 0 }) =>
      () =>
        timers.now() - startedTick
  }
}
