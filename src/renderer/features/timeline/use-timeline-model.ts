import { useEffect } from 'react'
import { pacer } from '../../state/window/user-activity'
import { sessionLab, windowStore } from '../../state/window/lab'
import { createStore, useStore } from '../../ui/store'
import type { Recorded } from '../../../shared/model/events'
import type { WriteSample } from '../../../shared/recording/types'
import { type TimelineModel, EMPTY_MODEL, extended, withWrites } from './timeline-model'

interface ModelState {
  source: string
  /** The writes that the model includes. */
  writes: readonly WriteSample[]
  model: TimelineModel
}

const NOTHING: ModelState = { source: '', writes: [], model: EMPTY_MODEL }
const store = createStore<ModelState>(NOTHING)

/** The number of subscribed components. The model is updated only while there is one. */
let readers = 0
let stop: (() => void) | null = null

/**
 * The displayed lab's model, shared by all components. It is rebuilt when the lab changes or older events arrive.
 * It updates on the pacer's ticks, because events can arrive far more often.
 */
export function useTimelineModel(): TimelineModel {
  useEffect(() => {
    if (readers++ === 0) stop = listen()
    return () => {
      if (--readers === 0) stop?.()
    }
  }, [])
  return useStore(store, (state) => state.model)
}

function listen(): () => void {
  const grow = (): void => store.update(grown)
  grow()
  return pacer.subscribe(grow)
}

function grown(before: ModelState): ModelState {
  const state = windowStore.get()
  const { marks, timelineReads, writes, startedAt } = sessionLab(state)
  const source = `${state.snapshot?.fileName ?? ''} ${startedAt} ${timelineReads}`
  const again = before.source !== source
  const base = again ? EMPTY_MODEL : before.model
  const folded = extended(base, marks.slice(firstAfter(marks, base.lastSeq)))
  const model = again || writes !== before.writes ? withWrites(folded, writes) : folded
  return model === before.model ? before : { source, writes, model }
}

/** Index of the first event after `seq`; events are in order. */
function firstAfter(events: readonly Recorded[], seq: number): number {
  let index = events.length
  while (index > 0 && (events[index - 1]?.seq ?? 0) > seq) index--
  return index
}
