/** Derives the sides of a partition from the cut links, and the arcs of the ring that each side can write. */
import { type FaultView, type LinkFault, namesOf } from '../../../shared/model/fault'
import { majorityOf } from '../../../shared/ring/consistency'
import type { Id } from '../../../shared/ring/ids'
import type { NodeView } from '../../../shared/model/types'

type Cut = Extract<LinkFault, { kind: 'cut' }>

/**
 * The sides of a partition, largest first. Null if every live node can reach every other, possibly indirectly. A
 * flapping or one-way cut does not partition the ring.
 */
export function sidesOf(
  live: readonly Id[],
  faults: readonly Pick<FaultView, 'state' | 'what' | 'flap'>[]
): Id[][] | null {
  const cuts = faults.flatMap(({ state, what, flap }) =>
    state === 'on' && flap === null && what.kind === 'cut' ? [endsOf(what)] : []
  )
  if (cuts.length === 0) return null
  // Nodes that appear at the same ends of the same cuts are cut off from the same peers, so group them.
  const alike = new Map<string, Id[]>()
  for (const id of live) {
    const name = cuts.map(({ from, to }) => `${from(id) ? 'f' : ''}${to(id) ? 't' : ''}`).join()
    alike.set(name, [...(alike.get(name) ?? []), id])
  }
  const isCut = (a: Id, b: Id): boolean => cuts.some(({ from, to }) => from(a) && to(b))
  const sides: Id[][] = []
  // A cut within a group separates each of its nodes from the others.
  const groups = [...alike.values()].flatMap((ids) =>
    isCut(ids[0] as Id, ids[0] as Id) ? ids.map((id) => [id]) : [ids]
  )
  for (const group of groups) {
    const reached = sides.filter((side) => side.some((id) => !(isCut(id, group[0] as Id) && isCut(group[0] as Id, id))))
    for (const side of reached) sides.splice(sides.indexOf(side), 1)
    sides.push([...reached.flat(), ...group])
  }
  if (sides.length < 2) return null
  return sides.map((side) => side.sort()).sort((a, b) => b.length - a.length || ((a[0] as Id) < (b[0] as Id) ? -1 : 1))
}

function endsOf({ from, to }: Cut): { from: (id: Id) => boolean; to: (id: Id) => boolean } {
  const has = (end: Cut['from']): ((id: Id) => boolean) => {
    const ids = new Set(namesOf(end))
    return end === null ? () => true : (id) => ids.has(id)
  }
  return { from: has(from), to: has(to) }
}

/** An arc (after, upTo], in the form that key queries take. */
export interface KeyArc {
  after: Id
  upTo: Id
}

/**
 * The arcs in which this side accepts writes: those whose views have a majority on this side or, without replication,
 * those that its nodes serve.
 */
export function writableArcs(side: readonly Id[], nodes: ReadonlyMap<Id, NodeView>): KeyArc[] {
  const isHere = new Set(side)
  const arcs = side.flatMap((id): KeyArc[] => {
    const node = nodes.get(id)
    if (node === undefined) return []
    if (node.views !== undefined)
      return node.views
        .filter(({ members }) => members.filter((one) => isHere.has(one.id)).length >= majorityOf(members.length))
        .map(({ start, end }) => ({ after: start, upTo: end }))
    return node.servedFrom === null ? [] : [{ after: node.servedFrom, upTo: id }]
  })
  return joined(arcs)
}

/** Merges overlapping arcs, so that no key is in two of them. */
function joined(arcs: readonly KeyArc[]): KeyArc[] {
  // Cut the circle just before id 0, so that the arcs become intervals on a line.
  const intervals = arcs
    .flatMap((arc): KeyArc[] =>
      arc.after < arc.upTo
        ? [{ ...arc }]
        : [
            { ...arc, upTo: LAST },
            { after: FIRST, upTo: arc.upTo }
          ]
    )
    .sort((a, b) => (a.after < b.after ? -1 : 1))
  const lines: KeyArc[] = []
  for (const interval of intervals) {
    const last = lines.at(-1)
    if (last === undefined || interval.after > last.upTo) lines.push(interval)
    else if (interval.upTo > last.upTo) last.upTo = interval.upTo
  }
  // Rejoin at the cut: this gives one arc that wraps past id 0, or the whole circle.
  const [first, last] = [lines[0], lines.at(-1)]
  if (first === undefined || last === undefined || first.after !== FIRST || last.upTo !== LAST) return lines
  if (first === last) return [{ after: '0', upTo: '0' }]
  return [...lines.slice(1, -1), { after: last.after, upTo: first.upTo }]
}

/** Sentinels that sort before and after all ids. */
const FIRST = ''
const LAST = 'g'
