import { expect, it } from 'vitest'
import { FAULT_KINDS } from '../text/faults'
import { figureProblem, figuresOf, firstTyped } from './fault-fields'

it('begins each kind with figures that it takes, and a delay with one that no deadline ends', () => {
  for (const { kind } of FAULT_KINDS)
    for (const figure of figuresOf(kind)) expect(figureProblem(figure, firstTyped(kind)), kind).toBeNull()
  // Both ways together it must stay under the usual deadline of a call, 300 ms.
  expect(2 * Number(firstTyped('delay').ms)).toBeLessThan(300)
})
