import { describe, expect, test } from 'vitest'
import { seededIds, turnOfId } from '../test/seeded-ring'
import { ringFrame } from './frame'
import { type LabelRequest, placeLabels } from './labels'
import { shortestTurn, tooNear } from './polar'
import { evenSpacing, shownTurn } from './spacing'

const requests = (
  count: number,
  change: (index: number) => Partial<LabelRequest> = () => ({}),
  even = false
): LabelRequest[] => {
  const turns = seededIds(count).map(turnOfId)
  const spacing = even ? evenSpacing(turns) : []
  return turns.map((turn, index) => ({
    id: String(index),
    turn: shownTurn(spacing, turn),
    width: 30,
    height: 14,
    interest: 0,
    leaderStart: 250,
    ...change(index)
  }))
}

describe.each([
  [840, 644],
  [504, 476]
])('labels on a stage of %i × %i', (width, height) => {
  test.each([0, 1, 2, 8, 16, 64, 256])('%i nodes: no label touches another or leaves the stage', (count) => {
    for (const even of [false, true]) {
      const frame = ringFrame(width, height, count)
      const placed = placeLabels(requests(count, undefined, even), frame)
      for (const [index, a] of placed.entries()) {
        expect(a.box.x >= 0 && a.box.y >= 0 && a.box.x + a.box.width <= width && a.box.y + a.box.height <= height).toBe(
          true
        )
        for (const b of placed.slice(index + 1)) expect(tooNear(a.box, b.box, 0, 0)).toBe(false)
      }
      if (count <= 16) expect(placed).toHaveLength(count)
      else expect(placed.length).toBeGreaterThan(20)
    }
  })
})

describe('labels', () => {
  const frame = ringFrame(840, 644, 256)

  test('labels with a higher priority are placed when not all fit', () => {
    const special = new Set(['3', '4', '5', '200'])
    const placed = placeLabels(
      requests(256, (index) => ({ interest: special.has(String(index)) ? 50 + index : 0 })),
      frame
    )
    const ids = new Set(placed.map((label) => label.id))
    for (const id of special) expect(ids).toContain(id)
  })

  test('crowded labels keep the order of their nodes, and gaps of 9 × 3', () => {
    const crowd = [0.12, 0.121, 0.122, 0.123].map((turn, index) => ({
      id: String(index),
      turn,
      width: 30,
      height: 14,
      interest: 1,
      leaderStart: 250
    }))
    const placed = placeLabels(crowd, frame).sort((a, b) => Number(a.id) - Number(b.id))
    expect(placed).toHaveLength(4)
    for (const [index, label] of placed.slice(1).entries()) {
      expect(shortestTurn(placed[index]?.turn ?? 0, label.turn)).toBeGreaterThan(0)
      expect(tooNear(placed[index]?.box ?? label.box, label.box, 8.5, 2.5)).toBe(false)
    }
  })

  test('a label under a control is left out', () => {
    const one = requests(1)
    const [free] = placeLabels(one, frame)
    expect(free).toBeDefined()
    expect(placeLabels(one, frame, free === undefined ? [] : [free.box])).toEqual([])
  })

  test('the role is above the name', () => {
    const [label] = placeLabels(
      requests(1, () => ({ above: 13, height: 27, interest: 80 })),
      frame
    )
    expect((label?.middle.y ?? 0) - (label?.box.y ?? 0)).toBe(20)
  })
})

test('a selection reuses the pushed positions, and gives the same labels as a fresh placement', () => {
  let boxes = 0
  const { centre, ...rest } = ringFrame(1440, 816, 64)
  // Each position that is tried reads the centre.
  const frame = {
    ...rest,
    get centre() {
      boxes++
      return centre
    }
  }
  placeLabels(requests(64), frame)
  const pushing = boxes
  const selected = requests(64, (index) => (index === 7 ? { interest: 100, leaderStart: 256 } : {}))
  expect(placeLabels(selected, frame)).toEqual(placeLabels(selected, { ...rest, centre }))
  expect(boxes - pushing).toBeLessThan(pushing / 10)
  const wider = requests(64, (index) => (index === 7 ? { width: 70 } : {}))
  expect(placeLabels(wider, frame)).toEqual(placeLabels(wider, { ...rest, centre }))
})

test.each([0.2, 0.25, 0.7])(
  'a key’s name that is wider than the margin moves inside the ring at %d of a turn',
  (turn) => {
    const frame = ringFrame(390, 500, 16)
    const request = {
      id: 'key',
      turn,
      width: 90,
      height: 28,
      interest: 90,
      leaderStart: frame.radius,
      mayBeInside: true
    }
    const [{ box }] = placeLabels([request], frame) as [ReturnType<typeof placeLabels>[number]]
    for (const x of [box.x, box.x + box.width])
      for (const y of [box.y, box.y + box.height])
        expect(Math.hypot(x - frame.centre.x, y - frame.centre.y)).toBeLessThan(frame.radius - 6)
  }
)

test("a key's leader line does not cross its own label, anywhere on the ring", () => {
  const frame = ringFrame(1120, 816, 16)
  for (let turn = 0; turn < 1; turn += 1 / 200) {
    const node = { id: 'node', turn: turn + 0.001, width: 30, height: 14, interest: 0, leaderStart: frame.radius + 9 }
    const { box, leader } = placeLabels(
      [{ ...node, id: 'key', turn, width: 73, height: 28, interest: 90 }, node],
      frame
    )[0]!
    const points = [0, 1].flatMap((part) => {
      const [from, to] = [leader[part]!, leader[part + 1]!]
      return [0.25, 0.5, 0.75, 1].map((t) => ({ x: from.x + t * (to.x - from.x), y: from.y + t * (to.y - from.y) }))
    })
    expect(points.filter((point) => tooNear(box, { ...point, width: 0, height: 0 }, -0.01, -0.01))).toEqual([])
  }
})
