import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { inArc } from '../../shared/ring/ids'
import { covered, coveredFrom, overlaps, without } from './arcs'

const IDS = '0123456789abcdef'.split('')
const arc = fc.record({ start: fc.constantFrom(...IDS), end: fc.constantFrom(...IDS) })

describe('arcs', () => {
  test('the difference holds the ids that are in the arc and not in the hole', async () => {
    await fc.assert(
      fc.property(arc, arc, (whole, hole) => {
        const left = without(whole, hole)
        for (const id of IDS) {
          const expected = inArc(whole.start, id, whole.end) && !inArc(hole.start, id, hole.end)
          expect(left.filter((one) => inArc(one.start, id, one.end)).length).toBe(expected ? 1 : 0)
        }
      }),
      { numRuns: 300 }
    )
  })

  test('overlap when some id lies in both', async () => {
    await fc.assert(
      fc.property(arc, arc, (a, b) => {
        expect(overlaps(a, b)).toBe(IDS.some((id) => inArc(a.start, id, a.end) && inArc(b.start, id, b.end)))
      }),
      { numRuns: 300 }
    )
  })

  test('are covered by parts that hold all their ids', async () => {
    await fc.assert(
      fc.property(arc, fc.array(arc, { maxLength: 3 }), (whole, parts) => {
        const inside = IDS.filter((id) => inArc(whole.start, id, whole.end))
        const all = inside.every((id) => parts.some((one) => inArc(one.start, id, one.end)))
        expect(covered(whole, parts)).toBe(all)
      }),
      { numRuns: 300 }
    )
  })
})

test('adjacent arcs before an id are followed back to their start, at most once around', () => {
  const parts = (...pairs: string[]) => pairs.map(([start, end]) => ({ start: start as string, end: end as string }))
  expect(coveredFrom(parts('35', '13'), '5')).toBe('1')
  expect(coveredFrom(parts('35', '12'), '5')).toBe('3')
  expect(coveredFrom(parts('13'), '5')).toBeNull()
  expect(coveredFrom(parts('55'), '5')).toBe('5')
  expect(coveredFrom(parts('15', '51'), '5')).toBe('5')
  // None of them begins or ends at the id.
  expect(coveredFrom(parts('37', '73'), '5')).toBe('5')
  expect(coveredFrom(parts('37', '9b', 'b3'), '5')).toBe('9')
})
