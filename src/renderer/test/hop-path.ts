import type { Hop } from '../../shared/model/types'

/** The path of a request with this many hops, and then the call to the owner. */
export const pathOfHops = (hops: number): Hop[] =>
  Array.from({ length: hops + 1 }, (_, i) => {
    const via = i < hops ? 'finger' : 'owner'
    return { from: `${i}`, to: `${i + 1}`, via, tookMs: 1, ok: true }
  })
