import { expect, test } from 'vitest'
import { paint } from './paint'

test.each([
  ['rgb(1, 2, 3)', 1, 'rgb(1, 2, 3)', '1'],
  ['rgba(86, 180, 233, 0.13)', 1, 'rgb(86, 180, 233)', '0.13'],
  ['rgba(86, 180, 233, 0.2)', 0.5, 'rgb(86, 180, 233)', '0.1'],
  ['rgba(0, 0, 0, 0)', 1, 'none', '0'],
  ['color(srgb 1 0.2 0 / 0.8)', 1, 'rgb(255, 51, 0)', '0.8'],
  ['none', 0.5, 'none', '0.5']
])('%s at opacity %d is written as %s at opacity %s', (colour, opacity, fill, written) => {
  expect(paint('fill', colour, opacity)).toEqual({ fill, 'fill-opacity': written })
})
