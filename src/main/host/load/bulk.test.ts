import { expect, test } from 'vitest'
import { ChordError } from '../../chord/errors'
import { BulkTasks } from './bulk'
import { INITIAL_LIMIT, MAX_LIMIT } from './concurrency-limit'

interface Put {
  from: string
  key: string
  value: string
  ttlMs: number
}

function setUp(put: (one: Put) => Promise<void> = async () => undefined, origin?: () => string) {
  const puts: Put[] = []
  let now = 0
  let most = 0
  let changes = 0
  let origins = 0
  const tasks = new BulkTasks({
    atMs: () => 7,
    wall: () => 1000,
    lastNumber: () => 3,
    // Ids sort by the last digits, so ring order differs from key order.
    hash: (key) => [...key].reverse().join(''),
    origin: origin ?? (() => `any ${++origins}`),
    changed: () => void changes++,
    put: async (from, key, value, ttlMs) => {
      now++
      most = Math.max(most, now)
      const one = { from, key, value: Buffer.from(value).toString(), ttlMs }
      puts.push(one)
      await new Promise((resolve) => setImmediate(resolve))
      await put(one).finally(() => now--)
    }
  })
  return { tasks, puts, inFlight: () => most, changes: () => changes }
}

const base = { task: 't', title: 'Test', from: null }

test('two tasks that run at once generate different keys', async () => {
  const { tasks, puts } = setUp()
  const source = { kind: 'generate', count: 10, prefix: 'user:' } as const
  await Promise.all(['a', 'b'].map((task) => tasks.run({ ...base, task, source })))
  expect(new Set(puts.map(({ key }) => key)).size).toBe(20)
})

test('a restored key gets the time that it has left when it is put, and is skipped if that is none', async () => {
  const { tasks, puts } = setUp()
  const entries = [1000, 1250].map(
    (expiresAtMs) => ({ key: `until ${expiresAtMs}`, encoding: 'utf8', data: '', ttlMs: 0, expiresAtMs }) as const
  )
  expect(await tasks.run({ ...base, source: { kind: 'entries', entries } })).toMatchObject({ state: 'done' })
  expect(puts).toMatchObject([{ key: 'until 1250', ttlMs: 250 }])
})

test('generated keys continue after the last number, at most 64 at once', async () => {
  const { tasks, puts, inFlight } = setUp()
  const view = await tasks.run({ ...base, source: { kind: 'generate', count: 500, prefix: 'user:' } })
  expect(view).toMatchObject({ task: 't', done: 500, total: 500, state: 'done', startedAtMs: 7 })
  expect(puts.map((one) => one.key).sort()).toEqual(
    Array.from({ length: 500 }, (_, i) => `user:${String(i + 4).padStart(4, '0')}`)
  )
  expect(JSON.parse(puts.find((one) => one.key === 'user:0004')!.value)).toMatchObject({ id: 4 })
  expect(inFlight()).toBe(MAX_LIMIT)
  expect(tasks.takeChanges()).toEqual([view])
  expect(tasks.takeChanges()).toEqual([])
})

test('entries are put as they are, from the requested node', async () => {
  const { tasks, puts } = setUp()
  const entries = [{ key: 'a', encoding: 'base64' as const, data: 'aGk=', ttlMs: 5 }]
  await tasks.run({ ...base, from: 'n1', source: { kind: 'entries', entries } })
  expect(puts).toEqual([{ from: 'n1', key: 'a', value: 'hi', ttlMs: 5 }])
})

test('only a few large values are in flight at once', async () => {
  const { tasks, inFlight } = setUp()
  const large = { encoding: 'utf8' as const, data: 'v'.repeat(1024 * 1024), ttlMs: 0 }
  await tasks.run({ ...base, source: { kind: 'entries', entries: [...'abcdef'].map((key) => ({ key, ...large })) } })
  expect(inFlight()).toBe(4)
})

test('keys are put in id order, and each run of adjacent keys is sent from one node', async () => {
  const { tasks, puts } = setUp()
  await tasks.run({ ...base, source: { kind: 'generate', count: 600, prefix: 'k' } })
  const ids = puts.map((one) => [...one.key].reverse().join(''))
  expect(ids).toEqual([...ids].sort())
  expect([...new Set(puts.map((one) => one.from))]).toEqual(['any 1', 'any 2', 'any 3'])
  expect(puts.filter((one) => one.from === 'any 1')).toHaveLength(256)
})

test('of entries with the same key the last one is put, and all are counted', async () => {
  const { tasks, puts } = setUp()
  const entry = (key: string, data: string) => ({ key, encoding: 'utf8' as const, data, ttlMs: 0 })
  const entries = [entry('a', 'first'), entry('b', 'other'), entry('a', 'last')]
  const view = await tasks.run({ ...base, source: { kind: 'entries', entries } })
  expect(view).toMatchObject({ done: 3, total: 3, state: 'done' })
  expect(puts.map(({ key, value }) => `${key}=${value}`)).toEqual(['a=last', 'b=other'])
})

