/** Asks for what a query wants to know, over the network and real time. */
import type { Id } from '../../../../shared/ids'
import type { NodeRef } from '../../../../shared/model'
import type { Clock } from '../../ports'
import { withPending, expired, type Query, type QuerySteps, type PendingRpc } from './query'

/** What came of a question. */
export type Ended = Pick<PendingRpc, 'answer' | 'tookMs'> & { readonly nodes: readonly NodeRef[] }

export interface SearchDeps {
  readonly clock: Clock
  readonly steps: QuerySteps
  /** Never rejects. */
  query(node: NodeRef): Promise<Ended>
  /** How long an answer may take before others are asked in its place, ms. */
  slowMs(): number
}

/** Resolves to the query when it is over, or as far as it came in time. */
export function search(
  begun: Query,
  timeoutMs: number,
  { clock, steps, query: ask, slowMs }: SearchDeps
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
      goOn()
    }
    const begin = ({ node }: PendingRpc): void => {
      const isSlow = clock.deadline(slowMs(), () => end(node.id, { answer: 'slow', tookMs: null, nodes: [] }))
      void ask(node).then((ended) => {
        isSlow()
        end(node.id, ended)
      })
    }
    const goOn = (): void => {
      for (let one = steps.next(query); one !== null; one = steps.next(query)) {
        query = withPending(query, one)
        begin(one)
      }
      if (!steps.isOver(query)) return
      isEnded = true
      cancel()
      resolve(query)
    }
    goOn()
  })
}
