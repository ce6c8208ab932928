/** The JSON fields that this release added. Never edit this file. */
export type Added =
  | 'batch.events.expiresAtMs'
  | 'batch.events.isStillCut'
  | 'op.clock.request.slow.narration.isOverlapping'
  | 'op.clock.request.slow.narration.keys.fate'
  | 'op.clock.request.slow.narration.keys.holders'
  | 'op.keyHistory.response.copies.expiresAt'
