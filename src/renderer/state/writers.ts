/** Who may write where, by what the views of copies say. Pure. */
import { firstAbove, type Id } from '../../shared/ids'
import { LIVE_STATES, type NodeView, type RangeView } from '../../shared/model'

/** A part (start, end] of the circle, and the node that takes its writes; null where nobody can. */
export interface WriterArc {
  start: Id
  end: Id
  writer: Id | null
}

type Teller = Pick<NodeView, 'id' | 'state' | 'views'>

/** The whole circle in stretches, each as the newest view of a live node says; none where each key has one copy. */
export function writersOf(nodes: readonly Teller[]): WriterArc[] {
  const views = nodes.flatMap((node) => (LIVE_STATES.includes(node.state) ? (node.views ?? []) : []))
  const bounds = [...new Set(views.flatMap(({ start, end }) => [start, end]))].sort()
  // The part that ends at each bound. Older views are laid down first, and newer ones over them.
  const newest = new Array<RangeView | null>(bounds.length).fill(null)
  for (const view of views.sort((a, b) => a.epoch - b.epoch)) {
    const last = firstAbove(bounds, view.end, (bound) => bound) - 1
    let at = firstAbove(bounds, view.start, (bound) => bound)
    for (let left = bounds.length; left > 0; left--, at++) {
      newest[at % bounds.length] = view
      if (at % bounds.length === last) break
    }
  }
  const stretches = bounds.map((end, index): WriterArc => {
    const view = newest[index] ?? null
    const isHeld = view !== null && view.state !== 'unreachable'
    return { start: bounds.at(index - 1) ?? end, end, writer: isHeld ? (view.members[0]?.id ?? null) : null }
  })
  return joined(stretches)
}

/** The stretches in which nobody can write; mostly there are none, and that is seen at once. */
export function unwritableArcs(nodes: readonly Teller[]): WriterArc[] {
  const isCut = nodes.some(({ views = [] }) => views.some(({ state }) => state === 'unreachable'))
  return isCut ? writersOf(nodes).filter(({ writer }) => writer === null) : []
}

/** Neighbours with one writer as one stretch. */
function joined(stretches: readonly WriterArc[]): WriterArc[] {
  const whole: WriterArc[] = []
  for (const one of stretches) {
    const last = whole.at(-1)
    if (last !== undefined && last.writer === one.writer) last.end = one.end
    else whole.push({ ...one })
  }
  const [first, last] = [whole[0], whole.at(-1)]
  if (first === undefined || last === undefined || first === last || first.writer !== last.writer) return whole
  return [{ ...first, start: last.start }, ...whole.slice(1, -1)]
}
