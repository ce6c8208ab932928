/** What is compared between the real run and the runs of a fork: worked out the same way from a state and its batches. Pure. */
import type { ForkRun } from '../../shared/api/fork'
import { foldBatch } from '../../shared/lab-state'
import type { LabState } from '../../shared/model'
import { plural, count } from '../../shared/util/words'
import type { Batch } from '../../shared/api/stream'
import { seconds } from '../text/format'

export interface ForkFigures {
  /** From the moment until the ring was Ideal for good, ms; null while it is not at the end. */
  idealAfterMs: number | null
  /** Rounds of maintenance that a node ran until then, the most of any; null while it is not Ideal. */
  rounds: number | null
  /** Rounds may have been dropped from a busy stream: there were at least so many. */
  roundsAtLeast: boolean
  rpcs: number
  keysMoved: number
  keysLost: number
  live: number
  summary: string
}

/** The state at a lab time: the run's batches until then, applied. */
export function stateAt({ state, batches }: ForkRun, atMs: number): LabState {
  let at = state
  for (const batch of batches) {
    if (batch.atMs > atMs) break
    at = foldBatch(at, batch)
  }
  return at
}

/** The figures of a run from its beginning until `toMs`. */
export function figuresOf({ state, batches }: ForkRun, toMs: number): ForkFigures {
  const shown = batches.filter((batch) => batch.atMs <= toMs)
  let at = state
  let brokenAtMs: number | null = isIdeal(state) ? null : state.atMs
  let idealMs: number | null = isIdeal(state) ? state.atMs : null
  for (const batch of shown) {
    at = foldBatch(at, batch)
    if (!isIdeal(at)) {
      brokenAtMs ??= batch.atMs
      idealMs = null
    } else idealMs ??= batch.atMs
  }
  const heal = idealMs
  return {
    idealAfterMs: heal === null ? null : brokenAtMs === null ? 0 : heal - state.atMs,
    rounds: heal === null ? null : brokenAtMs === null ? 0 : roundsUntil(shown, heal),
    roundsAtLeast: shown.some((batch) => batch.droppedPulses > 0),
    rpcs: shown.reduce((sum, batch) => sum + batch.rpcs, 0),
    keysMoved: moved(shown),
    keysLost: Math.max(0, at.health.lostKeys - state.health.lostKeys),
    live: at.health.live,
    summary: at.health.short
  }
}

const isIdeal = ({ health }: LabState): boolean =>
  health.broken.length === 0 && health.live > 0 && health.sinceMs === null

function roundsUntil(batches: readonly Batch[], toMs: number): number {
  const rounds = new Map<string, number>()
  for (const { events } of batches)
    for (const event of events)
      if (event.type === 'stabilized' && event.atMs <= toMs) rounds.set(event.node, (rounds.get(event.node) ?? 0) + 1)
  return Math.max(0, ...rounds.values())
}

/** Keys of the hand-offs that were done, each counted once. */
function moved(batches: readonly Batch[]): number {
  const done = new Map<string, number>()
  for (const { transfers } of batches)
    for (const { transfer, state, moved: keys } of transfers) if (state === 'done') done.set(transfer, keys)
  return [...done.values()].reduce((sum, keys) => sum + keys, 0)
}

/** The table of differences: a line for each figure, a column for each run. */
export function figureRows(runs: readonly (ForkFigures | null)[]): { name: string; values: string[] }[] {
  const row = (name: string, write: (figures: ForkFigures) => string): { name: string; values: string[] } => ({
    name,
    values: runs.map((run) => (run === null ? '–' : write(run)))
  })
  return [
    row('Ring', ({ summary: sentence }) => sentence),
    row('Ideal for good after', ({ idealAfterMs }) => (idealAfterMs === null ? 'not yet' : seconds(idealAfterMs))),
    row('Rounds to Ideal', ({ rounds, roundsAtLeast }) =>
      rounds === null ? 'not yet' : `${roundsAtLeast ? 'at least ' : ''}${plural(rounds, 'round')}`
    ),
    row('Calls', ({ rpcs }) => count(rpcs)),
    row('Keys moved', ({ keysMoved }) => count(keysMoved)),
    row('Keys lost', ({ keysLost }) => count(keysLost)),
    row('Live nodes', ({ live }) => count(live))
  ]
}
