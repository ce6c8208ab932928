/** Exports, writes and quitting while a restore or a returning ring is still writing its keys. */
import { afterEach, describe, expect, test } from 'vitest'
import type { Reply } from '../../../shared/api/contract'
import type { Snapshot } from '../../../shared/formats/snapshot'
import { userSnapshot } from '../../api/user-snapshot'
import type { VirtualLab } from '../virtual-lab'
import { ok, refusal, send, settled, virtualLab } from './testing'

const KEYS = 1500
/** Two keys that are written near the end of a refill, which goes in ring order. */
let last: string[] = []
let lab: VirtualLab
afterEach(() => lab.close())

/** Starts a ring with unsaved changes, and returns its snapshot. */
async function started(): Promise<string> {
  lab = virtualLab({ replicas: 3 })
  await ok(lab, 'lab.start', { count: 4, sampleKeys: KEYS - 1 })
  await settled(lab, 4)
  await ok(lab, 'key.put', { key: 'mine', value: text('1') })
  const snapshot = await ok(lab, 'snapshot.export', {})
  last = snapshot.keys.slice(-2).map(({ key }) => key)
  return JSON.stringify(snapshot)
}

const text = (data: string) => ({ encoding: 'utf8', data }) as const
const valueOf = async (key: string) => (await ok(lab, 'key.get', { key })).value?.data
const refillTask = () => lab.model.tasks.find(({ title, state }) => title.startsWith('Restore') && state === 'running')
const untilFilling = () => lab.time.until(() => refillTask() !== undefined && lab.model.keys < KEYS, 60_000)

async function lesson(): Promise<void> {
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 5 })
}

/** Each begins a refill, and returns its pending reply once it writes keys. */
const REFILLS: Record<string, () => Promise<{ reply: Promise<Reply> }>> = {
  'a restore': async () => {
    const file = await started()
    return filling(send(lab, 'snapshot.restore', { text: file, confirm: true }))
  },
  'a start from a moment': async () => {
    await started()
    return filling(send(lab, 'fork.restore', { atMs: lab.model.state().atMs, confirm: true }))
  },
  'the return after a lesson': async () => {
    await started()
    await lesson()
    return filling(send(lab, 'lab.reopen', {}))
  }
}

async function filling(reply: Promise<Reply>): Promise<{ reply: Promise<Reply> }> {
  await untilFilling()
  expect(refillTask()).toBeDefined()
  return { reply }
}

const documentIn = (file: string): Snapshot => JSON.parse(file.slice(0, file.indexOf('\n'))) as Snapshot

describe.each(Object.entries(REFILLS))('during %s', (_name, begin) => {
  test('every export waits, and has all keys without a warning', async () => {
    await begin()
    const [alone, recorded, onQuit] = await Promise.all([
      ok(lab, 'snapshot.export', {}),
      ok(lab, 'record.export', { format: 'snapshot' }),
      userSnapshot(lab)
    ])
    for (const { keys, warning } of [alone, documentIn(recorded.text), onQuit])
      expect([keys.length, warning]).toEqual([KEYS, undefined])
    expect((await ok(lab, 'snapshot.read', { text: recorded.text })).record?.flaws).toEqual([])
  })

  test('an acknowledged put and delete last', async () => {
    const { reply } = await begin()
    await Promise.all([
      ok(lab, 'key.put', { key: last[0]!, value: text('new') }),
      ok(lab, 'key.delete', { key: last[1]! })
    ])
    expect((await reply).ok).toBe(true)
    expect([await valueOf(last[0]!), await valueOf(last[1]!)]).toEqual(['new', undefined])
  })

  test('a put and a delete that do not pass through the lab last too', async () => {
    const { reply } = await begin()
    const request = { from: null, id: null, ttlMs: 0 }
    await Promise.all([
      lab.callHost('request', { ...request, op: 'put', key: last[0]!, value: text('new') }),
      lab.callHost('request', { ...request, op: 'delete', key: last[1]!, value: null })
    ])
    expect(refillTask()).toBeDefined()
    expect((await reply).ok).toBe(true)
    expect([await valueOf(last[0]!), await valueOf(last[1]!)]).toEqual(['new', undefined])
  })

  test('a get waits, and so never misses a key', async () => {
    const { reply } = await begin()
    expect(await Promise.all(last.map(valueOf))).toEqual(last.map(() => expect.any(String)))
    await reply
  })

  test('a stalled refill holds up neither an export, which warns, nor a write, which is refused', async () => {
    await begin()
    await ok(lab, 'fault.set', { faults: [{ kind: 'hold', from: null, to: null, freeze: true }] })
    const markSaved = await lab.time.run(lab.unsavedWork.beginSave())
    const { keys, warning } = await userSnapshot(lab)
    markSaved()
    expect(keys.length).toBeLessThan(KEYS)
    expect(warning).toBe('snapshot was taken while the ring was being filled, so it may lack keys')
    expect(await refusal(lab, 'key.put', { key: 'a', value: text('b') })).toEqual({
      code: 'conflict',
      message: 'lab is busy: the ring is still being restored'
    })
  })
})

