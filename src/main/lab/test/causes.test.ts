import { afterEach, expect, test } from 'vitest'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import type { Lab } from '../lab'
import { ok, refusal, settled, virtualLab, waitFor } from './testing'

let lab: Lab
afterEach(() => lab.close())

const put = (key: string, from?: string) =>
  ok(lab, 'key.put', { key, value: { encoding: 'utf8', data: 'x' }, ...(from === undefined ? {} : { from }) })

/** Every call has a parent in the trace or is its root, and a parent is less deep than its children. */
function expectTree(rpcs: readonly TracedRpc[]): void {
  const byNumber = new Map(rpcs.map((rpc) => [rpc.rpc, rpc]))
  for (const { hop, parent, startedMs, lamportSent, from } of rpcs) {
    if (hop === 0) continue
    const above = byNumber.get(parent)
    expect(above).toBeDefined()
    expect(above?.hop).toBe(hop - 1)
    expect(above?.to).toBe(from)
    expect(startedMs).toBeGreaterThanOrEqual(above?.startedMs ?? Infinity)
    expect(lamportSent).toBeGreaterThan(above?.lamportSent ?? Infinity)
  }
}

test('the trace of a put is one call tree across the nodes, with consistent timings', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 12, sampleKeys: 0 })
  await settled(lab, 12)
  // Enough keys that some lookups pass through other nodes.
  const lookups = await Promise.all(Array.from({ length: 30 }, (_, i) => put(`key-${i}`)))
  // On a busy computer a call may time out, so check only the answered ones.
  const clean = lookups.filter(({ path }) => path.every(({ ok: answered }) => answered))
  const away = clean.filter(({ origin, owner }) => origin !== owner)
  const longest = away.reduce((a, b) => (b.path.length > a.path.length ? b : a))
  expect(longest.path.length).toBeGreaterThan(1)
  const { kind, rpcs, more } = await waitFor(lab, async () => {
    const found = await ok(lab, 'record.trace', { trace: longest.trace as number })
    // The last call is reported shortly after the reply, and a write that was answered late was sent twice.
    expect(found.rpcs.some((rpc) => rpc.method === 'write' && rpc.ok)).toBe(true)
    return found
  })
  expect({ kind, more }).toEqual({ kind: 'request', more: false })
  expect(rpcs.every(({ trace }) => trace === longest.trace)).toBe(true)
  expect(rpcs.filter(({ hop }) => hop === 0).every(({ from, parent }) => from === longest.origin && parent === 0)).toBe(
    true
  )
  expect(rpcs.find(({ method }) => method === 'write')?.to).toBe(longest.owner)
  expectTree(rpcs)
  const answered = rpcs.filter((rpc) => rpc.ok)
  expect(answered.length).toBeGreaterThan(1)
  for (const { thereMs, queueMs, handlerMs, tookMs, lamportSent, lamportReceived } of answered) {
    expect(lamportReceived).toBeGreaterThan(lamportSent)
    expect((thereMs ?? Infinity) + (queueMs ?? Infinity) + (handlerMs ?? Infinity)).toBeLessThanOrEqual(tookMs + 0.01)
  }
  await waitFor(lab, async () => {
    const { like } = await ok(lab, 'record.trace', { trace: longest.trace as number })
    expect(like?.traces).toBeGreaterThanOrEqual(clean.length - 1)
  })
  // A call that was not awaited may be reported after the others.
  await waitFor(lab, async () => {
    const byCall = await ok(lab, 'record.trace', { rpc: rpcs[0]?.rpc as number })
    expect(byCall.rpcs).toEqual((await ok(lab, 'record.trace', { trace: longest.trace as number })).rpcs)
  })
})

test('the event of a write names the trace and the call that caused it', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 5, sampleKeys: 0 })
  await settled(lab, 5)
  const { trace, owner } = await put('a key')
  await waitFor(lab, () => ok(lab, 'record.trace', { trace: trace as number }))
  const { rpcs, events } = await ok(lab, 'record.trace', { trace: trace as number })
  const written = events.find((event) => event.type === 'record-written')
  expect(written).toMatchObject({ node: owner, key: 'a key', by: { trace, kind: 'request' } })
  const write = rpcs.find(({ method, ok: answered }) => method === 'write' && answered)
  // A node that owns the key itself writes it without a call.
  if (write !== undefined) expect(written?.by?.rpc).toBe(write.rpc)
})

