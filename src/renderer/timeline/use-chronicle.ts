import { useEffect } from 'react'
import { pacer } from '../state/user-activity'
import { sessionLab, windowStore } from '../state/lab'
import { subscribeTraffic } from '../state/traffic'
import { createStore, useStore } from '../state/store'
import type { Recorded } from '../../shared/events'
import { type Chronicle, EMPTY_CHRONICLE, extended, writesOnly } from './chronicle'

interface Told {
  source: string
  chronicle: Chronicle
}

const NOTHING: Told = { source: '', chronicle: EMPTY_CHRONICLE }
const told = createStore<Told>(NOTHING)

/** How many components read it; it grows while somebody does. */
let readers = 0
let stop: (() => void) | null = null

/**
 * The chronicle of the lab that is shown, one for all who read it. It starts again with another lab, or when older events
 * come in. It grows on the window's ticks: events may come many times as often.
 */
export function useChronicle(): Chronicle {
  useEffect(() => {
    if (readers++ === 0) stop = listen()
    return () => {
      if (--readers === 0) stop?.()
    }
  }, [])
  return useStore(told, (state) => state.chronicle)
}

function listen(): () => void {
  const traffic: Recorded[] = []
  // Written records are traffic, which the log does not keep: they are heard on the way.
  const deafen = subscribeTraffic((pulses) => {
    for (const event of pulses.events) if (event.type === 'record-written') traffic.push(event)
  })
  const grow = () => {
    const heard = traffic.splice(0)
    told.update((before) => grown(before, heard))
  }
  grow()
  const leave = pacer.subscribe(grow)
  return () => {
    leave()
    deafen()
  }
}

function grown(before: Told, heard: readonly Recorded[]): Told {
  const state = windowStore.get()
  const { events, startedAt } = sessionLab(state)
  const source = `${state.snapshot === null ? 'live' : 'file'} ${startedAt}`
  const other = before.source !== source
  const again = other || (events[0]?.seq ?? Infinity) < before.chronicle.firstSeq
  const base = other ? EMPTY_CHRONICLE : again ? writesOnly(before.chronicle) : before.chronicle
  const fresh = [...heard, ...events.slice(firstAfter(events, base.lastSeq))].sort((a, b) => a.seq - b.seq)
  const chronicle = extended(base, fresh)
  return chronicle === before.chronicle && !again ? before : { source, chronicle }
}

/** Index of the first event after `seq`; events are in order. */
function firstAfter(events: readonly Recorded[], seq: number): number {
  let index = events.length
  while (index > 0 && (events[index - 1]?.seq ?? 0) > seq) index--
  return index
}
