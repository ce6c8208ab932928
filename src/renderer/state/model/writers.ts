/** Derives from the replica views which node accepts writes for each range. Pure. */
import { firstAbove, type Id } from '../../../shared/ring/ids'
import { LIVE_STATES, type NodeView, type RangeView } from '../../../shared/model/types'

/** A range (start, end] and the node that accepts its writes; null if no node can. */
export interface WriterArc {
  start: Id
  end: Id
  writer: Id | null
}

type Reporter = Pick<NodeView, 'id' | 'state' | 'views'>

/** Divides the circle into ranges by the newest views of live nodes. Empty without replication. */
export function writersOf(nodes: readonly Reporter[]): WriterArc[] {
  const views = nodes.flatMap((node) => (LIVE_STATES.includes(node.state) ? (node.views ?? []) : []))
  const bounds = [...new Set(views.flatMap(({ start, end }) => [start, end]))].sort()
  // The view for the range that ends at each bound. Newer views overwrite older ones.
  const newest = new Array<RangeView | null>(bounds.length).fill(null)
  for (const view of views.sort((a, b) => a.epoch - b.epoch)) {
    const last = firstAbove(bounds, view.end, (bound) => bound) - 1
    let at = firstAbove(bounds, view.start, (bound) => bound)
    for (let left = bounds.length; left > 0; left--, at++) {
      newest[at % bounds.length] = view
      if (at % bounds.length === last) break
    }
  }
  const arcs = bounds.map((end, index): WriterArc => {
    const view = newest[index] ?? null
    const isHeld = view !== null && view.state !== 'unreachable'
    return { start: bounds.at(index - 1) ?? end, end, writer: isHeld ? (view.members[0]?.id ?? null) : null }
  })
  return joined(arcs)
}

/** The ranges that no node can write. The common case, none, has a fast path. */
export function unwritableArcs(nodes: readonly Reporter[]): WriterArc[] {
  const isCut = nodes.some(({ views = [] }) => views.some(({ state }) => state === 'unreachable'))
  return isCut ? writersOf(nodes).filter(({ writer }) => writer === null) : []
}

/** Merges adjacent ranges that have the same writer. */
function joined(arcs: readonly WriterArc[]): WriterArc[] {
  const whole: WriterArc[] = []
  for (const one of arcs) {
    const last = whole.at(-1)
    if (last !== undefined && last.writer === one.writer) last.end = one.end
    else whole.push({ ...one })
  }
  const [first, last] = [whole[0], whole.at(-1)]
  if (first === undefined || last === undefined || first === last || first.writer !== last.writer) return whole
  return [{ ...first, start: last.start }, ...whole.slice(1, -1)]
}
