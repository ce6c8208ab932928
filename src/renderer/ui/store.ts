/** An observable store of one immutable value, usable inside and outside React. */
import { useRef, useSyncExternalStore } from 'react'

export interface ObservableStore<T> {
  get(): T
  /** Replaces the value with the result of `change`. Listeners are called only if that is a different object. */
  update(change: (value: T) => T): void
  subscribe(listener: () => void): () => void
}

export type IsEqual<T> = (a: T, b: T) => boolean

/** Creates a store that holds `initial`. */
export function createStore<T>(initial: T): ObservableStore<T> {
  let value = initial
  const listeners = new Set<() => void>()
  return {
    get: () => value,
    update(change) {
      const next = change(value)
      if (Object.is(next, value)) return
      value = next
      for (const listener of listeners) listener()
    },
    subscribe(listener) {
      listeners.add(listener)
      return () => void listeners.delete(listener)
    }
  }
}

/** Selects from a store. The component re-renders only when the result changes according to `isEqual`. */
export function useStore<T, S>(store: ObservableStore<T>, select: (value: T) => S, isEqual: IsEqual<S> = Object.is): S {
  const cached = useRef<{ value: S } | null>(null)
  const snapshot = () => {
    const next = select(store.get())
    if (cached.current !== null && isEqual(cached.current.value, next)) return cached.current.value
    cached.current = { value: next }
    return next
  }
  return useSyncExternalStore(store.subscribe, snapshot)
}

/** Equal when both have the same own fields with identical values; for selectors that build an object or an array. */
export function shallowEqual<T>(a: T, b: T): boolean {
  if (Object.is(a, b)) return true
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false
  const keysOfA = Object.keys(a) as (keyof T)[]
  if (keysOfA.length !== Object.keys(b).length) return false
  return keysOfA.every((key) => Object.is(a[key], b[key]))
}
