import type { RpcColumns } from '../../shared/recording/rpc-columns'
import type { Accepted, CommandName, Reply } from '../../shared/api/contract'
import type { Update } from '../../shared/api/stream'

/** The lab as a door needs it. The cluster's lab is one. */
export interface LabApi {
  handle<C extends CommandName>(command: C, request: Accepted<C>): Promise<Reply<C>>
  /** Calls `listener` with a `state` first, then with batches, until the returned function is called. */
  subscribe(listener: (update: Update) => void): () => void
  /** Calls `listener` with every call between nodes that ended, those that a busy stream did not tell included. */
  listenCalls?(listener: (calls: RpcColumns) => void): () => void
}
