/** Computes the metrics that compare the real run with a fork's runs, each from a state and its batches. Pure. */
import type { ForkRun } from '../../../shared/api/fork'
import { foldBatch } from '../../../shared/model/lab-state'
import { isIdeal } from '../../../shared/model/settled'
import type { LabState } from '../../../shared/model/types'
import { plural, count } from '../../../shared/util/words'
import type { Batch } from '../../../shared/model/schemas/stream'
import { seconds } from '../../state/text/format'

export interface ForkFigures {
  /** Time from the fork until the ring became and stayed Ideal, ms. Null if it is not Ideal at the end. */
  idealAfterMs: number | null
  /** The most maintenance rounds that any node ran until then. Null if the ring is not Ideal. */
  rounds: number | null
  /** Set if `rounds` is a lower bound, because a busy stream dropped events. */
  roundsAtLeast: boolean
  rpcs: number
  keysMoved: number
  keysLost: number
  live: number
  summary: string
}

/** The state at a lab time, after applying the run's batches up to then. */
export function stateAt({ state, batches }: ForkRun, atMs: number): LabState {
  let at = state
  for (const batch of batches) {
    if (batch.atMs > atMs) break
    at = foldBatch(at, batch)
  }
  return at
}

/** The metrics of a run from its start to `toMs`. */
export function figuresOf({ state, batches }: ForkRun, toMs: number): ForkFigures {
  const shown = batches.filter((batch) => batch.atMs <= toMs)
  let at = state
  let brokenAtMs: number | null = isIdealRing(state) ? null : state.atMs
  let idealMs: number | null = isIdealRing(state) ? state.atMs : null
  for (const batch of shown) {
    at = foldBatch(at, batch)
    if (!isIdealRing(at)) {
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

const isIdealRing = ({ health }: LabState): boolean => health.live > 0 && isIdeal(health)

function roundsUntil(batches: readonly Batch[], toMs: number): number {
  const rounds = new Map<string, number>()
  for (const { events } of batches)
    for (const event of events)
      if (event.type === 'stabilized' && event.atMs <= toMs) rounds.set(event.node, (rounds.get(event.node) ?? 0) + 1)
  return Math.max(0, ...rounds.values())
}

/** Keys moved by completed hand-offs, counting each hand-off once. */
function moved(batches: readonly Batch[]): number {
  const done = new Map<string, number>()
  for (const { transfers } of batches)
    for (const { transfer, state, moved: keys } of transfers) if (state === 'done') done.set(transfer, keys)
  return [...done.values()].reduce((sum, keys) => sum + keys, 0)
}

/** The comparison table: one row per metric, one column per run. */
export function figureRows(runs: readonly (ForkFigures | null)[]): { name: string; values: string[] }[] {
  const row = (name: string, write: (figures: ForkFigures) => string): { name: string; values: string[] } => ({
    name,
    values: runs.map((run) => (run === null ? '–' : write(run)))
  })
  return [
    row('Ring', ({ summary }) => summary),
    row('Stays Ideal after', ({ idealAfterMs }) => (idealAfterMs === null ? 'not yet' : seconds(idealAfterMs))),
    row('Rounds to Ideal', ({ rounds, roundsAtLeast }) =>
      rounds === null ? 'not yet' : `${roundsAtLeast ? 'at least ' : ''}${plural(rounds, 'round')}`
    ),
    row('Calls', ({ rpcs }) => count(rpcs)),
    row('Keys moved', ({ keysMoved }) => count(keysMoved)),
    row('Keys lost', ({ keysLost }) => count(keysLost)),
    row('Live nodes', ({ live }) => count(live))
  ]
}
