/** What the parts of a restart share. */
import type { NodeRef } from '../../../shared/model/types'
import type { Peers } from '../peers'
import type { Clock, DurableState, Store } from '../ports'
import type { Prober } from '../prober'
import type { RangeManager } from '../replication/range-manager'
import type { Membership } from '../ring/membership'
import type { Ring } from '../ring/ring'
import type { RestartOptions } from './ports'
import type { RosterExchange } from './roster-exchange'
import type { RosterKeeper } from './roster-keeper'
import type { Wait } from './wait'

/** The other parts of the node. */
export interface RestartDeps {
  readonly self: NodeRef
  readonly life: string
  readonly clock: Clock
  readonly peers: Peers
  readonly prober: Prober
  readonly ring: Ring
  readonly store: Store
  readonly membership: Membership
  readonly ranges: RangeManager
  readonly durableState: DurableState
  reachabilityChanged(): void
}

export interface RestartParts extends RestartDeps {
  readonly options: RestartOptions
  readonly keeper: RosterKeeper
  readonly exchange: RosterExchange
  readonly wait: Wait
}
