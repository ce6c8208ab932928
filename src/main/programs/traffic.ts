/** Records the calls between a program's nodes for the lab: the recording, link statistics, rates and recent calls. */
import type { RpcRow } from '../../shared/api/responses'
import type { Id } from '../../shared/ring/ids'
import { RpcLog } from '../../shared/recording/rpc-columns'
import { LinkStats } from '../host/metrics/link-stats'
import { RingBuffer } from '../util/ring-buffer'
import type { Call } from './ring'
import { callEvent, callTiming, type Elapsed } from './views'

const RECENT_CALLS = 2048
const SHOWN_CALLS = 64

export class Traffic {
  readonly calls = new RpcLog()
  readonly links = new LinkStats()
  readonly #recent = new RingBuffer<ReturnType<typeof callEvent>>(RECENT_CALLS)
  /** Each node's calls in the current second and in the last one. */
  #current = new Map<Id, number>()
  #last = new Map<Id, number>()

  /** Records a call that has ended, and returns its event. */
  add(call: Call, atMs: number, elapsedMs: Elapsed): ReturnType<typeof callEvent> {
    const event = callEvent(call)
    for (const id of [event.from, event.to]) this.#current.set(id, (this.#current.get(id) ?? 0) + 1)
    this.#recent.push(event)
    this.links.note({ ...event, tookMs: elapsedMs(event.startedMs, event.startedMs + event.tookMs) }, atMs)
    this.calls.add(event, atMs, callTiming(call))
    return event
  }

  rateOf(id: Id): number {
    return this.#last.get(id) ?? 0
  }

  /** Starts the next second, and returns a test for the nodes whose rate has changed. */
  closeSecond(): (id: Id) => boolean {
    const [current, last] = [this.#current, this.#last]
    this.#last = current
    this.#current = new Map()
    return (id) => current.get(id) !== last.get(id)
  }

  /** A node's latest calls, newest first. */
  rowsOf(id: Id): RpcRow[] {
    const calls = this.#recent.toArray().filter(({ from, to }) => from === id || to === id)
    return calls
      .slice(-SHOWN_CALLS)
      .reverse()
      .map(({ from, to, method, startedMs: atMs, tookMs, ok }) =>
        from === id
          ? { atMs, direction: 'out', method, peer: to, tookMs, ok }
          : { atMs, direction: 'in', method, peer: from, tookMs, ok }
      )
  }
}
