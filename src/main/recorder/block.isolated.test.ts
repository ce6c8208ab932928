import { expect, test } from 'vitest'
import type { Batch } from '../../shared/model/schemas/stream'
import type { LabState } from '../../shared/model/types'
import { MIB, usedBytes } from '../util/test/memory'
import { BlockWriter } from './block'

test("an open block keeps no part of Buffer's pool alive", async () => {
  const writer = new BlockWriter({ atMs: 0, seq: 0 } as LabState)
  const batches = Array.from({ length: 200 }, (_, i) => ({ atMs: i, lastSeq: i, events: [] }) as unknown as Batch)
  const before = await usedBytes()
  for (const batch of batches) {
    writer.append(batch, [])
    // Between two batches, the messages of a busy ring use up the pool.
    for (let i = 0; i < 4; i++) Buffer.allocUnsafe(Buffer.poolSize / 4)
  }
  expect((await usedBytes()) - before).toBeLessThan(MIB)
  expect(writer.open().batches).toEqual(batches)
})
