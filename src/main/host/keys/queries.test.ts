import { expect, test } from 'vitest'
import { idSpace, toId } from '../../../shared/ring/ids'
import { recordWith } from '../../chord/test/testing'
import { keyAnswers } from './queries'
import { KeyIndex } from './key-index'

const space = idSpace(32)
const KEYS = 30_000

test('the records are a consistent snapshot despite concurrent writes', async () => {
  let atMs = 1
  const index = new KeyIndex({ space, wall: () => atMs, atMs: () => atMs })
  const write = (n: number): void => {
    const version = { wallMs: atMs, counter: 0, writer: 'aaaa' }
    const keyId = toId(space, (BigInt(n) * 2_654_435_761n) % 2n ** 32n)
    index.written('4000', recordWith({ keyId, key: `key:${n}`, value: new Uint8Array(), version }))
  }
  for (let n = 0; n < KEYS; n++) write(n)
  const answers = keyAnswers(
    index,
    () => ['4000'],
    () => atMs
  )
  const pending = [answers.records({}), answers.records({ past: { atMs, wallMs: atMs, live: [] } })]
  const span = answers.keyStretch({ held: true })
  let [turns, isDone] = [0, false]
  const done = Promise.all([...pending, span]).finally(() => (isDone = true))
  while (!isDone) {
    await new Promise((resolve) => setImmediate(resolve))
    atMs++
    write(turns)
    write(KEYS + turns++)
  }
  await done
  expect(turns).toBeGreaterThan(1)
  for (const { records } of await Promise.all(pending)) {
    expect(records).toHaveLength(KEYS)
    expect(records.every(({ version }) => version === '1.0.aaaa')).toBe(true)
    const ids = records.map(({ id }) => id)
    expect(ids).toEqual([...ids].sort())
  }
  const { held, records, changes } = await span
  expect([held?.length, records.length, changes.length]).toEqual([KEYS, KEYS, 0])
})
