/** Released field numbers and enum values keep their meaning forever, or stay reserved (docs/internals/releasing.md). */
import { Enum, Root, Type } from 'protobufjs'
import { expect, test } from 'vitest'
import RELEASED from './released-numbers.json'

/** `1-3 5` as 1, 2, 3 and 5. */
const numbersOf = (ranges: string): number[] =>
  ranges.split(' ').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number)
    return Array.from({ length: last - first + 1 }, (_, i) => first + i)
  })

test('every released field and enum number is still in use or reserved', () => {
  const root = new Root().loadSync(['ring', 'storage', 'replicas'].map((name) => `proto/${name}.proto`))
  root.resolveAll()
  const free = Object.entries(RELEASED).flatMap(([name, ranges]) => {
    const found = root.lookup(name, [Type, Enum])
    const used = found instanceof Type ? found.fieldsById : found instanceof Enum ? found.valuesById : null
    if (used === null) return []
    const { reserved } = found as Type | Enum
    // The library's own `isReservedId` leaves out the last number of a range.
    const isReserved = (number: number): boolean =>
      reserved?.some((one) => typeof one !== 'string' && one[0]! <= number && number <= one[1]!) === true
    return numbersOf(ranges).flatMap((number) => (number in used || isReserved(number) ? [] : [`${name} ${number}`]))
  })
  expect(free).toEqual([])
})
