/** Checks that both ends of a link have the same protocol version: RPCs between nodes may change with a release. */
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import type { Hello } from '../wire/messages'

/** The last release that changed the RPCs between nodes incompatibly (docs/internals/releasing.md). */
export const PROTOCOL_VERSION = '0.11.0'

/** The peer of a link has a different protocol version. */
export class VersionMismatch extends ChordError {
  /** The address that the peer claims. */
  readonly address: string

  constructor(self: NodeRef, { node, release }: Hello, isDialled: boolean) {
    const versions = `${node.address} has protocol version "${release}", ${self.address} has "${PROTOCOL_VERSION}"`
    const message = `nodes of two releases: ${versions}: stop all nodes of the ring, and start them with one release`
    // The dialler treats the peer as off the ring. The listener refuses the link.
    super(isDialled ? 'off-ring' : 'refused', message, { reasonCode: 'other-release' })
    this.name = 'VersionMismatch'
    this.address = node.address
  }
}

/** Throws VersionMismatch if the hello carries a different protocol version. */
export function checkRelease(self: NodeRef, hello: Hello, isDialled: boolean): void {
  if (hello.release !== PROTOCOL_VERSION) throw new VersionMismatch(self, hello, isDialled)
}
