import { expect, test } from 'vitest'
import type { FaultView } from '../../../shared/model/fault'
import type { HeldView } from '../../../shared/model/held-messages'
import { faultMarks, keyMarkNames, ringMarks } from './drawn-marks'
import { heldFigure } from '../../picture/figure/faults'
import { flightChord, moveLines } from '../../picture/figure/moves'
import { KEY_LABEL, ringLabels } from '../../picture/figure/ring-labels'
import { type MovingArc, type PlacedRing, placeRing, type RingModel } from '../../picture/figure/ring-model'
import { ringNodes } from '../../picture/figure/ring-node'
import type { Shape } from '../../picture/figure/shape'
import { boxAround, boxesAlong } from '../../picture/geometry/beside'
import { ringFrame } from '../../picture/geometry/frame'
import { type Box, tooNear } from '../../picture/geometry/polar'
import { PICTURED_IDS, pictureLookup } from '../../picture/test/pictured'
import { idealViews, seededModel } from '../../picture/test/seeded-ring'

const VIEWS = idealViews(PICTURED_IDS)
const idAt = (index: number): string => PICTURED_IDS[index % PICTURED_IDS.length] ?? ''

const placed = (change: Partial<RingModel> = {}, frame = ringFrame(880, 516, 16)): PlacedRing =>
  placeRing(seededModel(16, { nodes: ringNodes(VIEWS, 160, []), ...change }), frame)

const copying = (from: string, to: string): MovingArc => ({
  transfer: `${from} ${to}`,
  cause: 'repair',
  from,
  to,
  start: 0,
  end: 0.1,
  keys: 12,
  ended: false,
  isHandedOver: false,
  isNarrated: false
})

const textBoxes = (shapes: readonly Shape[]): Box[] =>
  shapes
    .filter(({ tag }) => tag === 'text')
    .map(({ attrs, runs = [] }) =>
      boxAround({ x: Number(attrs.x), y: Number(attrs.y) - 4 }, 5.5 * (runs[0]?.text.length ?? 0), 11)
    )

const overlap = (some: readonly Box[], others: readonly Box[]): boolean =>
  some.some((box) => others.some((other) => tooNear(box, other, 0, 0)))

test('the legend of an idle ring lists only the key bars', () => {
  expect([...ringMarks(placed()), ...keyMarkNames(placed())]).toEqual(['bars'])
  expect(keyMarkNames(placed({ density: [] }))).toEqual([])
})

test('the legend names the marks of a selection, of a hop without an answer, and of any stale pointer', () => {
  expect(ringMarks(placed({ selected: idAt(3) }))).toEqual(['selected', 'owned', 'finger', 'neighbour'])
  const lookup = pictureLookup()
  const path = lookup.path.map((hop, index) => ({ ...hop, ok: index < 2 }))
  expect(ringMarks(placed({ lookup: { ...lookup, path } }))).toEqual(['hop', 'lostHop', 'key'])
  const views = VIEWS.map((view, index) => (index === 4 ? { ...view, state: 'crashed' as const } : view))
  expect(ringMarks(placed({ nodes: ringNodes(views, 160, []) }))).toEqual(['stale'])
})

test('the legend names the marks of faults', () => {
  const marksOf = (what: object) => faultMarks(placed(), [{ state: 'on', what } as FaultView], [])
  expect(marksOf({ kind: 'cut', from: idAt(0), to: idAt(5) })).toEqual(['cut'])
  expect(marksOf({ kind: 'delay', from: idAt(0), to: idAt(5), ms: 9 })).toEqual(['faultyLink'])
  expect(marksOf({ kind: 'delay', from: idAt(0), to: null, ms: 9 })).toEqual(['faultyNode'])
})

test('no travelling copy covers a label of copies', () => {
  for (let at = 0; at < PICTURED_IDS.length; at++) {
    const moves = [1, 2, 3].map((step) => copying(idAt(at), idAt(at + step)))
    const ring = placed({ moves })
    const labels = textBoxes(moveLines(ring))
    expect(labels.length).toBeGreaterThan(0)
    expect(overlap(labels, moves.flatMap((move) => flightChord(ring, move) ?? []).flatMap(boxesAlong))).toBe(false)
  }
})

test('the label of a held message keeps clear of the labels of nodes on a small stage', () => {
  const ring = placed({}, ringFrame(880, 300, 16))
  const nodeLabels = ringLabels(ring).map(({ place }) => place.box)
  for (let at = 0; at < PICTURED_IDS.length; at++) {
    const labels = textBoxes(heldFigure(ring, [{ from: idAt(at), to: idAt(at + 2), method: 'notify' } as HeldView]))
    expect(labels).toHaveLength(1)
    expect(overlap(labels, nodeLabels)).toBe(false)
  }
})

test('the label of a key with a short name is wide enough for its id', () => {
  const label = ringLabels(placed({ lookup: { ...pictureLookup(), key: 'a' } })).find(({ id }) => id === KEY_LABEL)
  // Monospaced letters are 0.6 of the font's size wide.
  expect(label?.place.box.width).toBeGreaterThanOrEqual('key d90a'.length * 11 * 0.6)
})
