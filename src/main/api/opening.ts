/** Tracks the labs that are still looking for a saved ring, during which they are locked. */
import type { LabApi } from './lab-api'

const opening = new WeakMap<LabApi, Promise<void>>()

/** Marks the lab as opening until the returned function is called. */
export function beginOpening(lab: LabApi): () => void {
  const { promise, resolve } = Promise.withResolvers<void>()
  opening.set(lab, promise)
  return () => {
    opening.delete(lab)
    resolve()
  }
}

/** Resolves when the lab has opened its saved ring or begun to start a new one; null after that. */
export function openingRing(lab: LabApi): Promise<void> | null {
  return opening.get(lab) ?? null
}
