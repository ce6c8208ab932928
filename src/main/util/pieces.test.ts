import { expect, test } from 'vitest'
import { addPiece, inPieces } from './pieces'

test('data with long lists and strings is the same after reassembly', () => {
  const records = Array.from({ length: 5000 }, (_, i) => ({ key: `key-${i}`, value: 'x'.repeat(200), holders: ['a'] }))
  const packed = Array.from({ length: 100 }, (_, i) => `${i}`.padEnd(100_000))
  const text = '€'.repeat(2_000_000)
  const whole = { id: 1, value: { records, few: [1, 2], packed, none: null }, text, word: 'x' }
  const apart = inPieces(whole)
  const pieces = [...(apart?.pieces ?? [])]
  expect(apart?.rest).toEqual({ ...whole, text: '', value: { ...whole.value, records: [], packed: [] } })
  expect(pieces.length).toBeGreaterThan(5)
  for (const piece of pieces) addPiece(apart?.rest, piece)
  expect(apart?.rest).toEqual(whole)
  // The sender's data is unchanged.
  expect(whole.value.records).toHaveLength(5000)
})

test('short data stays whole', () => {
  expect(inPieces({ t: 'answer', value: { nodes: [1, 2, 3], at: new Uint8Array(1000) } })).toBeNull()
})
