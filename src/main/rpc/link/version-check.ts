/** A ring is of nodes that speak alike: what nodes ask of each other may change with a release. */
import type { NodeRef } from '../../../shared/model'
import { ChordError } from '../../chord/errors'
import type { Hello } from '../wire/messages'

/** The release since which nodes speak as this one does: raised by whoever changes what they ask of each other (docs/releasing.md). */
export const PROTOCOL_VERSION = '0.2.0'

/** Said by no node: the release before the first that says so. */
const SILENT = '0.1.0'

const SENTENCE = 'nodes of two releases: '

/** Whether a message says that two nodes speak as different releases do: what the other end says of it comes as text. */
export function isAboutReleases(message: string): boolean {
  return message.startsWith(SENTENCE)
}

/** The node at the other end of a link speaks as another release does. */
export class VersionMismatch extends ChordError {
  /** Where that node lives, by its own word. */
  readonly address: string

  constructor(self: NodeRef, { node, release }: Hello, isDialled: boolean) {
    const theirs = `${node.address} is of Torus Lab ${release === '' ? SILENT : release}`
    const sentence = `${SENTENCE}${theirs}, ${self.address} of ${PROTOCOL_VERSION}: install one release for all nodes of a ring`
    // For the ring of whoever dialled, nobody lives there; whoever was dialled says no, which a released node takes for the same.
    super(isDialled ? 'off-ring' : 'refused', sentence)
    this.name = 'VersionMismatch'
    this.address = node.address
  }
}

/** Throws VersionMismatch where the hello is of a node that speaks otherwise than `self`. */
export function checkRelease(self: NodeRef, hello: Hello, isDialled: boolean): void {
  if (hello.release !== PROTOCOL_VERSION) throw new VersionMismatch(self, hello, isDialled)
}
