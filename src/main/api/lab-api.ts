import type { RpcColumns } from '../../shared/recording/rpc-columns'
import type { Accepted, Caller, CommandName, Reply } from '../../shared/api/contract'
import type { Update } from '../../shared/model/schemas/stream'

/** What a front end needs from the lab. `Lab` implements it. */
export interface LabApi {
  /** The caller is the window by default. */
  handle<C extends CommandName>(command: C, request: Accepted<C>, caller?: Caller): Promise<Reply<C>>
  /** Calls `listener` with a `state` first, then with batches, until the returned function is called. */
  subscribe(listener: (update: Update) => void): () => void
  /** Resolves when an export would no longer wait for the ring to be filled. */
  refilled?(): Promise<void>
  /** Calls `listener` with every finished RPC, including those that a busy stream dropped. */
  listenCalls?(listener: (calls: RpcColumns) => void): () => void
}
