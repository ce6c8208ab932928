import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { isLinearizable, judge, type Operation, type Value } from './linearizability'

function write(value: Value, startMs: number, endMs: number): Operation {
  return { kind: 'write', value, startMs, endMs }
}

function read(value: Value, startMs: number, endMs: number): Operation {
  return { kind: 'read', value, startMs, endMs }
}

const right: Record<string, Operation[]> = {
  'nothing was ever written': [read(null, 0, 1)],
  'one after the other': [write('a', 0, 1), read('a', 2, 3), write(null, 4, 5), read(null, 6, 7)],
  'a read beside a write sees the old': [write('a', 0, 1), write('b', 2, 9), read('a', 3, 4), read('b', 5, 6)],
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

test('a search that exceeds its limit is undecided', () => {
  const history = Array.from({ length: 12 }, (_, i) => write(`v${i}`, 0, 10))
  expect(judge(history, null, 50)).toEqual({ violations: [], undecided: true })
  expect(() => isLinearizable(Array.from({ length: 24 }, (_, i) => write(`v${i}`, 0, 10)))).toThrow('too concurrent')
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

test('agrees with trying every order', () => {
  fc.assert(
    fc.property(someHistory, (history) => {
      expect(isLinearizable(history)).toBe(hasOrder(history))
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

test('finds nothing wrong with a correct register', () => {
  fc.assert(
    fc.property(honest, (history) => {
      expect(judge(history)).toEqual({ violations: [], undecided: false })
    }),
    { numRuns: 500 }
  )
})
