/** What the facade works with. */
import type { Id } from '../../../shared/ids'
import type { FingerSpan, NodeRef } from '../../../shared/model'
import type { Handler, Store } from '../../chord/ports'
import type { RangeExport } from './range-export'
import type { UnnamedValueStore } from './unnamed-values'
import type { TorusDetection } from './detection'
import type { RangeImport } from './range-import'

export interface FacadeDeps {
  readonly self: NodeRef
  /** The node, as its own server asks it. */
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
  /** Live keys that the node owns, and those that it holds for others. */
  keyCount(): number
  copyCount(): number
  /** Where the node answers by HTTP; 0 for nowhere. */
  httpPort(): number
}
