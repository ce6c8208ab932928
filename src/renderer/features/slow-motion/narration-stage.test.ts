import { expect, test } from 'vitest'
import type { Narration } from '../../../shared/model/schemas/narration'
import type { PlacedRing } from '../../picture/figure/ring-model'
import { ringFrame } from '../../picture/geometry/frame'
import { narrationBackdrop, narrationSpace } from './narration-stage'

/** Whether the close-up's backdrop fills a stage of this size. */
function fillsStage(width: number, height: number): boolean {
  const frame = ringFrame(width, height, 16)
  const ring = { frame, model: { sides: [], spacing: [], bits: 8 } } as unknown as PlacedRing
  const shapes = narrationBackdrop(ring, { start: '10', subject: '20' } as Narration, narrationSpace(frame))
  return shapes.some(({ attrs }) => attrs?.['width'] === width && attrs['height'] === height)
}

test('the close-up hides the whole stage where it covers the circle, as on a phone with a panel open', () => {
  expect(fillsStage(390, 340)).toBe(true)
})

test('the ring stays visible around the close-up on a large stage', () => {
  expect(fillsStage(1440, 780)).toBe(false)
})
