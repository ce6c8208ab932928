import { afterEach, expect, test } from 'vitest'
import type { LabState } from '../../../shared/model/types'
import type { Lab } from '../lab'
import { ok, refusal, settled, virtualLab, waitFor } from '../test/testing'

let lab: Lab
afterEach(() => lab.close())

const comparable = (state: LabState): unknown => JSON.parse(JSON.stringify({ ...state, atMs: 0 }))
/** Nodes without the figures that are recomputed every second. */
const rowsOf = ({ nodes }: LabState): object[] => nodes.map((node) => ({ ...node, rpcPerSecond: 0 }))

/** A lab with some history, and its snapshot with the whole recording. */
async function exported(): Promise<{ text: string; before: LabState; after: LabState }> {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 4, sampleKeys: 20 })
  await settled(lab, 4)
  // Nodes report their keys shortly after they get them.
  const before = await waitFor(lab, () => {
    const state = lab.model.state()
    expect(state.nodes.reduce((sum, { keys }) => sum + keys, 0)).toBe(20)
    return state
  })
  // A block ends here: what follows is in another one.
  await lab.model.record.packed(0, Infinity)
  await ok(lab, 'key.put', { key: 'user:0001', value: { encoding: 'utf8', data: 'changed' } })
  await ok(lab, 'node.crash', { node: before.nodes[1]?.id as string, confirm: true })
  await settled(lab, 3)
  // Ranges follow a moment after the pointers.
  await waitFor(lab, () => expect(lab.model.live().every((one) => one.servedFrom === one.predecessor)).toBe(true))
  const after = await ok(lab, 'lab.state', {})
  const { text } = await ok(lab, 'record.export', { format: 'snapshot' })
  const lines = text.split('\n').length - 2
  expect(lab.model.tasks.at(-1)).toMatchObject({ title: 'Export with the recording', state: 'done', done: lines })
  return { text, before, after }
}

const recordOf = async (text: string) => (await ok(lab, 'snapshot.read', { text })).record

test('a snapshot with its recording opens elsewhere, with every moment, trace and history in it', async () => {
  const { text, before, after } = await exported()
  const { trace } = await ok(lab, 'key.put', { key: 'later', value: { encoding: 'utf8', data: 'x' } })
  await lab.close()
  lab = virtualLab()
  const { snapshot, record } = await ok(lab, 'snapshot.read', { text })
  expect(snapshot.version).toBe(2)
  expect(record?.flaws).toEqual([])
  const of = record?.of as string
  const then = await ok(lab, 'record.moment', { atMs: before.atMs, events: 0, of })
  expect(comparable(then.state)).toEqual(comparable(before))
  const end = await ok(lab, 'record.moment', { atMs: record?.toMs as number, of })
  expect(rowsOf(end.state)).toEqual(rowsOf(after))
  expect(end.events.length).toBeGreaterThan(0)
  expect((await ok(lab, 'events.page', { beforeSeq: end.state.seq + 1, limit: 3, of })).events).toEqual(
    end.events.slice(-3)
  )
  const { rpcs } = await ok(lab, 'record.history', { node: before.nodes[0]?.id as string, of })
  const traced = await ok(lab, 'record.trace', { rpc: rpcs[0]?.rpc as number, of })
  expect(traced.rpcs.length).toBeGreaterThan(0)
  expect((await refusal(lab, 'record.trace', { trace, of })).code).toBe('not-found')
  expect((await ok(lab, 'record.export', { format: 'csv', of })).text.split('\r\n').length).toBeGreaterThan(10)
  // The live lab is unaffected.
  expect(lab.model.state().nodes).toEqual([])
})

test('an opened recording has the keys of every moment, and a span of it can be exported again', async () => {
  const { text, before } = await exported()
  const { atMs } = before
  // Ids are random, so a node may have no key.
  const node = before.nodes.reduce((most, one) => (one.keys > most.keys ? one : most)).id
  const request = async (of?: string) => {
    const query = { atMs, ...(of === undefined ? {} : { of }) }
    const { rows, total } = await ok(lab, 'key.list', { ...query, limit: 5, node })
    const { value, changes, copies } = await ok(lab, 'key.history', { key: 'user:0001', ...query })
    return { rows, total, value, changes, copies }
  }
  const living = await request()
  expect(living.total).toBeGreaterThan(0)
  expect(living.value?.data).not.toBe('changed')
  await lab.close()
  lab = virtualLab()
  const of = (await recordOf(text))?.of as string
  expect(await request(of)).toEqual(living)
  // A span that ends earlier has the ring at that time as its snapshot.
  const span = await ok(lab, 'record.export', { format: 'snapshot', fromMs: Math.max(0, atMs - 100), toMs: atMs, of })
  const again = await ok(lab, 'snapshot.read', { text: span.text })
  expect(again.snapshot.nodes.map(({ state }) => state)).toEqual(before.nodes.map(({ state }) => state))
  expect(again.snapshot.keys).toHaveLength(20)
  expect(again.snapshot.keys.find(({ key }) => key === 'user:0001')?.value).toBe(living.value?.data)
  const { rows, value } = living
  expect(await request(again.record?.of)).toMatchObject({ rows, value, copies: living.copies })
})

