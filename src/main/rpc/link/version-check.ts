/** Checks that both ends of a link have the same protocol version: RPCs between nodes may change with a release. */
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import type { Hello } from '../wire/messages'

/** The last release that changed the RPCs between nodes incompatibly (docs/internals/releasing.md). */
export const PROTOCOL_VERSION = '0.2.0'

/** The version assumed for a node that sends none: the last release without the field. */
const UNVERSIONED = '0.1.0'

const PREFIX = 'nodes of two releases: '

/** Whether a message reports a version mismatch. The peer's report arrives only as text. */
export function isAboutReleases(message: string): boolean {
  return message.startsWith(PREFIX)
}

/** The peer of a link has a different protocol version. */
export class VersionMismatch extends ChordError {
  /** The address that the peer claims. */
  readonly address: string

  constructor(self: NodeRef, { node, release }: Hello, isDialled: boolean) {
    const theirs = `${node.address} runs Torus Lab ${release === '' ? UNVERSIONED : release}`
    const message = `${PREFIX}${theirs}, ${self.address} runs ${PROTOCOL_VERSION} or later: install one release for all nodes of a ring`
    // The dialler treats the peer as off the ring. The listener answers `refused`, which older releases treat the same.
    super(isDialled ? 'off-ring' : 'refused', message)
    this.name = 'VersionMismatch'
    this.address = node.address
  }
}

/** Throws VersionMismatch if the hello carries a different protocol version. */
export function checkRelease(self: NodeRef, hello: Hello, isDialled: boolean): void {
  if (hello.release !== PROTOCOL_VERSION) throw new VersionMismatch(self, hello, isDialled)
}
