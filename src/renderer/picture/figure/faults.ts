/** Draws injected faults and held messages on the ring. */
import type { Fault, FaultView } from '../../../shared/model/fault'
import { isLinkFault, namesOf } from '../../../shared/model/fault'
import type { HeldView } from '../../../shared/model/held-messages'
import type { Id } from '../../../shared/ring/ids'
import { alongChord, arrowChord, chordBetween, trimmedChord, type Chord } from '../geometry/chords'
import { clearance, type PlacedNode, type PlacedRing } from './ring-model'
import { boxAround, placeBeside } from '../geometry/beside'
import { type Box, px } from '../geometry/polar'
import { circle, filled, type Shape, stroked, text } from './shape'

/** Limits the links drawn. The fault list shows the rest. */
const MOST = 240

/** Draws the active faults, except the cuts of a partition, which has its own figure. */
export function faultsDrawn(ring: PlacedRing, faults: readonly FaultView[]): Shape[] {
  const isSplit = (ring.model.sides ?? []).length > 0
  const active = faults.filter(({ state, what }) => state === 'on' && !(isSplit && what.kind === 'cut'))
  return faultFigure(
    ring,
    active.map(({ what }) => what)
  )
}

/** Draws a link fault as an arrow, with a cross in the middle for a cut. A fault on a whole node circles the node. */
function faultFigure(ring: PlacedRing, faults: readonly Fault[]): Shape[] {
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
  const byLink = Map.groupBy(held, ({ from, to }) => `${from} ${to}`)
  const envelopes = [...byLink.values()].slice(0, MOST).flatMap(([first, ...others]) => {
    const chord = first === undefined ? null : chordOf(ring, first.from, first.to)
    if (first === undefined || chord === null) return []
    const spot = alongChord(chord, 0.45)
    const words = `${first.method}${others.length === 0 ? '' : ` +${others.length}`}`
    return [{ chord, spot, words, box: boxAround(spot, 24, 16) }]
  })
  const taken = envelopes.map(({ box }) => box)
  return envelopes.flatMap(({ chord, spot, words, box }) => {
    const arrow = arrowChord(chord, 6)
    // Inside the ring, because the nodes' labels are outside it.
    const label = placeBeside(ring.frame, box, { width: 6.5 * words.length, height: 14 }, taken)
    if (label !== null) taken.push(label)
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
      ...(label === null ? [] : backedText(label, words))
    ]
  })
}

/** The backing hides the ring's tick labels behind the text. */
const backedText = ({ x, y, width, height }: Box, words: string): Shape[] => [
  { tag: 'rect', fill: 'bg', attrs: { x: px(x), y: px(y), width, height, rx: 2 } },
  text({ x: x + width / 2, y: y + 11 }, words, { tone: 'fg' })
]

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