test('a moment of an opened recording can be forked, and can become the live ring', async () => {
  const { text, before } = await exported()
  await lab.close()
  lab = virtualLab()
  const of = (await recordOf(text))?.of as string
  const { atMs } = before
  const fork = await ok(lab, 'fork.run', { atMs, forMs: 5000, seed: 1, of })
  // The recorded node events are replayed.
  expect(fork.again).toEqual([expect.objectContaining({ do: 'crash', node: before.nodes[1]?.id })])
  expect(fork.same.state.nodes).toHaveLength(4)
  await ok(lab, 'fork.restore', { atMs, confirm: true, of })
  const after = await settled(lab, 4)
  expect(after.nodes.map(({ id }) => id)).toEqual(before.nodes.map(({ id }) => id))
  expect(after.keys).toBe(20)
  expect((await ok(lab, 'key.get', { key: 'user:0001' })).value?.data).not.toBe('changed')
})

test('a recording that is truncated or has a flipped bit opens as far as it is intact', async () => {
  const { text } = await exported()
  const lines = text.trimEnd().split('\n')
  expect(lines.length).toBeGreaterThanOrEqual(4)
  const cut = await recordOf(text.slice(0, text.lastIndexOf('"body"') + 40))
  expect(cut?.flaws).toEqual([`line ${lines.length}: block is cut off or damaged: not JSON`])
  // What is left ends where the block before the last one did.
  expect(cut?.toMs).toBe(JSON.parse(lines.at(-2) as string).block.toMs)
  const flip = (at: number): string =>
    lines.map((line, i) => (i === at ? line.replace(/"body":"(.{100})./, '"body":"$1_') : line)).join('\n')
  const rest = await recordOf(flip(2))
  expect(rest?.flaws).toEqual(['line 3: block is damaged: its checksum does not match'])
  const keyless = await recordOf(flip(1))
  expect(keyless).toMatchObject({ hasKeys: false, flaws: ['line 2: keys are damaged: their checksum does not match'] })
  const none = await refusal(lab, 'key.list', { of: keyless?.of as string })
  expect(none.message).toBe(`recording holds no keys: ${keyless?.of}`)
  expect(rest?.stretches.length).toBe(1)
  const newer = lines.map((line, i) => (i === 2 ? line.replace('"version":1', '"version":9') : line)).join('\n')
  expect((await recordOf(newer))?.flaws).toEqual(['line 3: block version not supported: 9 (this lab reads up to 1)'])
  // A newer line may have another format, and a bit may flip at the start of the first line.
  const other = await recordOf([lines[0], '{"block":{"version":9}}', ...lines.slice(2)].join('\n'))
  expect(other?.flaws).toEqual(['line 2: block version not supported: 9 (this lab reads up to 1)'])
  const begun = await recordOf([lines[0], lines[1]?.replace('{"keys"', '{"kexs"'), ...lines.slice(2)].join('\n'))
  expect(begun).toMatchObject({ hasKeys: false, flaws: [expect.stringMatching(/^line 2: not a block: /)] })
})

test('a recording with no intact block leaves the snapshot usable, and truncation between two lines is reported', async () => {
  const { text } = await exported()
  const lines = text.trimEnd().split('\n')
  const none = await ok(lab, 'snapshot.read', { text: `${lines[0]}\n${'{"block":5}\n'.repeat(8)}` })
  expect(none.record).toBeUndefined()
  expect(none.flaws).toHaveLength(6)
  expect(none.flaws?.[0]).toBe('line 2: not a block: "{\\"block\\":5}"')
  expect(none.flaws?.at(-1)).toBe('and 3 more')
  const { snapshot } = none
  const { atMs, seq } = snapshot.lab
  // The recording may have more events than the snapshot, which is written first.
  const later = { ...snapshot, lab: { ...snapshot.lab, atMs: atMs + 60_000, seq: seq + 10_000 } }
  const cut = await recordOf([JSON.stringify(later), ...lines.slice(1)].join('\n'))
  expect(cut?.flaws).toEqual([expect.stringMatching(/^recording is cut off: it ends at \d+ of \d+ ms$/)])
})

test('a snapshot without a recording is still version 1, and one with a recording can be restored', async () => {
  const { text } = await exported()
  const alone = await ok(lab, 'snapshot.export', {})
  expect(alone.version).toBe(1)
  expect(await recordOf(JSON.stringify(alone, null, 2))).toBeUndefined()
  expect((await ok(lab, 'snapshot.restore', { text, confirm: true })).nodes).toHaveLength(3)
})

test('a recording does not differ from its exported copy, and comparing with an unopened one is refused', async () => {
  const { text, before } = await exported()
  const of = (await recordOf(text))?.of as string
  const same = await ok(lab, 'record.compare', { b: of })
  expect(same.differences).toEqual([])
  expect(same.comparedMs).toBeGreaterThan(before.atMs - 1)
  expect((await refusal(lab, 'record.compare', { b: 'x' })).message).toBe('recording is not open: x')
})

test('spans outside the recording are refused with the available range', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 0 })
  const early = await refusal(lab, 'record.export', { format: 'html', fromMs: 1e9 })
  expect(early.message).toMatch(/^span not in the recording: 1000000000 ms and later \(it covers \d+ to \d+ ms\)$/)
  expect((await refusal(lab, 'record.export', { format: 'csv', fromMs: 5, toMs: 2 })).message).toBe(
    'span ends before it begins: 2 (from 5)'
  )
  for (const format of ['shiviz', 'otlp', 'csv', 'html'] as const)
    expect((await ok(lab, 'record.export', { format })).text.length).toBeGreaterThan(100)
})
