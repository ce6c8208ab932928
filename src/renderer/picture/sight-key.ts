/** The individual keys in view, as the picture draws them. */
import type { Id } from '../../shared/ring/ids'

/**
 * - `held`: its owner has it.
 * - `waiting`: it is being transferred and has not arrived.
 * - `arrived`: the receiver has it, and the sender may still have it too.
 * - `astray`: other nodes hold it but its owner does not, and no transfer is running.
 */
export type KeyState = 'held' | 'waiting' | 'arrived' | 'astray'

export interface SightKey {
  key: string
  id: Id
  turn: number
  state: KeyState
}

/** The keys in view. `keys` is null if there are too many to draw individually. */
export interface Sight {
  total: number
  keys: readonly SightKey[] | null
}
