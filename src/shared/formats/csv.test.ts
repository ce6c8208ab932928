import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { csvLine, fromCell } from './csv'

const TEXTS = [
  '=1+1',
  '+1',
  '-5',
  '@sum',
  '\ttab',
  '0012',
  '73928e05',
  '1e3',
  '1234567890123456',
  '1-2',
  '3/4/2020',
  'MAR1',
  'MARCH1',
  '1 May',
  'Sept-2',
  'mar3',
  'sept2',
  '3 December 2026',
  '(5)',
  '$5',
  '5 pm',
  'true'
]

test.each([...TEXTS, "'=1", "''0012"])('%j is marked as text, and read back as it was', (text) => {
  const cell = csvLine([text]).trimEnd().replace(/^"|"$/g, '')
  expect(cell).toBe(`'${text}`)
  expect(fromCell(cell)).toBe(text)
})

test.each(['', 'plain', '12', "'tis", 'a,b', '4f2ab', 'Berlin 2020'])('%j stays as it is', (text) => {
  expect(csvLine([text])).toBe(text.includes(',') ? `"${text}"\r\n` : `${text}\r\n`)
  expect(fromCell(text)).toBe(text)
})

test.each(['marcus', 'novak', 'janedoe', 'May', 'marmot42', 'Decentralized 2', '2 octopuses'])(
  'the name %s gets no mark, and loses that of an older file',
  (name) => {
    expect(csvLine([name])).toBe(`${name}\r\n`)
    expect([`'${name}`, `''${name}`].map(fromCell)).toEqual([name, `'${name}`])
  }
)

test('every text is read back as it was written', async () => {
  const part = fc.constantFrom("'", 'mar', 'cus', '1', '0', '-', ' ', '=', 'true')
  await fc.assert(
    fc.property(fc.string({ unit: part, maxLength: 4 }), (text) => fromCell(csvLine([text]).slice(0, -2)) === text),
    { numRuns: 2000, examples: [["'marcus"], ["''may"]] }
  )
})

test('numbers stay numbers, except those that a spreadsheet would round', () => {
  expect(csvLine([-5, 0.5, 12, null, true])).toBe('-5,0.500,12,,true\r\n')
  expect(csvLine([999_999_999_999_999, 2_910_926_969_765_891])).toBe("999999999999999,'2910926969765891\r\n")
})
