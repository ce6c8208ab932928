/**
 * Paces the joins of many nodes by how their thread is coping. Its event loop lag grows with the number of concurrent
 * joins. Near the RPC timeout, nodes suspect each other, and the repairs add more load than the ring can work off.
 */
import { sleep, type Timers } from '../../util/timers'
import { LagSampler } from '../metrics/lag-sampler'

const FIRST_WAVE = 8
/** The mean lag that waves are sized for, as a share of the RPC timeout. A call waits for several turns of the loop. */
const LAG_SHARE = 1 / 4
/** The smallest wave, as a share of the ring. Maintenance causes lag too, and a smaller wave would not reduce that. */
const MIN_SHARE = 1 / 16
/** How often unfinished joins are checked, and how long they may hold back the next wave while none ends. */
const POLL_MS = 250
const MAX_WAIT_MS = 60_000

export interface JoinWaves<T> {
  timers: Timers
  rpcTimeoutMs: number
  /** The limit on a wave, whatever the load. */
  maxSize: number
  /** The number of live nodes. */
  live(): number
  isCancelled(): boolean
  /** Resolves when the node serves, has failed, or has been waited for long enough. */
  join(node: T): Promise<void>
  /** Whether the node is still at work on its join. */
  isJoining: (node: T) => boolean
}

/** Joins the nodes in order, in waves. A wave takes half as many messages as a steady trickle of the same nodes. */
export async function joinInWaves<T>(nodes: readonly T[], waves: JoinWaves<T>): Promise<void> {
  const { timers } = waves
  const targetMs = waves.rpcTimeoutMs * LAG_SHARE
  const sampler = new LagSampler(timers)
  const meanLagMs = (): number => {
    const lagsMs = sampler.take()
    return lagsMs.reduce((sum, ms) => sum + ms) / lagsMs.length
  }
  const left = [...nodes]
  try {
    for (let size = FIRST_WAVE; left.length > 0 && !waves.isCancelled();) {
      const live = waves.live()
      // A wave at most doubles the ring: every joining node has its own gap, and its neighbours' lists change once.
      const wave = left.splice(0, Math.min(Math.max(size, Math.ceil(live * MIN_SHARE)), live + 1, waves.maxSize))
      await Promise.all(wave.map((node) => waves.join(node)))
      const waveLagMs = meanLagMs()
      // Without lag, a slow join is due to faults or slow motion, and neither waiting nor a smaller wave would help.
      if (waveLagMs > targetMs / 2) await untilJoined(wave, waves)
      size = Math.max(1, Math.min(2 * size, Math.round((wave.length * targetMs) / waveLagMs)))
    }
  } finally {
    sampler.close()
  }
}

async function untilJoined<T>(wave: readonly T[], { timers, isJoining }: JoinWaves<T>): Promise<void> {
  let joining = wave.filter(isJoining)
  for (let endMs = timers.now() + MAX_WAIT_MS; joining.length > 0 && timers.now() < endMs;) {
    await sleep(timers, POLL_MS)
    const { length } = joining
    joining = joining.filter(isJoining)
    if (joining.length < length) endMs = timers.now() + MAX_WAIT_MS
  }
}
