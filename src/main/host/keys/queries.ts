/** The queries that a key index serves: pages of keys, losses, records and history. */
import type { Id } from '../../../shared/ring/ids'
import type { KeyIndex } from './key-index'
import { PastKeys } from './past-keys'
import type { HostRequest, HostResponse, PastTime } from '../protocol/operations'

const NOW: PastTime = { atMs: Infinity, wallMs: 0, live: [] }

export type KeyOp = 'keys' | 'keyHistory' | 'keyStretch' | 'losses' | 'records'
export type KeyAnswers = { [O in KeyOp]: (request: HostRequest<O>) => HostResponse<O> | Promise<HostResponse<O>> }

/** The query handlers of an index. `liveIds` returns the sorted ids of the live nodes. */
export function keyAnswers(index: KeyIndex, liveIds: () => Id[], atMs: () => number): KeyAnswers {
  const then = new PastKeys(index.history, (only) => index.held(only))
  return {
    keys: (query) => {
      index.sweep()
      const { past } = query
      return past === undefined ? index.lists.page(query, query.live ?? liveIds()) : then.page(query, past)
    },
    keyHistory: ({ key, past, limit }) => then.historyOf(key, past, limit),
    keyStretch: (query) => then.span(query, atMs()),
    losses: ({ offset, limit, key }) => {
      index.sweep()
      return index.losses.page(offset, limit, key)
    },
    records: async ({ past = NOW }) => ({ records: await then.records(past) })
  }
}
