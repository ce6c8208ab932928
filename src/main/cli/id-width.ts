/** Finds the width of a node's ids. Ids travel as whole bytes, so a reply alone leaves eight widths possible. */
import { idSpace, toId } from '../../shared/ring/ids'
import { MAX_BITS, MIN_BITS } from '../../shared/ring/limits'
import { ChordError } from '../chord/errors'
import { RingClient } from '../rpc/client/client'
import type { Credentials } from '../rpc/security/credentials'

const PROBE_MS = 1000

/**
 * The number of bits of a node whose ids have `bytes` bytes. A node refuses an id beyond its ring before it routes
 * anything, so this looks up ever smaller ids until it accepts one. Null if that lookup fails.
 */
export async function idBitsAt(address: string, bytes: number, credentials?: Credentials): Promise<number | null> {
  if (8 * bytes > MAX_BITS) return null
  const space = idSpace(8 * bytes)
  const client = new RingClient(address, { space, credentials, timeoutMs: PROBE_MS })
  try {
    for (let bits = space.bits; bits >= Math.max(MIN_BITS, space.bits - 7); bits--) {
      try {
        await client.lookup(toId(space, 1n << BigInt(bits - 1)))
        return bits
      } catch (cause) {
        if (ChordError.from(cause).reasonCode !== 'id-width') break
      }
    }
    return null
  } finally {
    client.close()
  }
}
