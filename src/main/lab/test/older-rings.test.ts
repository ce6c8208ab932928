/** A recording of 0.9.0 or earlier lacks the start of its rings, and gets it from its events when it is opened. */
import { expect, onTestFinished, test } from 'vitest'
import { Block } from '../../recorder/block'
import { Recording } from '../../recorder/recording'
import { LineReader, lineOf } from '../../recorder/recording-lines'
import { ok, settled, virtualLab } from './testing'

async function withoutRings(block: Block): Promise<string> {
  const { checkpoint, batches } = block.open()
  const text = JSON.stringify({ checkpoint, batches }, (name, value: unknown) => (name === 'ring' ? undefined : value))
  const older = Block.of(block.bounds, block.detail, Buffer.from(text), null)
  await older.packed
  return lineOf(older)
}

test('every moment and batch of an older recording knows the reset before it', async () => {
  const lab = virtualLab()
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 2 })
  await lab.time.pass(2000)
  await ok(lab, 'lab.reset', { confirm: true })
  await ok(lab, 'lab.start', { count: 2 })
  await settled(lab, 2)
  await lab.time.pass(30_000)
  const { afterSeq, atMs: resetMs } = lab.model.state().ring
  const ring = { afterSeq, atMs: expect.closeTo(resetMs, 1) }
  const reader = new LineReader()
  for (const block of await lab.model.record.packed(0, Infinity)) reader.take(await withoutRings(block))
  const older = Recording.ofBlocks(reader.read.blocks)
  expect(ring.afterSeq).toBeGreaterThan(0)
  expect([1000, resetMs + 1000, Infinity].map((atMs) => older.at(atMs).state.ring)).toEqual([
    { afterSeq: 0, atMs: 0 },
    ring,
    ring
  ])
  expect(older.batches(0, Infinity, Infinity).flatMap((batch) => batch.ring ?? [])).toEqual([ring])
})

test('an older span that begins after a reset gets the start of its ring from the document', async () => {
  const lab = virtualLab()
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 2 })
  await ok(lab, 'lab.reset', { confirm: true })
  await ok(lab, 'lab.start', { count: 2 })
  await settled(lab, 2)
  await lab.model.record.packed(0, Infinity)
  await lab.time.pass(30_000)
  const { afterSeq } = lab.model.state().ring
  const document = JSON.stringify(await ok(lab, 'snapshot.export', {}))
  const later = (await lab.model.record.packed(0, Infinity)).filter(({ bounds }) => bounds.afterSeq > afterSeq)
  const lines = await Promise.all(later.map(withoutRings))
  const { record } = await ok(lab, 'snapshot.read', { text: [document, ...lines].join('\n') })
  const { state } = await ok(lab, 'record.moment', { of: record!.of, atMs: record!.toMs })
  expect(state.ring.afterSeq).toBe(afterSeq)
})
