import { useEffect } from 'react'
import { pacer } from '../../state/user-activity'
import { sessionLab, windowStore } from '../../state/lab'
import { subscribeTraffic } from '../../state/traffic'
import { createStore, useStore } from '../../ui/store'
import type { Recorded } from '../../../shared/events'
import { type Chronicle, EMPTY_CHRONICLE, extended, writesOnly } from './chronicle'

interface ChronicleState {
  source: string
  chronicle: Chronicle
}

const NOTHING: ChronicleState = { source: '', chronicle: EMPTY_CHRONICLE }
const store = createStore<ChronicleState>(NOTHING)

/** The number of subscribed components. The chronicle is updated only while there is one. */
let readers = 0
let stop: (() => void) | null = null

/**
 * The displayed lab's chronicle, shared by all components. It is rebuilt when the lab changes or older events arrive.
 * It updates on the pacer's ticks, because events can arrive far more often.
 */
export function useChronicle(): Chronicle {
  useEffect(() => {
    if (readers++ === 0) stop = listen()
    return () => {
      if (--readers === 0) stop?.()
    }
  }, [])
  return useStore(store, (state) => state.chronicle)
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

function grown(before: ChronicleState, received: readonly Recorded[]): ChronicleState {
  const state = windowStore.get()
  const { events, startedAt } = sessionLab(state)
  const source = `${state.snapshot === null ? 'live' : 'file'} ${startedAt}`
  const other = before.source !== source
  const again = other || (events[0]?.seq ?? Infinity) < before.chronicle.firstSeq
  const base = other ? EMPTY_CHRONICLE : again ? writesOnly(before.chronicle) : before.chronicle
  const fresh = [...received, ...events.slice(firstAfter(events, base.lastSeq))].sort((a, b) => a.seq - b.seq)
  const chronicle = extended(base, fresh)
  return chronicle === before.chronicle && !again ? before : { source, chronicle }
}

/** Index of the first event after `seq`; events are in order. */
function firstAfter(events: readonly Recorded[], seq: number): number {
  let index = events.length
  while (index > 0 && (events[index - 1]?.seq ?? 0) > seq) index--
  return index
}
