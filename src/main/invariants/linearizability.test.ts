import { existsSync, readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { isLinearizable, judge, type Operation, type Value } from './linearizability'
import { explain } from './linearizability-explain'
import { search } from './linearizability-search'

function write(value: Value, startMs: number, endMs: number): Operation {
  return { kind: 'write', value, startMs, endMs }
}

function read(value: Value, startMs: number, endMs: number): Operation {
  return { kind: 'read', value, startMs, endMs }
}

const right: Record<string, Operation[]> = {
  'nothing was ever written': [read(null, 0, 1)],
  'sequential operations': [write('a', 0, 1), read('a', 2, 3), write(null, 4, 5), read(null, 6, 7)],
  'a read concurrent with a write sees the old value': [
    write('a', 0, 1),
    write('b', 2, 9),
    read('a', 3, 4),
    read('b', 5, 6)
  ],
  'two writes at once, in either order': [write('a', 0, 5), write('b', 0, 5), read('a', 6, 7)],
  'the write that ended first is the later one': [write('a', 0, 9), write('b', 1, 2), read('b', 3, 4), read('a', 5, 6)],
  'an unknown write takes effect late': [
    write('a', 0, 1),
    write('b', 2, Infinity),
    read('a', 5, 6),
    read('b', 90, 91),
    read('b', 92, 93)
  ],
  'an unknown write takes no effect': [write('a', 0, 1), write('b', 2, Infinity), read('a', 5, 6)],
  'an unknown delete takes effect late': [
    write('a', 0, 1),
    write(null, 2, Infinity),
    read('a', 5, 6),
    read(null, 7, 8),
    write('c', 9, 10),
    read('c', 11, 12)
  ],
  'two unknown deletes take two values away': [
    write(null, 0, Infinity),
    write(null, 0, Infinity),
    write('a', 1, 2),
    read(null, 3, 4),
    write('b', 5, 6),
    read(null, 7, 8)
  ],
  'a loss takes the newest write away': [
    write('a', 0, 1),
    write('b', 2, 3),
    { kind: 'loss', value: null, startMs: 4, endMs: 5 },
    read(null, 6, 7),
    write('c', 8, 9),
    read('c', 10, 11)
  ]
}

const wrong: Record<string, { history: Operation[]; bad: Operation }> = {
  'an old value after a newer one was acknowledged': {
    history: [write('a', 0, 1), write('b', 2, 3), read('a', 4, 5)],
    bad: read('a', 4, 5)
  },
  'a value that was never written': { history: [read('x', 0, 1)], bad: read('x', 0, 1) },
  'a value before it was written': { history: [read('a', 0, 1), write('a', 2, 3)], bad: read('a', 0, 1) },
  'an unknown value before it was written': {
    history: [read('a', 0, 1), write('a', 2, Infinity)],
    bad: read('a', 0, 1)
  },
  'a deleted value that comes back': {
    history: [write('a', 0, 1), write(null, 2, 3), read(null, 4, 5), read('a', 6, 7)],
    bad: read('a', 6, 7)
  },
  'nothing where a value was acknowledged': {
    history: [write('a', 0, 1), read(null, 2, 3)],
    bad: read(null, 2, 3)
  },
  'new, old, new during one write': {
    history: [write('a', 0, 1), write('b', 2, 20), read('b', 3, 4), read('a', 5, 6), read('b', 7, 8)],
    bad: read('a', 5, 6)
  },
  'one unknown delete takes two values away': {
    history: [write(null, 0, Infinity), write('a', 1, 2), read(null, 3, 4), write('b', 5, 6), read(null, 7, 8)],
    bad: read(null, 7, 8)
  },
  'a retry that comes after a later write and wins': {
    history: [write('a', 0, 9), read('a', 1, 2), write('b', 3, 4), read('b', 5, 6), read('a', 10, 11)],
    bad: read('a', 10, 11)
  },
  'a value that shows again after a loss was overwritten': {
    history: [write('a', 0, 1), { kind: 'loss', value: null, startMs: 2, endMs: 3 }, read(null, 4, 5), read('a', 6, 7)],
    bad: read('a', 6, 7)
  }
}

describe('histories known to be right', () => {
  test.each(Object.entries(right))('%s', (_, history) => {
    expect(judge(history)).toEqual({ violations: [], undecided: false })
  })
})

describe('histories known to be wrong', () => {
  test.each(Object.entries(wrong))('%s', (_, { history, bad }) => {
    expect(judge(history).violations.map(({ operation }) => operation)).toEqual([bad])
  })
})

test('a violation says what could have been read', () => {
  expect(judge([write('a', 0, 1), write('b', 2, 3), read('a', 4, 5)]).violations[0]?.allowed).toEqual(['b'])
})

/** Too concurrent for the search: each write has a late read, and the loss rules out pruning. */
const CONTENDED: Operation[] = [
  { kind: 'loss', value: null, startMs: 0, endMs: 10 },
  ...Array.from({ length: 24 }, (_, i) => [write(`v${i}`, 0, 10), read(`v${i}`, 20, 30)]).flat()
]

test('a search that exceeds its limit is undecided', () => {
  expect(judge(CONTENDED, null, 50).undecided).toBe(true)
  expect(() => isLinearizable(CONTENDED)).toThrow('too concurrent')
})

test('an undecided piece does not hide a later violation', () => {
  const history = [...CONTENDED, write('a', 40, 41), write('b', 42, 43), read('a', 44, 45)]
  const { violations, undecided } = judge(history, null, 50)
  expect([violations.at(-1)?.operation, undecided]).toEqual([read('a', 44, 45), true])
})

/** A correct register with about 50 operations in flight at all times. */
function busyHistory(length: number, deleteShare: number): Operation[] {
  let seed = 1
  const random = (): number => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647
  let held: Value = null
  return Array.from({ length }, (_, atMs) => {
    const [startMs, endMs, drawn] = [atMs - random() * 50, atMs + random() * 50, random()]
    if (drawn < 0.5) return read(held, startMs, endMs)
    held = drawn < 0.5 + deleteShare ? null : `v${atMs}`
    return write(held, startMs, endMs)
  })
}

test.each([
  [100_000, 0],
  [5000, 0.05]
])('decides %i operations of 50 clients, with a share of %d deletes', (length, deleteShare) => {
  const history = busyHistory(length, deleteShare)
  expect(judge(history)).toEqual({ violations: [], undecided: false })
  const stale = read(history.find(({ value }) => value !== null)?.value ?? null, length, length + 1)
  expect(judge([...history, stale])).toMatchObject({ violations: [{ operation: stale }], undecided: false })
})

/** The verdict of the search alone. */
function searchAccepts(history: readonly Operation[], initial: Value = null): boolean {
  const steps = search(history, initial, 50_000)
  let step = steps.next()
  while (step.done !== true) step = steps.next()
  expect(step.value.undecided).toBe(false)
  return step.value.violations.length === 0
}

interface KnownHistory {
  name: string
  linearizable: boolean
  initial: Value
  keys: Record<string, { kind: 'read' | 'write'; value: Value; start: number; end: number | null }[]>
}

/** Histories with Porcupine's verdicts. They are not part of this repository. */
const KNOWN = '../shared/histories/derived-read-write.jsonl'

test.runIf(existsSync(KNOWN))('the zone test and the search agree with Porcupine', () => {
  for (const line of readFileSync(KNOWN, 'utf8').trim().split('\n')) {
    const { name, linearizable, initial, keys } = JSON.parse(line) as KnownHistory
    const histories = Object.values(keys).map((operations) =>
      operations.map(({ kind, value, start, end }) => ({ kind, value, startMs: start, endMs: end ?? Infinity }))
    )
    const verdicts = [isLinearizable, searchAccepts].map((accepts) => histories.every((one) => accepts(one, initial)))
    expect(verdicts, name).toEqual([linearizable, linearizable])
  }
})

test.each([
  [
    'an old value after a newer one was acknowledged',
    'a client read "a" at 0.0040 s, although a client had written "a" by 0.0010 s, and then a client had written "b" by 0.0030 s'
  ],
  ['a value that was never written', 'although no client wrote that value'],
  ['a value before it was written', 'began to write it only at 0.0020 s'],
  ['a deleted value that comes back', 'and then a client had deleted the key by 0.0030 s'],
  ['nothing where a value was acknowledged', 'had written "a" by 0.0010 s and no client deleted it afterwards'],
  ['new, old, new during one write', 'and then a client had read "b" by 0.0040 s'],
  ['one unknown delete takes two values away', 'no order of the preceding writes and deletes']
])('explains %s by operations that are not linearizable on their own', (name, words) => {
  const { history } = wrong[name]!
  const { text, operations } = explain(history, judge(history).violations[0]!.operation)
  expect(text).toContain(words)
  expect(isLinearizable(operations)).toBe(false)
})

/** Brute force over all orders: slow, but too simple to be wrong. */
function hasOrder(history: readonly Operation[], held: Value = null): boolean {
  const must = history.filter((one) => one.endMs !== Infinity)
  if (must.length === 0) return true
  const firstEndMs = Math.min(...must.map((one) => one.endMs))
  return history.some((one, i) => {
    if (one.startMs > firstEndMs) return false
    if (one.kind === 'read' && one.value !== held) return false
    return hasOrder(
      history.filter((_, j) => j !== i),
      one.kind === 'write' ? one.value : held
    )
  })
}

const someHistory = fc
  .array(
    fc.record({
      kind: fc.constantFrom('read' as const, 'write' as const),
      choice: fc.nat(3),
      startMs: fc.nat(12),
      tookMs: fc.oneof(fc.nat(6), fc.constant(Infinity))
    }),
    { maxLength: 7 }
  )
  .map((drawn) =>
    drawn.map(({ kind, choice, startMs, tookMs }, i): Operation => {
      // A read returns null or a written value; an unanswered read has no effect.
      const value = choice === 0 ? null : kind === 'write' ? `v${i}` : `v${(i + choice) % drawn.length}`
      return { kind, value, startMs, endMs: startMs + (kind === 'read' ? Math.min(tookMs, 6) : tookMs) }
    })
  )

test('agrees with trying every order', async () => {
  await fc.assert(
    fc.property(someHistory, (history) => {
      expect([isLinearizable(history), searchAccepts(history)]).toEqual([hasOrder(history), hasOrder(history)])
      const withoutDeletes = history.filter(({ kind, value }) => kind === 'read' || value !== null)
      expect(isLinearizable(withoutDeletes)).toBe(hasOrder(withoutDeletes))
    }),
    { numRuns: 3000 }
  )
})

/** The history of a correct register that applies each operation at a distinct instant, with some responses lost. */
const honest = fc
  .array(fc.record({ at: fc.nat(1000), before: fc.nat(40), after: fc.nat(40), act: fc.nat(9), lost: fc.boolean() }), {
    maxLength: 60
  })
  .map((steps) => {
    let held: Value = null
    return [...steps]
      .sort((a, b) => a.at - b.at)
      .map(({ at, before, after, act, lost }, i): Operation => {
        // The effects are spaced apart, so they happen in list order.
        const atMs = at + i / 100
        const times = { startMs: atMs - before, endMs: atMs + after }
        if (act < 5) return { kind: 'read', value: held, ...times }
        held = act === 9 ? null : `v${i}`
        return { kind: 'write', value: held, startMs: times.startMs, endMs: lost ? Infinity : times.endMs }
      })
  })

test('finds nothing wrong with a correct register', async () => {
  await fc.assert(
    fc.property(honest, (history) => {
      expect(judge(history)).toEqual({ violations: [], undecided: false })
    }),
    { numRuns: 500 }
  )
})
