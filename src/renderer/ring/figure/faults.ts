/** Draws injected faults and held messages on the ring. */
import type { Fault } from '../../../shared/api/fault'
import { isLinkFault, namesOf } from '../../../shared/api/fault'
import type { HeldView } from '../../../shared/api/held-messages'
import type { Id } from '../../../shared/ids'
import { alongChord, arrowChord, chordBetween, trimmedChord, type Chord } from '../geometry/chords'
import { clearance, type PlacedNode, type PlacedRing } from './ring-model'
import { px } from '../geometry/polar'
import { circle, filled, type Shape, stroked, text } from './shape'

/** Limits the links drawn. The fault list shows the rest. */
const MOST = 240

/** Draws a link fault as an arrow, with a cross in the middle for a cut. A fault on a whole node circles the node. */
export function faultFigure(ring: PlacedRing, faults: readonly Fault[]): Shape[] {
  const shapes: Shape[] = []
  for (const fault of faults) {
    if (!isLinkFault(fault)) {
      shapes.push(...namesOf(fault.nodes).flatMap((id) => around(ring, id)))
      continue
    }
    const [from, to] = [namesOf(fault.from), namesOf(fault.to)]
    if (from.length === 0 || to.length === 0) {
      shapes.push(...[...from, ...to].flatMap((id) => around(ring, id)))
      continue
    }
    for (const a of from)
      for (const b of to) if (shapes.length < MOST) shapes.push(...linkArrow(ring, fault.kind === 'cut', a, b))
  }
  return shapes
}

/** Draws held messages as one envelope per link, labelled with the first message's method. */
export function heldFigure(ring: PlacedRing, held: readonly HeldView[]): Shape[] {
  const byLink = new Map<string, HeldView[]>()
  for (const one of held) byLink.set(`${one.from} ${one.to}`, [...(byLink.get(`${one.from} ${one.to}`) ?? []), one])
  return [...byLink.values()].slice(0, MOST).flatMap((messages) => {
    const [first] = messages
    const chord = first === undefined ? null : chordOf(ring, first.from, first.to)
    if (first === undefined || chord === null) return []
    const spot = alongChord(chord, 0.45)
    const arrow = arrowChord(chord, 6)
    const more = messages.length === 1 ? '' : ` +${messages.length - 1}`
    return [
      stroked(arrow.line, 'accent', 1.5),
      filled(arrow.head, 'accent'),
      {
        tag: 'rect',
        fill: 'bg',
        stroke: 'accent',
        attrs: { x: px(spot.x - 12), y: px(spot.y - 8), width: 24, height: 16, rx: 2, 'stroke-width': 1.5 }
      },
      stroked(`M${px(spot.x - 11)},${px(spot.y - 7)}l11,8l11,-8`, 'accent', 1.5),
      text({ x: spot.x + 18, y: spot.y + 4 }, `${first.method}${more}`, { anchor: 'start', tone: 'fg' })
    ]
  })
}

const placedOf = (ring: PlacedRing, id: Id): PlacedNode | undefined => ring.byId.get(id)

function chordOf(ring: PlacedRing, from: Id, to: Id): Chord | null {
  const [a, b] = [placedOf(ring, from), placedOf(ring, to)]
  if (a === undefined || b === undefined || a === b) return null
  return trimmedChord(chordBetween(ring.frame.centre, a.point, b.point), clearance(ring, a) + 1, clearance(ring, b) + 1)
}

function linkArrow(ring: PlacedRing, isCut: boolean, from: Id, to: Id): Shape[] {
  const chord = chordOf(ring, from, to)
  if (chord === null) return []
  const tone = isCut ? 'bad' : 'warn'
  const arrow = arrowChord(chord, 6)
  const middle = alongChord(chord, 0.5)
  const cross = isCut ? [stroked(`M${middle.x - 3},${middle.y - 3}l6,6m-6,0l6,-6`, tone, 1.5)] : []
  return [
    stroked(arrow.line, tone, 1, { 'stroke-dasharray': '2 4', 'stroke-opacity': 0.7 }),
    filled(arrow.head, tone),
    ...cross
  ]
}

function around(ring: PlacedRing, id: Id): Shape[] {
  const placed = placedOf(ring, id)
  return placed === undefined ? [] : [circle(placed.point, placed.r + 8, { stroke: 'warn', width: 1, dash: '2 3' })]
}
