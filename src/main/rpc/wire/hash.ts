/** Ids from names: the first bits of SHA-256 (docs/protocol.md §1). */
import * as crypto from 'node:crypto'
import { type Id, type IdSpace, idSpace, toId } from '../../../shared/ids'
import { textHash } from '../../../shared/util/text'
import { MACHINE_DIGITS } from '../../chord/incarnation'

/** Places for texts whose ids are remembered: far more than there are requests under way. */
const PLACES = 1024

/** One call, where this Node has it; that takes a third of the time. */
const { hash } = crypto as { hash?: (algorithm: string, data: string | Uint8Array, encoding: 'hex') => string }

/** The id of a text or of bytes: on 160 bits the first 20 bytes of the hash, on a smaller circle its leading bits. */
export function hashId(space: IdSpace, text: string | Uint8Array): Id {
  const whole = hash?.('sha256', text, 'hex') ?? crypto.createHash('sha256').update(text).digest('hex')
  // Joined, for a mere slice keeps the whole hash alive, and V8 compares slices several times as slowly.
  const digest = [whole.slice(0, 20), whole.slice(20, 40)].join('')
  return space.bits === 160 ? digest : toId(space, BigInt(`0x${digest}`) >> BigInt(160 - space.bits))
}

/** The circle whose ids are as long as what the lives of one machine have in common. */
const MACHINES = idSpace(4 * MACHINE_DIGITS)

/** What the lives of all places of a machine begin with, in the lab that started then; nothing where a node is alone there. */
export function machineDigits(startedAt: number, machine: string | undefined): string | undefined {
  return machine === undefined ? undefined : hashId(MACHINES, `${startedAt} ${machine}`)
}

/**
 * Hashes texts to ids of one circle, and remembers the last ones: where nodes share a process, a key is hashed by the node
 * that is asked for it and a moment later by its owner.
 */
export function hasherOf(space: IdSpace): (text: string) => Id {
  const known = Array.from({ length: PLACES }, () => ({ text: null as string | null, id: '' }))
  return (text) => {
    const place = known[textHash(text) % PLACES]!
    if (place.text !== text) place.id = hashId(space, text)
    place.text = text
    return place.id
  }
}
