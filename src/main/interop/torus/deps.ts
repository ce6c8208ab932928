/** The dependencies of the Torus service's methods. */
import type { Id } from '../../../shared/ring/ids'
import type { FingerSpan, NodeRef } from '../../../shared/model/types'
import type { Handler, Store } from '../../chord/ports'
import type { RangeExport } from './range-export'
import type { UnnamedValueStore } from './unnamed-values'
import type { TorusDetection } from './detection'
import type { RangeImport } from './range-import'

export interface FacadeDeps {
  readonly self: NodeRef
  /** This node's RPC handler. */
  readonly handler: Handler
  readonly store: Pick<Store, 'range'>
  readonly detection: TorusDetection
  readonly unnamedValues: UnnamedValueStore
  readonly handedOut: RangeExport
  readonly taking: RangeImport
  hash(text: string): Id
  /** Milliseconds since 1970. */
  wall(): number
  fingers(): readonly FingerSpan[]
  /** The number of live keys that the node owns, and of those that it replicates for other owners. */
  keyCount(): number
  replicaCount(): number
  /** The node's HTTP port; 0 if it has none. */
  httpPort(): number
}
