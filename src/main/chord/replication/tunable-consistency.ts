/**
 * Requests that do not wait for the view: whichever member is asked does them with as many copies as they name, also when
 * the coordinator is out of reach, or the view is over without this member having heard. Versions decide when the copies
 * meet: a read may be stale, and of two writes the older one is lost, acknowledged or not.
 */
import type { Incarnation } from '../incarnation'
import { compareVersions, isVisible } from '../records/records'
import type { Storage } from '../records/storage'
import type { DataReply, ReplacedWrite, RequestOf, StoredRecord, WriteRequest } from '../messages'
import { WAIT_SHARE } from '../adaptive-timeout'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { ViewMember, View } from './view'

/** This many replaced writes go with a record, the newest ones. A key that is written all the time has thousands. */
const MAX_PAST = 64

export interface TunableConsistencyDeps {
  readonly incarnation: Incarnation
  readonly storage: Storage
  readonly peers: Peers
  readonly clock: Clock
}

export class TunableConsistency {
  readonly #deps: TunableConsistencyDeps

  constructor(deps: TunableConsistencyDeps) {
    this.#deps = deps
  }

  /** The newest of `count` copies, the one here among them. */
  async read(view: View, { keyId, key }: RequestOf<'read'>, count: number, timeoutMs: number): Promise<DataReply> {
    const { storage, peers, clock } = this.#deps
    let newest = storage.store.get(keyId, key)
    const take = (record: StoredRecord | undefined): void => {
      const isNewer = newest === undefined || (record && compareVersions(record.version, newest.version) > 0)
      if (record !== undefined && isNewer) newest = record
    }
    const ask = async ({ id }: ViewMember, leftMs: number): Promise<void> => {
      const { records } = await peers.call(id, 'fetch', { ids: [keyId], after: null }, leftMs)
      take(records.find((one) => one.key === key))
    }
    const reached = count === 1 ? 1 : await this.#others(view, count, timeoutMs, ask)
    if (reached < Math.min(count, view.members.length)) return outOfReach(view, reached)
    return { kind: 'found', record: isVisible(newest, clock.wall()) ? (newest ?? null) : null }
  }

  /** Writes here, and acknowledges when `count` copies hold it; the others get it all the same. */
  async write(view: View, request: WriteRequest, count: number, timeoutMs: number): Promise<DataReply> {
    const { storage, peers, incarnation: party } = this.#deps
    const reply = await storage.write(request, view.partedMs)
    const record = storage.store.get(request.keyId, request.key)
    if (reply.kind !== 'written' || record === undefined) return reply
    const { start, end } = view
    // A member that missed the writes before this one may get their retries.
    const replaced: ReplacedWrite[] = []
    for (const write of storage.recent.replaced.past(record.keyId, record)) if (replaced.push(write) === MAX_PAST) break
    const push = { from: party, start, end, records: [record], replaced }
    const reached = await this.#others(view, count, timeoutMs, async ({ id }, leftMs) => {
      await peers.call(id, 'push', push, leftMs)
    })
    const { length } = view.members
    return reached < Math.min(count, length)
      ? outOfReach(view, reached)
      : { ...reply, copies: reached, members: length }
  }

  /** Asks all other members at once. Resolves when `count` have answered, this one included, or all were tried. */
  #others(
    view: View,
    count: number,
    timeoutMs: number,
    ask: (member: ViewMember, leftMs: number) => Promise<void>
  ): Promise<number> {
    const { incarnation: party, peers } = this.#deps
    const others = view.members.filter((one) => one.id !== party.id)
    let reached = 1
    let left = others.length
    return new Promise((resolve) => {
      const look = (): void => {
        if (reached >= count || left === 0) resolve(reached)
      }
      for (const one of others) {
        const asked = peers.isDown(one.id) ? Promise.reject(new Error('dead')) : ask(one, timeoutMs * WAIT_SHARE)
        void asked
          .then(
            () => void reached++,
            () => {}
          )
          .then(() => {
            left--
            look()
          })
      }
      look()
    })
  }
}

function outOfReach({ start, end, members }: View, reached: number): DataReply {
  return { kind: 'unreachable', start, end, reached, copies: members.length }
}
