/** Drives a lookup (query.ts) with real calls and timers. */
import type { Id } from '../../../../shared/ring/ids'
import type { NodeRef } from '../../../../shared/model/types'
import type { Clock } from '../../ports'
import { withPending, expired, type Query, type QuerySteps, type PendingRpc } from './query'
import { detach } from '../../timers'

/** The outcome of one request. */
export type Ended = Pick<PendingRpc, 'answer' | 'tookMs'> & { readonly nodes: readonly NodeRef[] }

export interface SearchDeps {
  readonly clock: Clock
  readonly steps: QuerySteps
  /** Never rejects. */
  query(node: NodeRef): Promise<Ended>
  /** How long to wait for a reply before querying another node instead. */
  slowMs(): number
}

/** Resolves to the finished lookup, or to its state at the timeout. */
export function search(
  begun: Query,
  timeoutMs: number,
  { clock, steps, query: call, slowMs }: SearchDeps
): Promise<Query> {
  let query = begun
  return new Promise((resolve) => {
    let isEnded = false
    const cancel = clock.deadline(timeoutMs, () => {
      isEnded = true
      resolve(expired(query))
    })
    const end = (node: Id, { answer, tookMs, nodes }: Ended): void => {
      if (isEnded) return
      query = steps.ended(query, node, { answer, tookMs }, nodes)
      advance()
    }
    const begin = ({ node }: PendingRpc): void => {
      const isSlow = clock.deadline(slowMs(), () => end(node.id, { answer: 'slow', tookMs: null, nodes: [] }))
      detach(
        clock,
        call(node).then((ended) => {
          isSlow()
          end(node.id, ended)
        })
      )
    }
    const advance = (): void => {
      for (let one = steps.next(query); one !== null; one = steps.next(query)) {
        query = withPending(query, one)
        begin(one)
      }
      if (!steps.isOver(query)) return
      isEnded = true
      cancel()
      resolve(query)
    }
    advance()
  })
}
