import { expect, test } from 'vitest'
import { keepNewest, BoundedMap } from './bounded-map'

test('the newest entries are kept, at least as many as were asked for and never twice as many', () => {
  const newest = new BoundedMap<number, string>(10)
  for (let i = 0; i < 1000; i++) {
    newest.set(i, `${i}`)
    const retained = [...newest.values()]
    expect(retained.length).toBeGreaterThanOrEqual(Math.min(i + 1, 10))
    expect(retained.length).toBeLessThanOrEqual(20)
    expect(retained.at(-1)).toBe(`${i}`)
  }
  expect(newest.get(990)).toBe('990')
  expect(newest.get(900)).toBeUndefined()
})

test('a map that is too large loses its oldest entries', () => {
  const map = new Map([...'abcde'].map((key) => [key, key]))
  keepNewest(map, 5)
  expect(map.size).toBe(5)
  keepNewest(map, 2)
  expect([...map.keys()]).toEqual(['d', 'e'])
})
