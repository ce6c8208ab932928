import { expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { MIB, usedBytes } from '../../util/test/memory'
import { FrameReader, FrameWriter } from './frames'
import { idWidth } from './protobuf'

test("the reader of an idle link keeps no part of Buffer's pool alive", async () => {
  const width = idWidth(SPACE_160)
  const writer = new FrameWriter(width)
  const readers = Array.from({ length: 200 }, () => new FrameReader(width))
  const before = await usedBytes()
  for (const reader of readers) {
    writer.cancel(1)
    reader.each(writer.take(), () => undefined)
    // Meanwhile, the messages of other links use up the pool.
    for (let i = 0; i < 4; i++) Buffer.allocUnsafe(Buffer.poolSize / 4)
  }
  expect((await usedBytes()) - before).toBeLessThan(MIB)
  // This keeps the readers reachable until after the measurement.
  expect(readers).toHaveLength(200)
})
