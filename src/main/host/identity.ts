/** Ids from names: the first bits of SHA-256 (docs/protocol.md §1). */
import * as crypto from 'node:crypto'
import { type Id, type IdSpace, idSpace, toId } from '../../shared/ids'
import { Newest } from '../../shared/newest'
import { MACHINE_DIGITS } from '../chord/party'

/** Texts whose ids are remembered: as many as there may be requests under way. */
const REMEMBERED = 128

/** In one call where this Node has it, which takes a third of the time. */
const sha256: (text: string | Uint8Array) => string =
  'hash' in crypto
    ? (text) => (crypto as unknown as OneShot).hash('sha256', text, 'hex')
    : (text) => crypto.createHash('sha256').update(text).digest('hex')

interface OneShot {
  hash(algorithm: string, data: string | Uint8Array, encoding: 'hex'): string
}

/** The id of a text or of bytes: on 160 bits the first 20 bytes of the hash, on a smaller circle its leading bits. */
export function hashId(space: IdSpace, text: string | Uint8Array): Id {
  const whole = sha256(text)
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
  const known = new Newest<string, Id>(REMEMBERED)
  return (text) => {
    const before = known.get(text)
    if (before !== undefined) return before
    const id = hashId(space, text)
    known.set(text, id)
    return id
  }
}
