/** Delivers new events to animations. It bypasses React, so that an animation never waits for a render. */
import type { Recorded } from '../../../shared/model/events'

export interface Traffic {
  /** All events of one batch, traffic included, in order. */
  events: readonly Recorded[]
  /** Traffic events that were counted but not sent. */
  dropped: number
  /** Lab time of the batch. */
  atMs: number
  /** The window is resting: these are a quiet ring's events since the last tick, delivered together. */
  resting: boolean
}

type TrafficListener = (traffic: Traffic) => void
const listeners = new Set<TrafficListener>()

/** Calls `listener` with each live batch until the returned function is called. Silent while a file is open. */
export function subscribeTraffic(listener: TrafficListener): () => void {
  listeners.add(listener)
  return () => void listeners.delete(listener)
}

/** Notifies the listeners. */
export function publishTraffic(traffic: Traffic): void {
  for (const listener of listeners) listener(traffic)
}
