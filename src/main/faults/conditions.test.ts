import { expect, test } from 'vitest'
import { type RingFacts, holds } from './conditions'

const FACTS: RingFacts = {
  level: 'ideal',
  live: 4,
  joining: 0,
  keys: 10,
  lostKeys: 0,
  movingTransfers: 0,
  shortKeys: 0,
  predicates: [],
  stateOf: () => null,
  servicesOf: () => undefined
}

test('a ring that still reports lost keys counts as ideal, and a healing one does not', () => {
  expect(holds({ ring: 'ideal' }, { ...FACTS, level: 'lost' })).toBe(true)
  expect(holds({ ring: 'lost' }, { ...FACTS, level: 'lost' })).toBe(true)
  expect(holds({ ring: 'lost' }, FACTS)).toBe(false)
  expect(holds({ ring: 'ideal' }, { ...FACTS, level: 'healing' })).toBe(false)
})
