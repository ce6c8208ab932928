/** The length of the successor list across resets and lessons. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { type LessonIo, startLessonRing } from '../../../shared/lessons/run'
import { shippedLessons } from '../lessons/shipped'
import type { VirtualLab } from '../virtual-lab'
import { keysSettled, ok, refusal, send, settled, virtualLab } from './testing'

const NODES = 10
const KEYS = 20
const USER_LENGTH = 3

let lab: VirtualLab
const start = () => ok(lab, 'lab.start', { count: NODES, sampleKeys: KEYS })

beforeEach(async () => {
  lab = virtualLab({ successors: USER_LENGTH })
  await start()
})
afterEach(() => lab.close())

async function expectRing(length: number): Promise<void> {
  for (const { successors } of (await settled(lab, NODES)).nodes) expect(successors).toHaveLength(length)
  await keysSettled(lab, KEYS)
}

async function startTwoLessons(): Promise<void> {
  const io: LessonIo = { call: (command, request) => send(lab, command, request), sleep: (ms) => lab.time.pass(ms) }
  for (const lesson of shippedLessons().slice(0, 2)) {
    await startLessonRing(io, lesson)
    expect(lab.model.settings.successors).toBe(8)
  }
}

test('lessons use the default length, and the user’s ring comes back with its own', async () => {
  await startTwoLessons()
  await ok(lab, 'lab.reopen', {})
  await expectRing(USER_LENGTH)
})

test('a reset during a lesson returns to the length of the user’s ring', async () => {
  await startTwoLessons()
  await ok(lab, 'lab.reset', { confirm: true })
  await start()
  await expectRing(USER_LENGTH)
})

test('a reset sets the length, which limits the number of copies', async () => {
  await ok(lab, 'lab.reset', { confirm: true, successors: 1, replicas: 3 })
  await start()
  await expectRing(1)
  for (const { holders } of (await ok(lab, 'key.list', {})).rows) expect(holders).toHaveLength(2)
})

test.each([0, 33, 1.5])('a reset to the length %d is refused, and the ring stays', async (successors) => {
  const { message } = await refusal(lab, 'lab.reset', { confirm: true, successors })
  expect(message).toMatch(new RegExp(`successors.*: ${successors}$`))
  await expectRing(USER_LENGTH)
})
