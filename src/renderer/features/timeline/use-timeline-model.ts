import { useEffect } from 'react'
import { pacer } from '../../state/window/user-activity'
import { sessionLab, windowStore } from '../../state/window/lab'
import { subscribeTraffic } from '../../state/queries/traffic'
import { createStore, useStore } from '../../ui/store'
import type { Recorded } from '../../../shared/model/events'
import { type TimelineModel, EMPTY_MODEL, extended, writesOnly } from './timeline-model'

interface ModelState {
  source: string
  model: TimelineModel
}

const NOTHING: ModelState = { source: '', model: EMPTY_MODEL }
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
  const traffic: Recorded[] = []
  // Record writes are traffic events, which the log omits, so collect them as they arrive.
  const stopTraffic = subscribeTraffic((batch) => {
    for (const event of batch.events) if (event.type === 'record-written') traffic.push(event)
  })
  const grow = () => {
    const received = traffic.splice(0)
    store.update((before) => grown(before, received))
  }
  grow()
  const stopTicks = pacer.subscribe(grow)
  return () => {
    stopTicks()
    stopTraffic()
  }
}

function grown(before: ModelState, received: readonly Recorded[]): ModelState {
  const state = windowStore.get()
  const { events, startedAt } = sessionLab(state)
  const source = `${state.snapshot === null ? 'live' : 'file'} ${startedAt}`
  const other = before.source !== source
  const again = other || (events[0]?.seq ?? Infinity) < before.model.firstSeq
  const base = other ? EMPTY_MODEL : again ? writesOnly(before.model) : before.model
  const fresh = [...received, ...events.slice(firstAfter(events, base.lastSeq))].sort((a, b) => a.seq - b.seq)
  const model = extended(base, fresh)
  return model === before.model && !again ? before : { source, model }
}

/** Index of the first event after `seq`; events are in order. */
function firstAfter(events: readonly Recorded[], seq: number): number {
  let index = events.length
  while (index > 0 && (events[index - 1]?.seq ?? 0) > seq) index--
  return index
}
