/** Derives the arcs of the ring that each side of a partition can write. */
import { majorityOf } from '../../../shared/ring/consistency'
import type { Id } from '../../../shared/ring/ids'
import type { NodeView } from '../../../shared/model/types'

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
