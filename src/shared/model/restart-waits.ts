/** What a ring of processes knows about the nodes and data folders that it waits for. */
import type { NodeRef } from './types'

/**
 * `down`: nothing listens at its address. `silent`: it may still run. `other-folder`: it runs without the folder.
 * `other-release`: it runs, with another protocol version.
 */
export const ABSENCES = ['down', 'silent', 'other-folder', 'other-release'] as const

/** A node that a restarting ring waits for. */
export interface MissingNode {
  readonly node: NodeRef
  readonly why: (typeof ABSENCES)[number]
}

/**
 * A node that another waits for. `unsaved`: it runs with its folder, but cannot write to it. `unfetched`: it runs with its
 * folder, but fetching its records ends in `error`.
 */
export interface AwaitedNode {
  readonly node: NodeRef
  readonly why: MissingNode['why'] | 'unsaved' | 'unfetched'
  readonly error?: string
  /** Whether a range waits for it, although it is no member of the range's last known view. */
  readonly isOutsideView?: boolean
  /** Whether the ring waits for more than one folder of its address. */
  readonly hasSeveralFolders?: boolean
}

/** What a node finds when it is asked to give up the folder or node at an address. */
export interface GoneCheck {
  readonly why: MissingNode['why']
  readonly isServing: boolean
  /** Whether no folder is missing there, but a node is silent. */
  readonly lacksFolder: boolean
}

/** What a command of `torus-lab` needs to reach a node. */
export interface RestartSetup {
  readonly bits: number
  readonly hasToken?: boolean | undefined
  readonly hasTls?: boolean | undefined
}
