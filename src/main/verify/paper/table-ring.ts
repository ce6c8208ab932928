/**
 * Lookups in an ideal ring that consists of routing tables only, for rings that are too large to run as full nodes. The
 * protocol's own functions fold and search the tables, and the route is the one that real nodes take when all are live,
 * which `compareWithNodes` verifies.
 */
import { idealNeighbours } from '../../../shared/model/ideal-ring'
import { between, type Id, SPACE_160 } from '../../../shared/ring/ids'
import { closestPreceding, foldFingers, type Route, routesOf } from '../../chord/routing/fingers'
import { fingerTargets } from './placed-ring'

interface Tables {
  readonly predecessor: Id
  readonly successor: Id
  readonly routes: readonly Route[]
}

const ALL_ALIVE = (): boolean => false

export class TableRing {
  readonly ids: readonly Id[]
  readonly #successors: number
  readonly #tables = new Map<Id, Tables>()

  constructor(ids: Iterable<Id>, successors: number) {
    this.ids = [...new Set(ids)].sort()
    this.#successors = successors
  }

  /** The nodes queried on the route from `origin` to the predecessor of `key`, in order, and the key's owner. */
  lookup(origin: Id, key: Id): { owner: Id; route: Id[] } {
    const route: Id[] = []
    for (let at = origin; ;) {
      const { predecessor, successor, routes } = this.#at(at)
      if (key === at || between(predecessor, key, at)) return { owner: at, route }
      if (key === successor || between(at, key, successor)) return { owner: successor, route }
      at = closestPreceding(at, routes, key, ALL_ALIVE, 1)[0]?.id ?? successor
      route.push(at)
    }
  }

  /** Built lazily: a lookup touches few nodes of a large ring. */
  #at(id: Id): Tables {
    const known = this.#tables.get(id)
    if (known !== undefined) return known
    const { predecessor, successors } = idealNeighbours(this.ids, id, this.#successors)
    const spans = foldFingers(SPACE_160, id, [...successors, ...fingerTargets(this.ids, id)])
    const tables = { predecessor, successor: successors[0] as Id, routes: routesOf(id, spans, successors) }
    this.#tables.set(id, tables)
    return tables
  }
}