test('the effects of a crash include its detection and the resulting pointer changes', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 6, sampleKeys: 0 })
  const { nodes } = await settled(lab, 6)
  const [victim] = nodes
  await ok(lab, 'node.crash', { node: victim?.id as string, confirm: true })
  await settled(lab, 5)
  const { events: log } = await ok(lab, 'events.page', { limit: 2000 })
  const crash = log.find((event) => event.type === 'node-state' && event.after === 'crashed')
  const { events, rpcs } = await ok(lab, 'record.trace', { seq: crash?.seq as number, effects: true })
  const dead = events.filter((event) => event.type === 'peer-dead')
  expect(dead.length).toBeGreaterThan(0)
  expect(dead.every((event) => event.by?.kind !== undefined)).toBe(true)
  const pointers = events.filter((event) => event.type === 'successors-changed' || event.type === 'predecessor-changed')
  expect(pointers.length).toBeGreaterThan(0)
  expect(new Set(rpcs.map(({ kind }) => kind))).toContain('maintenance')
})

test('a join is one trace, and its hand-off is a separate trace with a parent call', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 4, sampleKeys: 50 })
  await settled(lab, 4)
  // Join at a key's id, because nothing is pushed to a node that gets no keys.
  const [row] = (await ok(lab, 'key.list', {})).rows
  const { node } = await ok(lab, 'node.add', { id: row?.id as string })
  await settled(lab, 5)
  const { rpcs } = await ok(lab, 'record.history', { node: node.id, limit: 5000 })
  const joins = rpcs.filter(({ kind, from }) => kind === 'join' && from === node.id)
  expect(new Set(joins.map(({ trace }) => trace)).size).toBe(1)
  const push = rpcs.find(({ method }) => method === 'push')
  expect(push).toMatchObject({ kind: 'hand-off', to: node.id })
  expect(push?.parent).not.toBe(0)
  const { rpcs: handoff, events } = await ok(lab, 'record.trace', { trace: push?.trace as number })
  expect(handoff.map(({ method }) => method)).toEqual(expect.arrayContaining(['branches', 'push']))
  expect(events.some((event) => event.type === 'transfer')).toBe(true)
})

test('a node’s history has its own events and calls, and a limit keeps the newest', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 3, sampleKeys: 0 })
  const { nodes } = await settled(lab, 3)
  const id = nodes[0]?.id as string
  // A statically bootstrapped ring is ideal before its nodes have exchanged many messages.
  const { events, rpcs, more } = await waitFor(lab, async () => {
    const history = await ok(lab, 'record.history', { node: id, limit: 20_000 })
    expect(Math.min(history.events.length, history.rpcs.length)).toBeGreaterThan(2)
    return history
  })
  expect(more).toBe(false)
  expect(events.find((event) => event.type === 'node-state')).toMatchObject({ node: id })
  expect(rpcs.every(({ from, to }) => from === id || to === id)).toBe(true)
  const short = await ok(lab, 'record.history', { node: id, limit: 2 })
  expect(short.events.at(-1)?.seq).toBeGreaterThanOrEqual(events.at(-1)?.seq ?? Infinity)
  expect([short.events.length, short.rpcs.length, short.more]).toEqual([2, 2, true])
})

test('a request for a trace, call or event outside the recording is refused with its number', async () => {
  lab = virtualLab()
  await ok(lab, 'lab.start', { count: 1, sampleKeys: 0 })
  expect((await refusal(lab, 'record.trace', { trace: 5 })).message).toBe('trace not in the recording: 5')
  expect((await refusal(lab, 'record.trace', { rpc: 7 })).message).toBe('call not in the recording: 7')
  expect((await refusal(lab, 'record.trace', { seq: 1e9 })).message).toBe('event not in the recording: 1000000000')
  expect((await refusal(lab, 'record.trace', {})).code).toBe('invalid')
  expect((await refusal(lab, 'record.history', {})).code).toBe('invalid')
  expect((await refusal(lab, 'record.info', { of: 'opened-9' })).message).toBe('recording is not open: opened-9')
  await waitFor(lab, () => expect(lab.model.state().health.live).toBe(1))
})
