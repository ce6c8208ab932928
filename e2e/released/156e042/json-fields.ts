/** The JSON fields that this release added. Never edit this file. */
export type Added =
  | 'op.clock.request.slow.narration.beat.stopped'
  | 'op.clock.request.slow.narration.keys.whole'
