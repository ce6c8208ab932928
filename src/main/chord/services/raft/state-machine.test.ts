import { expect, test } from 'vitest'
import { applied, found, type Registry } from './state-machine'

const set = (registry: Registry, name: string, index: number): Registry =>
  applied(registry, { kind: 'set', name, value: `${index}`, ttlMs: 0 }, index)

test('names are sorted, each with its last value', () => {
  const registry = ['service/b', 'config/x', 'service/a', 'config/x'].reduce(
    (all, name, i) => set(all, name, i + 1),
    [] as Registry
  )
  expect(registry.map(({ name, value }) => `${name} ${value}`)).toEqual(['config/x 4', 'service/a 3', 'service/b 1'])
  expect(found(registry, 'service/').map(({ name }) => name)).toEqual(['service/a', 'service/b'])
  expect(found(registry, 'service/a')).toHaveLength(1)
})

test('a renewed item survives the expiry of its previous value', () => {
  const registry = set(set([], 'service/a', 1), 'service/a', 2)
  expect(applied(registry, { kind: 'delete', name: 'service/a', setAt: 1 }, 3)).toEqual(registry)
  expect(applied(registry, { kind: 'delete', name: 'service/a', setAt: 2 }, 3)).toEqual([])
  expect(applied(registry, { kind: 'delete', name: 'service/a', setAt: 0 }, 3)).toEqual([])
})
