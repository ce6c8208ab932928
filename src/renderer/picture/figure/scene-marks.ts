/** What a step of a walkthrough or a route draws on the ring itself: ranges, fingers, keys in flight and messages. */
import { type Id, idSpace, turnOf } from '../../../shared/ring/ids'
import type { Scene } from '../../../shared/walkthrough/types'
import { clearance, type PlacedRing } from './ring-model'
import { circle, filled, type Shape, stroked } from './shape'
import { arcArrow, diamondPath, sectorPath } from '../geometry/arcs'
import { alongChord, arrowChord, type Chord, chordBetween, trimmedChord } from '../geometry/chords'
import { clockwise, pointAt, shortestTurn } from '../geometry/polar'
import { shownTurn } from '../geometry/spacing'
import { type Entering, pill } from './close-up'

const MAX_DOTS = 5

/** The display position of an id, whether or not a node is drawn there. */
export const turnOn = ({ model }: PlacedRing, id: Id): number =>
  shownTurn(model.spacing, turnOf(idSpace(model.bits), id))

/** Shades exactly the step's ranges. */
export function rangeFigure(ring: PlacedRing, { ranges = [] }: Scene): Shape[] {
  const { centre, radius } = ring.frame
  return ranges.map(([start, end]) => {
    const from = turnOn(ring, start)
    const sector = { from, to: from + (clockwise(from, turnOn(ring, end)) || 0.9999) }
    return filled(sectorPath(centre, radius - 11, radius + 11, sector), 'move', 0.3)
  })
}

/** An arrow along the ring for each transfer, and dots that follow it. */
export function flightFigure(ring: PlacedRing, { flights = [] }: Pick<Scene, 'flights'>): Entering[] {
  const { centre } = ring.frame
  return flights.flatMap(({ from, to, keys }, lane) => {
    const [start, end] = [turnOn(ring, from), turnOn(ring, to)]
    const radius = ring.frame.radius - 18 - 9 * lane
    const sweep = shortestTurn(start, end)
    const arrow = arcArrow(centre, radius, start, end, { atStart: 0, atEnd: 5, head: 8, sweep })
    const track = arrow === null ? [] : [stroked(arrow.line, 'move', 1.5), filled(arrow.head, 'move')]
    const dots = Array.from({ length: Math.min(keys, MAX_DOTS) }, (_, order) => ({
      shapes: [circle(pointAt(centre, radius, end), 4, { fill: 'move' })],
      dx: 0,
      order,
      orbit: { centre, turns: sweep }
    }))
    return [{ shapes: track, dx: 0, order: 0 }, ...dots]
  })
}

function chordOf(ring: PlacedRing, ends: readonly [Id, Id], depth: number): Chord | null {
  const [from, to] = ends.map((id) => ring.byId.get(id))
  if (from === undefined || to === undefined || from === to) return null
  const chord = chordBetween(ring.frame.centre, from.point, to.point, depth)
  return trimmedChord(chord, clearance(ring, from), clearance(ring, to) + 2)
}

/** The pointer that the step follows, in green, and its messages. A reply is dashed, and bends more than a request. */
export function messageFigure(
  ring: PlacedRing,
  { pointer, messages = [] }: Pick<Scene, 'pointer' | 'messages'>
): Shape[] {
  const followed = pointer === undefined ? null : chordOf(ring, pointer, 1)
  const green = followed === null ? null : arrowChord(followed, 10)
  const drawn = messages.flatMap(({ from, to, label, kind }) => {
    const chord = chordOf(ring, [from, to], kind === 'reply' ? 0.3 : 0.7)
    if (chord === null) return []
    const tone = kind === 'failed' ? 'bad' : 'accent'
    const { line, head } = arrowChord(chord, 12)
    const arrow = [stroked(line, tone, 2, kind === 'request' ? {} : { 'stroke-dasharray': '5 4' }), filled(head, tone)]
    return [{ arrow, name: pill(alongChord(chord, 0.35), label, tone, 12) }]
  })
  return [
    ...(green === null ? [] : [stroked(green.line, 'ok', 2), filled(green.head, 'ok')]),
    ...drawn.flatMap(({ arrow }) => arrow),
    ...drawn.flatMap(({ name }) => name)
  ]
}

/** The fingers that a node did not choose. */
export function fingerFigure(ring: PlacedRing, { fingers, pointer }: Pick<Scene, 'fingers' | 'pointer'>): Shape[] {
  const from = ring.byId.get(fingers?.node ?? '')?.node
  if (from === undefined) return []
  return [...new Set(from.fingers.map(({ node }) => node))].flatMap((id) => {
    const chord = id === pointer?.[1] ? null : chordOf(ring, [from.id, id], 1)
    if (chord === null) return []
    const { line, head } = arrowChord(chord, 7)
    return [stroked(line, 'line-3', 1), filled(head, 'line-3')]
  })
}

/** How far inside the ring the copies of a written key lie, px. */
const COPY_INSET_PX = 22

/** A copy of the written key beside each node that has stored it. The copies travel there from the node that served it. */
export function storedFigure(ring: PlacedRing): Entering[] {
  const { stored } = ring.model
  if (stored === null) return []
  const { centre, radius } = ring.frame
  const start = turnOn(ring, stored.server)
  return [stored.server, ...stored.peers].map((node, order) => {
    const turn = turnOn(ring, node)
    const point = pointAt(centre, radius - COPY_INSET_PX, turn)
    const diamond = diamondPath(point, 14)
    const copy = stored.lookup.op === 'put' ? filled(diamond, 'accent') : stroked(diamond, 'accent', 1.5)
    const shapes = [filled(diamondPath(point, 20), 'bg'), copy]
    return { shapes, dx: 0, order, orbit: { centre, turns: shortestTurn(start, turn) } }
  })
}
