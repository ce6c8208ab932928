/**
 * Gives ranges to plain nodes by their own rule (proto/own-node.proto, BringHome): the view stays here, fenced, until the
 * node has answered the last call. So nobody hears of a view that its plain coordinator does not serve.
 */
import { between, type Id } from '../../../shared/ids'
import { keepNewest } from '../../../shared/util/bounded-map'
import { type Arc, without } from '../arcs'
import { ChordError } from '../errors'
import type { GivenRange } from '../messages'
import type { Peers } from '../peers'
import type { Clock } from '../ports'
import type { Storage } from '../records/storage'
import { pause } from '../timers'
import type { Replica } from './replica'
import type { ViewMember } from './view'

/** Pause before a last call that got no answer is made again, ms. */
const AGAIN_MS = 50
/** Refusals that are remembered. */
const MAX_REFUSALS = 64

export interface ForeignExportDeps {
  readonly replica: Replica
  readonly peers: Peers
  readonly storage: Storage
  readonly clock: Clock
}

export class ForeignExport {
  readonly #deps: ForeignExportDeps
  /** The predecessors of plain nodes that refused a range. */
  readonly #before = new Map<Id, Id>()
  /** Who refused an arc last, by its end. */
  readonly #refusers = new Map<Id, Id>()

  constructor(deps: ForeignExportDeps) {
    this.#deps = deps
  }

  refuserOf(end: Id): Id | undefined {
    return this.#refusers.get(end)
  }

  /** Who should get the arc up to `end`: the predecessor, or one before it, since a plain node takes only what lies beside its range. */
  heirOf(end: Id, predecessor: Id, isThere: (id: Id) => boolean): Id {
    const before = this.#before.get(predecessor)
    const { id } = this.#deps.replica.incarnation
    if (before === undefined || end === id || !between(end, predecessor, id) || !isThere(before)) return predecessor
    return before === end || between(end, before, predecessor) ? this.heirOf(end, before, isThere) : predecessor
  }

  /**
   * Tells a plain node that holds the records of an arc to serve it. Resolves to false if the range stays here. Silence is neither
   * a yes nor a no: the node may serve the range already.
   */
  async give(to: ViewMember, { start, end }: Arc, isWanted: () => boolean): Promise<boolean> {
    const arc = { start, end }
    const { peers, replica, clock } = this.#deps
    for (let range: GivenRange | null = null; isWanted(); await pause(clock, AGAIN_MS)) {
      const place = await peers.callUntilDead(to.id, 'neighbours', {}).catch(() => null)
      if (place === null ? peers.isDead(to.id) : place.life !== to.life) return false
      if (place === null) continue
      const missing = place.servedFrom === null ? [arc] : without(arc, { start: place.servedFrom, end: to.id })
      // It answers `unavailable` while it gives a range away, which may be this one.
      if (range !== null && missing.length === 0) return true
      // It may have begun a part by itself, because its predecessor was gone.
      range ??= { ...(missing[0] ?? arc), whole: true }
      const said = await peers
        .call(to.id, 'bringHome', { from: replica.incarnation, records: [], range })
        .catch(ChordError.from)
      if (!(said instanceof ChordError)) return true
      if (said.code !== 'refused' && said.code !== 'invalid') continue
      peers.learn(place.predecessor)
      keepNewest(this.#before.set(to.id, place.predecessor.id), MAX_REFUSALS)
      keepNewest(this.#refusers.set(end, to.id), MAX_REFUSALS)
      break
    }
    return false
  }

  /** The node has all records of the arc. As strays they might not follow it when it passes them on. */
  drop({ start, end }: Arc): void {
    const { storage } = this.#deps
    for (const record of [...storage.store.range(start, end)]) storage.drop(record, 'handed-off')
  }
}
