/** Finds out why a node that has joined a ring still serves no range, and logs it. */
import { setTimeout as pause } from 'node:timers/promises'
import type { IdSpace } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { reportedProblem } from '../../../shared/wording/node-problems'
import type { ChordNode } from '../../chord/node'
import { RingClient } from '../../rpc/client/client'
import type { Credentials } from '../../rpc/security/credentials'
import { neighboursOf } from './missing-peers'
import { isDiskProblem } from '../../../shared/model/reasons'

/** The pause between two polls of the neighbours, and the timeout of each call. */
const POLL_MS = 2000
/** If no range waits for another node after this long, the ring probably cannot reach this node. */
const UNREACHABLE_MS = 10_000

export interface NoRangeOptions {
  readonly space: IdSpace
  readonly credentials: Credentials | undefined
  readonly unreachableMs?: number | undefined
  /** Aborted once the node serves its range or has stopped. */
  readonly signal: AbortSignal
  log(message: string): void
  /** Called while the range waits for another node. */
  onWaiting(): void
}

/** Polls until the signal aborts, and logs each new reason. Never rejects. */
export async function explainNoRange(node: ChordNode, options: NoRangeOptions): Promise<void> {
  const { signal, log, onWaiting, unreachableMs = UNREACHABLE_MS } = options
  const pollMs = Math.min(POLL_MS, unreachableMs)
  let logged = ''
  for (let quietMs = pollMs; await pause(pollMs, true, { signal }).catch(() => false); quietMs += pollMs) {
    // The node logs its own waits. But after a restart it is no member of its range's view, and only a member knows.
    const hasOwnWaits = node.waits.length > 0
    const reported = hasOwnWaits ? undefined : await firstReport(neighboursOf(node), options)
    if (signal.aborted || node.state !== 'joining') return
    if (hasOwnWaits || reported !== undefined) {
      onWaiting()
      quietMs = 0
    }
    const hint =
      quietMs < unreachableMs ? undefined : `the ring must be able to reach this node at ${node.self.address}`
    const reason = reported ?? hint
    if (reason === undefined || reason === logged) continue
    logged = reason
    log(`still no range: ${reason}`)
  }
}

/** What the first of the neighbours that has waiting ranges says about them. */
async function firstReport(
  neighbours: readonly NodeRef[],
  { space, credentials }: NoRangeOptions
): Promise<string | undefined> {
  const reports = await Promise.allSettled(
    neighbours.map(async ({ address }) => {
      const client = new RingClient(address, { space, credentials, timeoutMs: POLL_MS })
      const pong = await client.ping().finally(() => client.close())
      const problem = reportedProblem(pong)
      // A neighbour's disk is no wait for another node, and must not make this node ready.
      return problem === undefined || isDiskProblem(problem) ? [] : [`${address} reports: ${pong.unserved}`]
    })
  )
  return reports.flatMap((one) => (one.status === 'fulfilled' ? one.value : []))[0]
}
