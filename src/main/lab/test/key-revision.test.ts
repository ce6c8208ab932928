/** The revision tells windows when to read keys again. */
import { afterEach, beforeEach, expect, test } from 'vitest'
import { foldBatch } from '../../../shared/model/lab-state'
import type { VirtualLab } from '../virtual-lab'
import { ok, virtualLab } from './testing'

let lab: VirtualLab
/** The revision as a subscriber sees it. */
let revision = 0

const put = (ttlSeconds?: number) =>
  ok(lab, 'key.put', { key: 'a', value: { encoding: 'utf8', data: 'x' }, ttlSeconds })

beforeEach(async () => {
  lab = virtualLab({ replicas: 3 })
  let state = lab.model.state()
  lab.subscribe((update) => {
    state = update.kind === 'state' ? update.state : foldBatch(state, update)
    revision = state.keyRevision ?? 0
  })
  await ok(lab, 'lab.start', { count: 5 })
  await put(200)
  await lab.time.pass(60_000)
})
afterEach(() => lab.close())

test('maintenance and reads leave the revision alone', async () => {
  const before = revision
  await ok(lab, 'key.get', { key: 'a' })
  await lab.time.pass(60_000)
  expect(revision).toBe(before)
})

test.each<[string, () => Promise<unknown>]>([
  ['a put that changes no count', () => put(200)],
  ['an expiry', () => lab.time.pass(141_000)],
  ['a hang', () => ok(lab, 'node.hang', { node: lab.model.live()[0]?.id ?? '' })],
  ['a new ring', () => ok(lab, 'lab.reset', { confirm: true })]
])('%s increases the revision', async (_, act) => {
  const before = revision
  await act()
  await lab.time.pass(100)
  expect(revision).toBeGreaterThan(before)
})
