/** Keeps the result of one query on the keys current, for the displayed ring and moment. */
import isEqual from 'fast-deep-equal'
import { createStore } from '../../ui/store'
import { isPast, windowStore } from '../window/lab'
import { IS_VIEWER } from '../window/viewer'
import type { WindowState } from '../window/window-state'

export interface KeyWatchOptions {
  /** The wait before the first read of a query, for queries that change in quick succession. */
  debounceMs?: number
  /** The shortest time between two reads of the same query. */
  intervalMs?: number
}

/** A result, and the query that it answers. */
export interface QueryResult<Q, R> {
  query: Q
  result: R
}

/** One lab answers hundreds of viewers. */
const INTERVAL_MS = IS_VIEWER ? 2000 : 500
/** A slow query waits this many times its duration, so that a large or busy ring spends little time on it. */
const BACKOFF_FACTOR = 4
const MAX_BACKOFF_MS = 5000

/** Changes whenever the displayed keys, their holders or their owners may have. */
function versionOf({ live, rewound, snapshot, connection }: WindowState): string {
  if (rewound !== null) return `at ${rewound.atMs}`
  // A read fails while the connection is down, so it is repeated afterwards.
  return snapshot !== null ? 'file' : `${live.startedAt} ${live.keyRevision} ${connection.state}`
}

/** Whether the window shows the last known state of a live ring, whose lab it cannot reach. */
export const isOffline = (state: WindowState): boolean =>
  !isPast(state) && state.live.loaded && state.connection.state !== 'open'

/** Reads one query at a time. A result stays until the next one replaces it. */
export class KeyWatch<Q, R> {
  readonly latest = createStore<QueryResult<Q, R> | null>(null)

  /** Reads `query` now and after each change, until the returned function is called. */
  watch(
    query: Q,
    read: (query: Q) => Promise<R>,
    { debounceMs = 0, intervalMs = INTERVAL_MS }: KeyWatchOptions = {}
  ): () => void {
    let readVersion: string | null = null
    let notBeforeMs = performance.now() + debounceMs
    let timer: ReturnType<typeof setTimeout> | undefined
    let isBusy = false
    let isStopped = false
    let hasLiveResult = false

    const run = async (): Promise<void> => {
      const startMs = performance.now()
      readVersion = versionOf(windowStore.get())
      const isLive = !isPast(windowStore.get())
      const next = { query, result: await read(query) }
      if (isStopped) return
      // A read fails without the lab, and its failure must not replace the last known result.
      if (!hasLiveResult || !isOffline(windowStore.get())) {
        this.latest.update((before) => (isEqual(before, next) ? before : next))
        hasLiveResult = isLive
      } else readVersion = versionOf(windowStore.get())
      const backoffMs = Math.min(MAX_BACKOFF_MS, BACKOFF_FACTOR * (performance.now() - startMs))
      notBeforeMs = startMs + Math.max(intervalMs, backoffMs)
      isBusy = false
      check()
    }
    const check = (): void => {
      if (isBusy || versionOf(windowStore.get()) === readVersion) return
      isBusy = true
      timer = setTimeout(() => void run(), notBeforeMs - performance.now())
    }

    const unsubscribe = windowStore.subscribe(check)
    check()
    return () => {
      isStopped = true
      clearTimeout(timer)
      unsubscribe()
    }
  }
}
