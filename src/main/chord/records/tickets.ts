/** The caller's side of tickets (recent-writes.ts). It reuses them, so that only one write needs an extra call. */
import type { Id } from '../../../shared/ring/ids'
import { keepNewest } from '../../../shared/util/bounded-map'
import type { DataReply } from '../messages'
import type { Clock } from '../ports'
import { RETRY_MS } from './dedup-log'
import { NO_TICKET } from './recent-writes'

const MAX_TICKETS = 256

/** The ticket with which the caller must repeat its write at the same node; undefined for any other reply. */
export function ticketIn(reply: DataReply): string | undefined {
  return reply.kind === 'moved' ? reply.ticket : undefined
}

export class Tickets {
  readonly #clock: Pick<Clock, 'now'>
  readonly #byNode = new Map<Id, { readonly ticket: string; readonly untilMs: number }>()

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
  }

  /**
   * The ticket for an attempt at a node. One that the node has just `issued` is kept for later first attempts; a retry
   * needs a new one, as an old one would overstate its age.
   */
  for(node: Id, ageMs: number, issued?: string): string {
    if (issued !== undefined) {
      this.#byNode.set(node, { ticket: issued, untilMs: this.#clock.now() + RETRY_MS })
      keepNewest(this.#byNode, MAX_TICKETS)
      return issued
    }
    const known = ageMs === 0 ? this.#byNode.get(node) : undefined
    return known !== undefined && this.#clock.now() < known.untilMs ? known.ticket : NO_TICKET
  }
}