test('a failed put is retried from another node, unless the caller named a node', async () => {
  const gone = async ({ from }: Put): Promise<void> => {
    if (from === 'any 1' || from === 'n1') throw new ChordError('unavailable', 'node is gone')
  }
  const source = { kind: 'generate' as const, count: 10, prefix: 'k' }
  const { tasks, puts } = setUp(gone)
  expect(await tasks.run({ ...base, source })).toMatchObject({ done: 10, state: 'done' })
  expect(puts.filter(({ from }) => from !== 'any 1')).toHaveLength(10)
  expect(await tasks.run({ ...base, from: 'n1', source })).toMatchObject({ state: 'failed' })
})

test('a task ends when no node is left to start at', async () => {
  const { tasks } = setUp(undefined, () => {
    throw new ChordError('unavailable', 'no node is running')
  })
  const view = await tasks.run({ ...base, source: { kind: 'generate', count: 10, prefix: 'k' } })
  expect(view).toMatchObject({ state: 'failed', reason: 'no node is running', done: 0 })
  expect(() => tasks.cancel('t')).toThrow('unknown task: t')
})

test('all keys are stored even if only two concurrent puts can meet the deadline', async () => {
  let running = 0
  const { tasks, puts } = setUp(async () => {
    const isLate = ++running > 2
    await new Promise((resolve) => setImmediate(resolve))
    const areAllLate = isLate || running > 2
    await new Promise((resolve) => setImmediate(resolve))
    running--
    if (areAllLate) throw new ChordError('timeout', 'owner not reached')
  })
  const view = await tasks.run({ ...base, source: { kind: 'generate', count: 200, prefix: 'user:' } })
  expect(view).toMatchObject({ state: 'done', done: 200 })
  expect(new Set(puts.map(({ key }) => key)).size).toBe(200)
})

test('a task without progress starts few puts, and fails with the cause', async () => {
  const { tasks, puts, inFlight } = setUp(() => Promise.reject(new ChordError('timeout', 'no answer')))
  const view = await tasks.run({ ...base, source: { kind: 'generate', count: 10_000, prefix: 'user:' } })
  expect(view).toMatchObject({ state: 'failed', done: 0, reason: expect.stringMatching(/^user:\d+: no answer$/) })
  expect(inFlight()).toBe(INITIAL_LIMIT)
  expect(puts.length).toBeLessThan(12)
})

test.each([
  { code: 'timeout', others: 'are stored', isRestStored: true },
  { code: 'invalid', others: 'are not tried', isRestStored: false }
] as const)('a key that always fails with $code is named, and the others $others', async ({ code, isRestStored }) => {
  const { tasks } = setUp(async ({ key }) => {
    if (key === 'user:0100') throw new ChordError(code, 'no answer')
  })
  const view = await tasks.run({ ...base, source: { kind: 'generate', count: 1000, prefix: 'user:' } })
  expect(view).toMatchObject({ state: 'failed', reason: 'user:0100: no answer' })
  expect(view.done === 999).toBe(isRestStored)
})

test('a cancelled task stops between two puts; a task that is not running cannot be cancelled', async () => {
  const { tasks, puts } = setUp(async () => {
    if (puts.length === 100) tasks.cancel('t')
  })
  const view = await tasks.run({ ...base, source: { kind: 'generate', count: 10_000, prefix: 'user:' } })
  expect(view.state).toBe('cancelled')
  expect(puts.length).toBeLessThan(100 + 2 * MAX_LIMIT)
  expect(() => tasks.cancel('t')).toThrow('unknown task: t')
})

test.each([
  [0, undefined],
  [2, '2 puts in doubt']
])('a cancelled task counts the puts that were in flight, of which %i fail', async (failures, reason) => {
  const answers: ((isStored: boolean) => void)[] = []
  const { tasks, puts } = setUp(async () => {
    if (!(await new Promise((answer) => answers.push(answer)))) throw new ChordError('timeout', 'no answer')
  })
  const running = tasks.run({ ...base, source: { kind: 'generate', count: 1000, prefix: 'k' } })
  await expect.poll(() => answers.length).toBe(INITIAL_LIMIT)
  tasks.cancel('t')
  expect(tasks.takeChanges()).toMatchObject([{ state: 'cancelled', done: 0, reason: `${INITIAL_LIMIT} puts in doubt` }])
  answers.forEach((answer, i) => answer(i >= failures))
  const view = await running
  expect([view.done, view.reason, puts.length]).toEqual([INITIAL_LIMIT - failures, reason, INITIAL_LIMIT])
})
