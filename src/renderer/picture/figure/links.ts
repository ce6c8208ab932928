/** Draws the successor links of the whole ring, and pointers that are wrong. */
import { arcArrow, circlePath, trimmedArc } from '../geometry/arcs'
import { clockwise, shortestTurn } from '../geometry/polar'
import { clearance, type PlacedNode, type PlacedRing, type Marked } from './ring-model'
import { filled, type Shape, stroked } from './shape'

/**
 * The ring's line consists of the links from each node to its first successor. A link that skips a live node or ends at
 * a dead one is drawn dashed, inside the ring.
 */
export function linkFigure(ring: PlacedRing<Marked | 'sides' | 'layers' | 'behind'>): Shape[] {
  const { frame, model } = ring
  const whole = circlePath(frame.centre, frame.radius, 0, 1)
  // During a partition, show the sides and no pointers.
  if (model.sides.length > 0) return [stroked(whole, 'line-3', 1)]
  if (!model.layers.successors || ring.nodes.length === 0) return [stroked(whole, 'line-3', 1), ...predecessors(ring)]
  const live = ring.nodes.filter((placed) => placed.live)
  const right: string[] = []
  const wrong: Shape[] = []
  for (const [index, placed] of live.entries()) {
    const target = ring.byId.get(placed.node.successors[0] ?? '')
    const next = live[(index + 1) % live.length]
    if (target === undefined) continue
    if (target === placed) right.push(live.length === 1 ? whole : '')
    else if (target === next || passesOnlyJoining(live, placed, target))
      right.push(trimmedArc(frame.centre, frame.radius, { from: placed.turn, to: target.turn }, 0, 0))
    else wrong.push(...wrongPointerArc(ring, placed, target, frame.radius - 11, clockwise(placed.turn, target.turn)))
  }
  return [stroked(whole, 'line-2', 1), stroked(right.join(''), 'line-3', 1), ...wrong, ...predecessors(ring)]
}

function passesOnlyJoining(live: readonly PlacedNode[], from: PlacedNode, to: PlacedNode): boolean {
  if (!to.live) return false
  const reach = clockwise(from.turn, to.turn)
  return live.every(
    (other) =>
      other === from || other === to || other.node.state === 'joining' || clockwise(from.turn, other.turn) > reach
  )
}

/** Draws wrong predecessors. Correct ones appear only for the selected node. */
function predecessors(ring: PlacedRing<Marked | 'layers' | 'behind'>): Shape[] {
  const { frame, model } = ring
  if (!model.layers.predecessors) return []
  return ring.nodes.flatMap((placed) => {
    if (!placed.live || model.behind.get(placed.node.id)?.predecessorWrong !== true) return []
    const target = ring.byId.get(placed.node.predecessor)
    if (target === undefined || target === placed) return []
    return wrongPointerArc(ring, placed, target, frame.radius - 18, -clockwise(target.turn, placed.turn))
  })
}

function wrongPointerArc(
  ring: PlacedRing<Marked>,
  from: PlacedNode,
  to: PlacedNode,
  radius: number,
  sweep: number
): Shape[] {
  const short = Math.abs(shortestTurn(from.turn, to.turn))
  const arrow = arcArrow(ring.frame.centre, radius, from.turn, to.turn, {
    atStart: clearance(ring, from),
    atEnd: clearance(ring, to),
    head: 6,
    // Draw a distant pointer in the shorter direction, not most of the way around the ring.
    sweep: Math.abs(sweep) > 0.5 && short < 0.5 ? Math.sign(-sweep) * short : sweep
  })
  if (arrow === null) return []
  return [stroked(arrow.line, 'warn', 1.5, { 'stroke-dasharray': '5 4' }), filled(arrow.head, 'warn')]
}