test('a script’s put that waits while a temporary ring starts is refused', async () => {
  const file = await started()
  const restored = send(lab, 'snapshot.restore', { text: file, confirm: true, aside: true })
  const put = await lab.handle('key.put', { key: 'a', value: text('b') }, 'program')
  expect([put, (await restored).ok]).toMatchObject([{ ok: false, error: { code: 'unavailable' } }, true])
})

test('an export waits for the sample keys, and a put does not', async () => {
  lab = virtualLab()
  void send(lab, 'lab.start', { count: 4, sampleKeys: KEYS })
  await lab.time.until(() => lab.model.tasks.length > 0, 60_000)
  const exported = ok(lab, 'snapshot.export', {})
  await ok(lab, 'key.put', { key: 'a', value: text('b') })
  expect(lab.model.tasks).toMatchObject([{ state: 'running' }])
  expect((await exported).keys).toHaveLength(KEYS + 1)
})

test('a span that ends during a refill has a warning', async () => {
  const { reply } = await REFILLS['a restore']!()
  const toMs = lab.model.state().atMs
  await reply
  const { warning } = await ok(lab, 'record.export', { format: 'snapshot', toMs })
  expect(warning).toBe('snapshot was taken while the ring was being filled, so it may lack keys')
})

test('the whole ring is at risk at every moment of a lesson and of its return', async () => {
  await started()
  const seen = new Set<string>()
  lab.subscribe(() => seen.add(JSON.stringify(lab.unsavedWork.atRisk())))
  await lesson()
  await ok(lab, 'lab.reopen', {})
  expect([...seen]).toEqual([JSON.stringify({ nodes: 4, keys: KEYS })])
})

test('a ring that is exported while it returns counts as saved', async () => {
  await REFILLS['the return after a lesson']!()
  const markSaved = await lab.time.run(lab.unsavedWork.beginSave())
  markSaved()
  expect(lab.unsavedWork.atRisk()).toBeNull()
})

test('after a cancelled restore, the earlier ring is at risk, and gets the waiting write and export', async () => {
  const file = await started()
  await ok(lab, 'key.put', { key: 'later', value: text('1') })
  const { reply } = await filling(send(lab, 'snapshot.restore', { text: file, confirm: true }))
  const put = ok(lab, 'key.put', { key: 'waiting', value: text('1') })
  const exported = ok(lab, 'snapshot.export', {})
  const { task } = refillTask()!
  await ok(lab, 'task.cancel', { task })
  await lab.time.until(() => (refillTask()?.task ?? task) !== task, 60_000)
  expect(lab.unsavedWork.atRisk()).toEqual({ nodes: 4, keys: KEYS + 1 })
  await lab.time.until(() => refillTask()?.done !== 0, 60_000)
  expect(refillTask()).toMatchObject({ isReturn: true })
  expect(await reply).toMatchObject({ error: { code: 'cancelled' } })
  expect(lab.model.tasks.at(-1)?.state).toBe('done')
  expect(lab.model.record.timeline(5000).events.filter(({ type }) => type === 'error')).toEqual([])
  await put
  expect((await exported).keys.map(({ key }) => key)).toContain('later')
  expect(await valueOf('waiting')).toBe('1')
})

test('quitting saves no temporary ring after a cancelled return, and can try again', async () => {
  await REFILLS['the return after a lesson']!()
  const saving = userSnapshot(lab).catch((cause: Error) => cause.message)
  await lab.time.pass(2)
  await ok(lab, 'task.cancel', { task: refillTask()!.task })
  expect(await saving).toBe('Your ring is still set aside.')
  expect((await userSnapshot(lab)).keys).toHaveLength(KEYS)
})
