/** The table that compares the real run with a fork's runs. Pure. */
import type { ForkResult, ForkRun } from '../../../shared/api/fork'
import { type Figures, figuresOf } from '../../../shared/model/figures'
import { foldBatch } from '../../../shared/model/lab-state'
import { DEAD_STATES, type LabState } from '../../../shared/model/types'
import { BATCH_INTERVAL_MS } from '../../../shared/ring/limits'
import { count, plural } from '../../../shared/util/words'
import { seconds } from '../../state/text/format'

interface ForkFigures extends Figures {
  /** The calls of the whole span. */
  allCalls: number
  live: number
  summary: string
}

/** The state at a time, after applying the run's batches up to then. */
export function stateAt({ state, batches }: ForkRun, atMs: number): LabState {
  let at = state
  for (const batch of batches) {
    if (batch.atMs > atMs) break
    at = foldBatch(at, batch)
  }
  return at
}

/** The column of a run, from its start to `toMs`. */
export function columnOf(run: ForkRun, toMs: number): ForkFigures {
  const { live, short: summary } = stateAt(run, toMs).health
  const allCalls = run.batches.reduce((sum, { atMs, rpcs }) => sum + (atMs <= toMs ? rpcs : 0), 0)
  return { ...figuresOf(run, toMs), allCalls, live, summary }
}

/** A warning if the unchanged run loses another number of keys than the real one; otherwise null. */
export function lossWarning({ real, same }: Pick<ForkResult, 'real' | 'same'>): string | null {
  const [was, is] = [figuresOf(real).keysLost, figuresOf(same).keysLost]
  if (was === null || is === null || was === is) return null
  return `The unchanged run loses ${plural(is, 'key')}, but the real one lost ${count(was)}. Compare your change only with the unchanged run.`
}

/** Whether the run restarts a node that has a data folder in the lab. The simulation has no disks. */
export function restartsWithoutDisk({ nodes }: LabState, { batches }: ForkRun): boolean {
  if (nodes.every(({ kept }) => kept === undefined)) return false
  return batches.some(({ events }) =>
    events.some((event) => event.type === 'node-state' && event.before !== null && DEAD_STATES.includes(event.before))
  )
}

/** Stands for a figure that is unknown, or not reached yet. */
const BLANK = '–'

interface FigureRow {
  name: string
  values: string[]
  /** Whether the last two runs, the unchanged and the changed one, differ. */
  differs: boolean
}

/** The comparison table: one row per metric, one column per run. */
export function figureRows(runs: readonly ForkFigures[]): FigureRow[] {
  const row = (name: string, write: (figures: ForkFigures) => string, isTied = false): FigureRow => {
    const values = runs.map(write)
    return { name, values, differs: !isTied && values.at(-2) !== values.at(-1) }
  }
  const counted = (name: string, figure: Exclude<keyof ForkFigures, 'summary'>): FigureRow =>
    row(name, ({ [figure]: value }) => (value === null ? BLANK : count(value)))
  const timed = (name: string, figure: 'pointersMs' | 'copiesMs'): FigureRow => {
    // The state is known once per batch, so equal times can be rounded apart.
    const gapMs = Math.abs((runs.at(-2)?.[figure] ?? NaN) - (runs.at(-1)?.[figure] ?? NaN))
    return row(name, ({ [figure]: ms }) => (ms === null ? BLANK : seconds(ms)), gapMs < 2 * BATCH_INTERVAL_MS)
  }
  return [
    row('Ring', ({ summary }) => summary),
    counted('Keys lost', 'keysLost'),
    counted('Keys moved', 'keysMoved'),
    timed('Pointers ideal after', 'pointersMs'),
    timed('Copies complete after', 'copiesMs'),
    counted('Calls until then', 'calls'),
    counted('Calls in all', 'allCalls'),
    counted('Live nodes', 'live')
  ]
}
