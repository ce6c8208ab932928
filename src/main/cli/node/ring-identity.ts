/** Chooses the ring identity of a `torus-lab node` process. */
import { createHash } from 'node:crypto'
import { resolve } from 'node:path'
import { GRPC_NETWORK } from '../../rpc/link/grpc-network'
import { RingIdentity } from '../../rpc/link/ring-identity'
import type { OpenedStore } from '../../store/open-store'

export interface IdentitySources {
  /** The identity of the ring that the node was told to join; empty if that ring has none. */
  readonly joined?: string | undefined
  /** The node's data folder. */
  readonly saved?: (Omit<OpenedStore, 'node'> & { readonly path: string }) | null
  /** The node's address, unless the system chose its port. */
  readonly fixedAddress?: string | undefined
}

/** The identity from the first source that is present, or else a random one. */
export function identityOf({ joined, saved = null, fixedAddress }: IdentitySources): RingIdentity {
  const onAdopted = (id: string): void => {
    if (saved !== null) saved.store.ringId = id
  }
  if (joined !== undefined) return new RingIdentity({ id: joined, onAdopted })
  const fresh = fixedAddress === undefined ? GRPC_NETWORK.newNonce() : identityAt(fixedAddress, saved?.path)
  if (saved === null || saved.isNew) return new RingIdentity({ id: fresh })
  // The rest of a ring without an identity may still be running. If each restarted node created one, it would split.
  return new RingIdentity({ id: saved.store.ringId, offer: fresh, onAdopted })
}

/**
 * The first node of a ring is restarted with its original command, which has no `--join`. If it has no folder or has lost
 * it, only the user, the address and the folder's path can show that it is the same ring.
 */
function identityAt(address: string, folder: string | undefined): string {
  // Windows has no uid, and `os.userInfo` throws for a container's user that has no name.
  const user = process.getuid?.() ?? process.env['USERNAME'] ?? ''
  const path = folder === undefined ? '' : ` ${resolve(folder)}`
  return createHash('sha256').update(`${user}@${address}${path}`).digest('hex').slice(0, 32)
}
