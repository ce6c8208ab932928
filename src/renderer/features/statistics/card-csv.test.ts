import { expect, test } from 'vitest'
import { csvOfAll, csvOfCard } from './card-csv'
import type { Figures } from './use-cards'

const card = { note: '', bars: null, empty: '', words: String }
const LIST: Figures = {
  ...card,
  title: 'Now',
  heads: ['figure', 'value'],
  rows: [
    ['calls/s', '2,000'],
    ['host lag', '–']
  ],
  quantities: [
    ['calls/s', 2000, 'calls/s'],
    ['host lag', null, 'ms']
  ]
}
const TABLE: Figures = {
  ...card,
  title: 'Lag',
  heads: ['second', 'p50', 'p99'],
  unit: 'ms',
  rows: [['3', '4.60', '5.00']]
}

test('all cards have plain numbers, and the unit in its own column', () => {
  expect(csvOfAll([LIST, TABLE]).split('\n')).toEqual([
    'statistic,name,value,unit',
    'Now,calls/s,2000,calls/s',
    'Now,host lag,,ms',
    'Lag: p50,3,4.600,ms',
    'Lag: p99,3,5,ms'
  ])
})

test('so has a single card', () => {
  expect(csvOfCard(LIST)).toBe('figure,value,unit\ncalls/s,2000,calls/s\nhost lag,,ms')
  expect(csvOfCard(TABLE)).toBe('second,p50,p99\n3,4.600,5')
})
