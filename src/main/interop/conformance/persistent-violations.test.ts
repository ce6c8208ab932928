import { expect, it } from 'vitest'
import type { RuleViolation } from '../../../shared/model/types'
import { Repeated } from './persistent-violations'

const violation = (field: string, got = '1'): RuleViolation => ({
  method: 'Notify',
  field,
  expected: '2',
  got,
  says: 'is wrong'
})

it('reports a violation that five consecutive checks found while the neighbours stayed the same', () => {
  const repeated = new Repeated()
  const checks = (count: number, around: string): RuleViolation[][] =>
    Array.from({ length: count }, (_, i) => repeated.take([violation('predecessor', String(i))], around))
  expect(checks(5, 'a b')).toEqual([[], [], [], [], [violation('predecessor', '4')]])
  // The neighbours changed, and the node may not have noticed yet.
  expect(checks(4, 'a c').flat()).toEqual([])
  expect(repeated.take([], 'a c')).toEqual([])
  expect(checks(4, 'a c').flat()).toEqual([])
  expect(repeated.take([violation('predecessor'), violation('other')], 'a c')).toEqual([violation('predecessor')])
})
