/** The one hook through which components read keys, so that none has to guess when they changed. */
import { useEffect, useMemo } from 'react'
import { useStore } from '../../ui/store'
import { useWindow } from '../window/lab'
import { KeyWatch, type KeyWatchOptions, type QueryResult } from './key-watch'

/**
 * The latest result of `read`, which runs again when the keys, the nodes, the displayed moment or the open file change.
 * After `query` changes, the result answers the previous query until the new one has been read. A null query reads
 * nothing and has no result. `query` must be JSON, and `read` must keep its identity.
 */
export function useKeyQuery<Q, R>(
  query: Q | null,
  read: (query: NoInfer<Q>) => Promise<R>,
  { debounceMs, intervalMs }: KeyWatchOptions = {}
): QueryResult<Q, R> | null {
  const file = useWindow((state) => state.snapshot)
  // A result must not outlast its file, even until the next read.
  const { watch } = useMemo(() => ({ file, watch: new KeyWatch<Q, R>() }), [file])
  const json = query === null ? null : JSON.stringify(query)
  useEffect(() => {
    if (json === null) return watch.latest.update(() => null)
    return watch.watch(JSON.parse(json) as Q, read, { debounceMs, intervalMs })
  }, [watch, json, read, debounceMs, intervalMs])
  return useStore(watch.latest, (latest) => (json === null ? null : latest))
}
