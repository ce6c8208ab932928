/** Tracks the calls that a node receives from other threads, because only the caller's thread reports a call. */
import type { RpcRow } from '../../../shared/api/responses'
import type { Id } from '../../../shared/ring/ids'
import { DEAD_STATES, type NodeView } from '../../../shared/model/types'
import type { RpcColumns } from '../../../shared/recording/rpc-columns'
import { CallRate, LARGE_RING_NODES } from '../../host/metrics/call-rate'

/** The minimum number of recent calls that are retained for per-node queries. */
const RETAINED_CALLS = 50_000

export class InboundCalls {
  readonly #isRemote: (from: Id, to: Id) => boolean
  #recent: RpcColumns[] = []
  #recentCalls = 0
  /** Only nodes that were called recently have an entry. */
  readonly #rates = new Map<Id, CallRate>()
  #hasCalled = false
  /** Nodes whose rate has changed since it was last reported. */
  readonly #rated = new Set<Id>()

  /** `isRemote`: whether two nodes run in different threads. */
  constructor(isRemote: (from: Id, to: Id) => boolean) {
    this.#isRemote = isRemote
  }

  take(calls: RpcColumns): void {
    this.#hasCalled = true
    this.#recent.push(calls)
    this.#recentCalls += calls.atMs.length
    while (this.#recentCalls - (this.#recent[0]?.atMs.length ?? 0) > RETAINED_CALLS)
      this.#recentCalls -= this.#recent.shift()?.atMs.length ?? 0
    const { nodes, from, to } = calls
    const counts = new Uint32Array(nodes.length)
    const remote = new Map<number, boolean>()
    for (let row = 0; row < from.length; row++) {
      const [a, b] = [from[row] as number, to[row] as number]
      const pair = a * nodes.length + b
      let isRemote = remote.get(pair)
      if (isRemote === undefined) remote.set(pair, (isRemote = this.#isRemote(nodes[a] as Id, nodes[b] as Id)))
      if (isRemote) counts[b] = (counts[b] as number) + 1
    }
    counts.forEach((count, i) => {
      const node = nodes[i] as Id
      if (count === 0) return
      const rate = this.#rates.get(node) ?? new CallRate()
      this.#rates.set(node, rate)
      rate.add(count)
    })
  }

  /** Ends the current second. A changed rate triggers no batch; it goes out with the next one. */
  closeSecond(ringNodes: number): void {
    const isMean = ringNodes > LARGE_RING_NODES && this.#hasCalled
    this.#hasCalled = false
    for (const [node, rate] of this.#rates) {
      if (rate.closeSecond(isMean)) this.#rated.add(node)
      if (rate.isIdle) this.#rates.delete(node)
    }
  }

  /** The changed views, plus those whose rate changed, with the rate of inbound calls added. */
  withRates(changed: readonly NodeView[], views: ReadonlyMap<Id, NodeView>): NodeView[] {
    for (const { id } of changed) this.#rated.delete(id)
    const others = [...this.#rated].flatMap((id) => views.get(id) ?? [])
    this.#rated.clear()
    return [...changed, ...others].map((node) =>
      DEAD_STATES.includes(node.state)
        ? node
        : { ...node, rpcPerSecond: node.rpcPerSecond + (this.#rates.get(node.id)?.perSecond ?? 0) }
    )
  }

  /** The latest calls that a node received from other threads, newest first. */
  rowsOf(node: Id, most: number): RpcRow[] {
    const rows: RpcRow[] = []
    for (const calls of [...this.#recent].reverse()) {
      const { nodes, methods, from, to, method, startedMs, tookMs, outcome } = calls
      const self = nodes.indexOf(node)
      for (let row = to.length - 1; self >= 0 && row >= 0 && rows.length < most; row--) {
        const peer = nodes[from[row] as number] as Id
        if (to[row] !== self || !this.#isRemote(peer, node)) continue
        const [atMs, took] = [startedMs[row] as number, tookMs[row] as number]
        const name = methods[method[row] as number] as string
        rows.push({ atMs, direction: 'in', method: name, peer, tookMs: took, ok: outcome[row] === 0 })
      }
    }
    return rows
  }
}
