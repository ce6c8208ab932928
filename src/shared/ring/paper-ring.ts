/** The ring of the Chord paper's figures (Stoica et al., §4). */
import { idSpace, toId } from './ids'

const BITS = 6

export const PAPER_RING = {
  bits: BITS,
  variant: { fingersOnly: true, periodicOnly: true },
  ids: [1, 8, 14, 21, 32, 38, 42, 48, 51, 56].map((id) => toId(idSpace(BITS), BigInt(id))),
  /** Names that hash to the paper's K10, K24, K30, K38 and K54. */
  keys: ['onion', 'corn', 'leek', 'kale', 'willow']
} as const
