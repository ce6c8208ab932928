/**
 * The XOR metric (Maymounkov and Mazières, "Kademlia", 2002). The longer the prefix that two ids share, the closer they
 * are, and the distance is symmetric.
 */
import type { Id } from '../../../../shared/ring/ids'
import type { Random } from '../../ports'

/** The value of the hex digit at `i`. */
function digit(id: Id, i: number): number {
  const code = id.charCodeAt(i)
  return code < 58 ? code - 48 : code - 87
}

/** The length in bits of the common prefix of two ids; their full length if they are equal. */
export function sharedBits(a: Id, b: Id): number {
  for (let i = 0; i < a.length; i++) {
    if (a[i] !== b[i]) return 4 * i + Math.clz32(digit(a, i) ^ digit(b, i)) - 28
  }
  return 4 * a.length
}

/** The distance between two ids. */
export function xor(a: Id, b: Id): Id {
  return Array.from(a, (_, i) => (digit(a, i) ^ digit(b, i)).toString(16)).join('')
}

/** A comparator that sorts ids by their distance to `target`, closest first. */
export function nearestTo(target: Id): (a: Id, b: Id) => number {
  return (a, b) => {
    for (let i = 0; i < a.length; i++) {
      if (a[i] !== b[i]) return (digit(a, i) ^ digit(target, i)) - (digit(b, i) ^ digit(target, i))
    }
    return 0
  }
}

/** A random id that shares a prefix of exactly `bits` bits with `id`. */
export function idSharing(id: Id, bits: number, random: Random): Id {
  const at = bits >> 2
  const flipped = 8 >> (bits & 3)
  const low = Math.floor(random.next() * flipped)
  const own = (digit(id, at) ^ flipped) & ~(flipped - 1)
  const rest = Array.from(id.slice(at + 1), () => Math.floor(random.next() * 16).toString(16))
  return `${id.slice(0, at)}${(own | low).toString(16)}${rest.join('')}`
}
