/** Computes the metrics that compare the real run with a fork's runs, each from a state and its batches. Pure. */
import type { ForkRun } from '../../../shared/api/fork'
import { foldBatch } from '../../../shared/model/lab-state'
import { isIdeal } from '../../../shared/model/settled'
import { DEAD_STATES, type LabState } from '../../../shared/model/types'
import { BATCH_INTERVAL_MS } from '../../../shared/ring/limits'
import { count } from '../../../shared/util/words'
import type { Batch } from '../../../shared/model/schemas/stream'
import { seconds } from '../../state/text/format'

export interface ForkFigures {
  /** Time from the fork until the ring became and stayed Ideal, ms. Null if it is not Ideal at the end. */
  idealAfterMs: number | null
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
  let idealMs: number | null = isIdealRing(state) ? state.atMs : null
  for (const batch of shown) {
    at = foldBatch(at, batch)
    idealMs = isIdealRing(at) ? (idealMs ?? batch.atMs) : null
  }
  return {
    idealAfterMs: idealMs === null ? null : idealMs - state.atMs,
    rpcs: shown.reduce((sum, batch) => sum + batch.rpcs, 0),
    keysMoved: moved(shown),
    keysLost: Math.max(0, at.health.lostKeys - state.health.lostKeys),
    live: at.health.live,
    summary: at.health.short
  }
}

const isIdealRing = ({ health }: LabState): boolean => health.live > 0 && isIdeal(health)

/** Keys moved by completed hand-offs, counting each hand-off once. */
function moved(batches: readonly Batch[]): number {
  const done = new Map<string, number>()
  for (const { transfers } of batches)
    for (const { transfer, state, moved: keys } of transfers) if (state === 'done') done.set(transfer, keys)
  return [...done.values()].reduce((sum, keys) => sum + keys, 0)
}

/** Whether the run restarts a node that has a data folder in the lab. The simulation has no disks. */
export function restartsWithoutDisk({ nodes }: LabState, { batches }: ForkRun): boolean {
  if (nodes.every(({ kept }) => kept === undefined)) return false
  return batches.some(({ events }) =>
    events.some((event) => event.type === 'node-state' && event.before !== null && DEAD_STATES.includes(event.before))
  )
}

interface FigureRow {
  name: string
  values: string[]
  /** Whether the last two runs, the unchanged and the changed one, differ. */
  differs: boolean
}

/** The comparison table: one row per metric, one column per run. */
export function figureRows(runs: readonly (ForkFigures | null)[]): FigureRow[] {
  const row = (name: string, write: (figures: ForkFigures) => string, isTied = false): FigureRow => {
    const values = runs.map((run) => (run === null ? '–' : write(run)))
    return { name, values, differs: !isTied && values.at(-2) !== values.at(-1) }
  }
  // The state is known once per batch, so equal times can be rounded apart.
  const gapMs = Math.abs((runs.at(-2)?.idealAfterMs ?? NaN) - (runs.at(-1)?.idealAfterMs ?? NaN))
  return [
    row('Ring', ({ summary }) => summary),
    row(
      'Stays Ideal after',
      ({ idealAfterMs }) => (idealAfterMs === null ? 'not yet' : seconds(idealAfterMs)),
      gapMs < 2 * BATCH_INTERVAL_MS
    ),
    row('Calls', ({ rpcs }) => count(rpcs)),
    row('Keys moved', ({ keysMoved }) => count(keysMoved)),
    row('Keys lost', ({ keysLost }) => count(keysLost)),
    row('Live nodes', ({ live }) => count(live))
  ]
}
