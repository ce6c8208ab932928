/** The run that really followed a recorded moment, on the nodes' clock, which is the only clock of a fork. */
import type { ForkRun } from '../../../shared/api/fork'
import { isReset } from '../../../shared/model/episodes'
import { type Recorded, TRAFFIC_TYPES } from '../../../shared/model/events'
import { lagsAfter } from '../../../shared/model/node-clock'
import type { Batch } from '../../../shared/model/schemas/stream'
import { withoutSlowMotion } from '../../../shared/model/slow-motion'
import type { LabState } from '../../../shared/model/types'
import type { Recording } from '../../recorder/recording'
import { turn } from '../../util/pace'
import { RunClock } from '../history/run-clock'

/** How much lab time to read at once. */
const PAGE_MS = 10_000
/** How long before its effects a command may have been recorded. */
const COMMAND_MS = 1000

/** Messages are slow, or no longer, from this time after the moment. */
export interface ForkSwitch {
  afterMs: number
  isSlow: boolean
}

export interface RealRun {
  run: ForkRun
  /** Its events, after those of the second before the moment. */
  events: Recorded[]
  switches: ForkSwitch[]
  /** The lab time at which it ends. */
  endedAtMs: number
  /** How long the recording and the ring go on after the moment, on the nodes' clock. At least `forMs` if they outlast it. */
  lastsMs: number
}

/** The `forMs` on the nodes' clock after the lab time `atMs`, whose state is `state`. It ends early with its ring. */
export async function realRunOf(recording: Recording, state: LabState, atMs: number, forMs: number): Promise<RealRun> {
  const { batches: read, clock } = await readAfter(recording, state, atMs, forMs)
  const timeOf = (labMs: number): number => (labMs <= atMs ? labMs : atMs + clock.elapsedMs(labMs))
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
  const switches = clock.switches
    .filter(isWithin)
    .map((one) => ({ afterMs: clock.elapsedMs(one.atMs), isSlow: one.isSlow }))
  const { flights: _flights, stabilizeAt: _times, ...recorded } = state
  const plain = withoutSlowMotion(state.clock)
  return {
    run: { state: { ...recorded, ...lagsAfter(state, plain, atMs), clock: plain, atMs }, batches },
    events: [...recording.batches(state.atMs - COMMAND_MS, state.atMs, Infinity), ...read].flatMap(eventsOf),
    switches,
    endedAtMs: Math.max(atMs, within.at(-1)?.atMs ?? atMs),
    lastsMs: Math.max(0, timeOf(Math.min(endMs, recording.info.toMs)) - atMs)
  }
}

/** Reads batches until `forMs` have passed on the nodes' clock, or the recording ends. */
async function readAfter(
  recording: Recording,
  state: LabState,
  atMs: number,
  forMs: number
): Promise<{ batches: Batch[]; clock: RunClock }> {
  const lastMs = recording.info.toMs
  const pages: Batch[][] = []
  const clock = new RunClock(state, atMs)
  for (let readMs = state.atMs; readMs < lastMs && clock.elapsedMs(readMs) <= forMs; readMs += PAGE_MS) {
    const page = recording.batches(readMs, Math.min(readMs + PAGE_MS, lastMs), Infinity)
    pages.push(page)
    for (const batch of page) clock.add(batch)
    await turn()
  }
  return { batches: pages.flat(), clock }
}
