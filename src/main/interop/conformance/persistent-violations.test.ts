import { expect, it } from 'vitest'
import type { RuleViolation } from '../../../shared/model'
import { Repeated } from './persistent-violations'

const flaw = (field: string, got = '1'): RuleViolation => ({
  method: 'Notify',
  field,
  expected: '2',
  got,
  says: 'is wrong'
})

it('takes a flaw for one when five looks in a row found it, and its neighbours were the same', () => {
  const repeated = new Repeated()
  const looks = (count: number, around: string): RuleViolation[][] =>
    Array.from({ length: count }, (_, i) => repeated.take([flaw('predecessor', String(i))], around))
  expect(looks(5, 'a b')).toEqual([[], [], [], [], [flaw('predecessor', '4')]])
  // Another neighbour: it may be on its way to know.
  expect(looks(4, 'a c').flat()).toEqual([])
  expect(repeated.take([], 'a c')).toEqual([])
  expect(looks(4, 'a c').flat()).toEqual([])
  expect(repeated.take([flaw('predecessor'), flaw('other')], 'a c')).toEqual([flaw('predecessor')])
})
