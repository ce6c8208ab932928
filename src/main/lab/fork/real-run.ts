/** The run that really followed a recorded moment, on the nodes' clock, which is the only clock of a fork. */
import type { ForkRun } from '../../../shared/api/fork'
import { isReset } from '../../../shared/model/episodes'
import { type Recorded, TRAFFIC_TYPES } from '../../../shared/model/events'
import { clockAfter, lagsAfter, type NodeClock, nodeMsBetween } from '../../../shared/model/node-clock'
import type { Batch } from '../../../shared/model/schemas/stream'
import { withoutSlowMotion } from '../../../shared/model/slow-motion'
import type { LabState } from '../../../shared/model/types'
import type { Recording } from '../../recorder/recording'
import { turn } from '../../util/pace'

/** How much lab time to read at once. */
const PAGE_MS = 10_000
/** How long before its effects a command may have been recorded. */
const COMMAND_MS = 1000

/** Slow motion is on or off from this time after the moment. */
export interface SlowSwitch {
  afterMs: number
  isSlow: boolean
}

export interface RealRun {
  run: ForkRun
  /** Its events, after those of the second before the moment. */
  events: Recorded[]
  switches: SlowSwitch[]
  /** The lab time at which it ends. */
  endedAtMs: number
}

/** The `forMs` on the nodes' clock after the lab time `atMs`, whose state is `state`. It ends early with its ring. */
export async function realRunOf(recording: Recording, state: LabState, atMs: number, forMs: number): Promise<RealRun> {
  const { batches: read, clock } = await readAfter(recording, state, atMs, forMs)
  const timeOf = (labMs: number): number => (labMs <= atMs ? labMs : atMs + nodeMsBetween(clock, atMs, labMs))
  const endMs = read.flatMap(({ events }) => events).find((one) => isReset(one) && one.atMs > atMs)?.atMs ?? Infinity
  const isWithin = (one: { atMs: number }): boolean => one.atMs < endMs && timeOf(one.atMs) <= atMs + forMs
  const eventsOf = ({ events }: Batch): Recorded[] =>
    events
      .filter((one) => !TRAFFIC_TYPES.has(one.type) && isWithin(one))
      .map((one) => ({ ...one, atMs: timeOf(one.atMs) }))
  const within = read.filter(isWithin)
  const batches = within.map((batch): Batch => {
    const { clock: _clock, flights: _flights, stabilizeAt: _times, ...changes } = batch
    const earlierCalls = batch.events.filter((one) => one.type === 'rpc' && one.atMs < atMs).length
    return {
      ...changes,
      atMs: Math.max(atMs, timeOf(batch.atMs)),
      nodes: batch.nodes.map((node) => ({ ...node, sinceMs: timeOf(node.sinceMs) })),
      events: eventsOf(batch),
      rpcs: batch.rpcs - earlierCalls
    }
  })
  const switches: SlowSwitch[] = []
  for (const { clock: view, atMs: labMs } of [state, ...within]) {
    const isSlow = view?.slow !== undefined
    if (view !== undefined && isSlow !== (switches.at(-1)?.isSlow ?? false))
      switches.push({ afterMs: Math.max(0, timeOf(view.slow?.sinceMs ?? labMs) - atMs), isSlow })
  }
  const { flights: _flights, stabilizeAt: _times, ...recorded } = state
  const plain = withoutSlowMotion(state.clock)
  return {
    run: { state: { ...recorded, ...lagsAfter(state, plain, atMs), clock: plain, atMs }, batches },
    events: [...recording.batches(state.atMs - COMMAND_MS, state.atMs, Infinity), ...read].flatMap(eventsOf),
    switches,
    endedAtMs: Math.max(atMs, within.at(-1)?.atMs ?? atMs)
  }
}

/** Reads batches until `forMs` have passed on the nodes' clock, or the recording ends. */
async function readAfter(
  recording: Recording,
  state: LabState,
  atMs: number,
  forMs: number
): Promise<{ batches: Batch[]; clock: NodeClock }> {
  const lastMs = recording.info.toMs
  const pages: Batch[][] = []
  let clock: NodeClock = state
  for (let readMs = state.atMs; readMs < lastMs && nodeMsBetween(clock, atMs, readMs) <= forMs; readMs += PAGE_MS) {
    const page = recording.batches(readMs, Math.min(readMs + PAGE_MS, lastMs), Infinity)
    pages.push(page)
    clock = clockAfter(clock, page)
    await turn()
  }
  return { batches: pages.flat(), clock }
}
