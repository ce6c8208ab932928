/** The messages of clock synchronization. */
import type { Id } from '../../../../shared/ring/ids'

/** A node's clock reading, in ms since 1970. */
export interface Reading {
  /** When the request arrived and when the reply left, by the uncorrected clock. */
  receivedMs: number
  sentMs: number
  /** The corrected clock when the reply left. */
  shownMs: number
  /** The node whose clock this one follows, or is about to; empty for none. */
  follows: Id
}

export interface TimeMethods {
  time: { request: Record<string, never>; response: Reading }
}
