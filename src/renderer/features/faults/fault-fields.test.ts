import { expect, it } from 'vitest'
import { FAULT_KINDS } from '../../state/text/faults'
import { figureProblem, figuresOf, firstTyped } from './fault-fields'

it('starts each kind with valid values, and a delay with one that causes no timeout', () => {
  for (const { kind } of FAULT_KINDS)
    for (const figure of figuresOf(kind)) expect(figureProblem(figure, firstTyped(kind)), kind).toBeNull()
  // The round trip must stay under the default call deadline of 300 ms.
  expect(2 * Number(firstTyped('delay').ms)).toBeLessThan(300)
})
