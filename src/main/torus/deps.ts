/** What the facade works with. */
import type { Id } from '../../shared/ids'
import type { FingerSpan, NodeRef } from '../../shared/model'
import type { Handler, Store } from '../chord/ports'
import type { HandedOut } from './giving'
import type { Shelf } from './shelf'
import type { Strangers } from './strangers'
import type { Taking } from './taking'

export interface FacadeDeps {
  readonly self: NodeRef
  /** The node, as its own server asks it. */
  readonly handler: Handler
  readonly store: Pick<Store, 'range'>
  readonly strangers: Strangers
  readonly shelf: Shelf
  readonly handedOut: HandedOut
  readonly taking: Taking
  hash(text: string): Id
  /** Milliseconds since 1970. */
  wall(): number
  fingers(): readonly FingerSpan[]
  /** Live keys that the node owns, and those that it holds for others. */
  keyCount(): number
  copyCount(): number
  /** Where the node answers by HTTP; 0 for nowhere. */
  httpPort(): number
}

/** Calls of Torus's nodes have this deadline, ms. */
export const TORUS_TIMEOUT_MS = 5000
