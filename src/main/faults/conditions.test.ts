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

test('a ring whose lost keys are still told is ideal all the same, and one that heals is not', () => {
  expect(holds({ ring: 'ideal' }, { ...FACTS, level: 'lost' })).toBe(true)
  expect(holds({ ring: 'lost' }, { ...FACTS, level: 'lost' })).toBe(true)
  expect(holds({ ring: 'lost' }, FACTS)).toBe(false)
  expect(holds({ ring: 'ideal' }, { ...FACTS, level: 'healing' })).toBe(false)
})
