/** Hashes names to ids: the leading bits of SHA-256 (docs/internals/protocol.md §1). */
import { type Id, type IdSpace, idSpace, toId } from '../../../shared/ring/ids'
import { textHash } from '../../../shared/util/text'
import { MACHINE_DIGITS } from '../../chord/incarnation'
import { sha256 } from '../../util/bytes'

/** The size of the hash cache: far more than the number of requests in flight. */
const CACHE_SLOTS = 1024

/** The id of a text or of bytes: the first 20 bytes of the hash, or its leading bits in a smaller id space. */
export function hashId(space: IdSpace, text: string | Uint8Array): Id {
  const whole = sha256(text)
  // Join to get a flat string: a slice keeps the whole hash alive, and V8 compares slices several times slower.
  const digest = [whole.slice(0, 20), whole.slice(20, 40)].join('')
  return space.bits === 160 ? digest : toId(space, BigInt(`0x${digest}`) >> BigInt(160 - space.bits))
}

/** An id space as wide as the prefix that the incarnation ids of one machine share. */
const MACHINES = idSpace(4 * MACHINE_DIGITS)

/** The incarnation id prefix of a machine's virtual nodes in the lab started at `startedAt`; none without a machine. */
export function machineDigits(startedAt: number, machine: string | undefined): string | undefined {
  return machine === undefined ? undefined : hashId(MACHINES, `${startedAt} ${machine}`)
}

/**
 * Returns a hash function that caches recent results. When nodes share a process, a key is hashed by the node that
 * receives the request and again by its owner a moment later.
 */
export function hasherOf(space: IdSpace): (text: string) => Id {
  const known = Array.from({ length: CACHE_SLOTS }, () => ({ text: null as string | null, id: '' }))
  return (text) => {
    const slot = known[textHash(text) % CACHE_SLOTS]!
    if (slot.text !== text) slot.id = hashId(space, text)
    slot.text = text
    return slot.id
  }
}
