/** Opens the recording of a failed level at its first wrong step. */
import type { Recorded } from '../../../shared/model/events'
import { inRingOrder } from '../../../shared/model/lab-state'
import type { NodeView } from '../../../shared/model/types'
import { replayed } from '../../../shared/walkthrough/replay'
import { openSnapshotText } from '../../actions/file'
import { failureMessage } from '../../actions/lab'
import { select, toast } from '../../actions/window'
import { windowStore } from '../../state/window/lab'
import { goTo, returnToPresent, whenShown } from '../../actions/rewind'
import { sendRequest } from '../../state/queries/session'
import type { OpenSnapshot } from '../../state/window/window-state'
import { showWalkthrough } from '../../actions/player'
import { failureSteps, stepsOf, WRONG_STEP } from './failure-steps'

/** The batch that holds a step's events is stamped at most this much later. */
const BATCH_MS = 250
/** A step's events are stamped just after the step, since each reading of virtual time advances it. */
const STAMP_MS = 0.1

/** Opens the recording of a level's latest run. `watchFailedRuns` then shows the failure. */
export async function openFailedRun(level: number): Promise<void> {
  const answer = await sendRequest('level.recording', { level })
  if (answer.ok) await openSnapshotText(answer.value.name, answer.value.text)
  else toast('bad', failureMessage(answer.error))
}

/** Shows the failure of each failed run that is opened, from a file too, until the returned function is called. */
export function watchFailedRuns(): () => void {
  let last: OpenSnapshot['snapshot'] | undefined
  const check = (): void => {
    const document = windowStore.get().snapshot?.snapshot
    if (document === last) return
    last = document
    // Opening a file closes the player, so wait until every listener has seen the file.
    queueMicrotask(() => void showFirstWrongStep())
  }
  check()
  return windowStore.subscribe(check)
}

/** Rewinds the open file to its first wrong step, and explains that step in the player. */
export async function showFirstWrongStep(): Promise<void> {
  const file = windowStore.get().snapshot
  const result = file?.snapshot.level
  if (file === null || result?.failure == null) return
  const { failure } = result
  const { nodesAt, shownMs } = await readAround(
    file,
    stepsOf(failure).map(({ atMs }) => atMs)
  )
  const isOpen = (): boolean => windowStore.get().snapshot?.snapshot === file.snapshot
  if (!isOpen()) return
  if (shownMs === null) returnToPresent()
  else goTo(shownMs)
  await whenShown()
  if (!isOpen()) return
  select(null)
  const { atMs: tookMs, settings } = file.lab
  const steps = failureSteps(failure, nodesAt, tookMs)
  const title = `Level ${result.level}: ${result.name}`
  showWalkthrough(
    {
      title,
      steps,
      fromMs: 0,
      tookMs,
      calls: 0,
      bits: settings.bits,
      density: [],
      isComplete: true,
      notes: [],
      parts: []
    },
    { level: result, stepId: WRONG_STEP, isPlaying: false, isUnfolded: true }
  )
}

interface Excerpt {
  /** The nodes just after a step at this lab time. */
  nodesAt: (atMs: number) => readonly NodeView[]
  /** The first moment of the recording that includes the last step; null for its end. */
  shownMs: number | null
}

/** Reads the part of the recording that holds steps at these times. Without it, the file's last moment stands in. */
async function readAround({ record, lab }: OpenSnapshot, times: readonly number[]): Promise<Excerpt> {
  const atEnd: Excerpt = { nodesAt: () => lab.nodes, shownMs: null }
  const [firstMs, lastMs] = [times[0], times.at(-1)]
  if (record === null || firstMs === undefined || lastMs === undefined) return atEnd
  const { of, fromMs, toMs } = record
  const moment = await sendRequest('record.moment', { of, atMs: Math.min(toMs, Math.max(fromMs, firstMs)), events: 0 })
  if (!moment.ok) return atEnd
  const { state } = moment.value
  const read = await sendRequest('record.batches', {
    of,
    afterMs: state.atMs,
    toMs: Math.max(state.atMs, lastMs + BATCH_MS)
  })
  const batches = read.ok ? read.value.batches : []
  const events = batches.flatMap((batch): readonly Recorded[] => batch.events)
  const start = new Map(state.nodes.map((node) => [node.id, node]))
  return {
    nodesAt: (atMs) =>
      atMs >= lab.atMs
        ? lab.nodes
        : inRingOrder(
            replayed(
              start,
              events.filter((event) => event.atMs <= atMs + STAMP_MS)
            ).values()
          ),
    shownMs: batches.find(({ atMs }) => atMs > lastMs)?.atMs ?? lastMs
  }
}
