/** What the window says before a ring is set aside, compared with the ring that comes back. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { InlineHost } from '../../src/main/host/inline-host'
import { createLab } from '../../src/main/lab/create-lab'
import type { Lab } from '../../src/main/lab/lab'
import { nodeOf, ok, PROTO_DIR, settled, virtualLab, waitFor } from '../../src/main/lab/test/testing'
import { parkedRingText } from '../../src/renderer/state/text/parked-ring'
import type { Request } from '../../src/shared/api/contract'
import { type FaultInput, type FaultKind } from '../../src/shared/model/fault-spec'

const IDS = [...'159d'].map((digit) => digit.repeat(40))
const [A = '', B = '', C = '', D = ''] = IDS
const UNCHANGED = 'Your ring (4 nodes and 0 keys) is set aside unchanged until then.'

async function started(lab: Lab = virtualLab()): Promise<Lab> {
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: IDS.length, ids: IDS, sampleKeys: 0 })
  await settled(lab, IDS.length)
  return lab
}

/** Sets the ring aside and brings it back. Returns what the window said before. */
async function parkAndReturn(lab: Lab): Promise<string> {
  const text = parkedRingText(lab.model.state(), 'then')
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await ok(lab, 'lab.reopen', {})
  return text
}

const link = { from: A, to: B }
const DELAY = { kind: 'delay', ...link, ms: 1 } as const
const FAULTS: Record<FaultKind, FaultInput> = {
  drop: { kind: 'drop', ...link, percent: 1 },
  delay: { ...DELAY, jitterMs: 1 },
  duplicate: { kind: 'duplicate', ...link, percent: 1 },
  reorder: { kind: 'reorder', ...link, percent: 1 },
  reset: { kind: 'reset', ...link, percent: 1 },
  refuse: { kind: 'refuse', ...link, percent: 1 },
  cut: { kind: 'cut', ...link },
  bandwidth: { kind: 'bandwidth', ...link, bytesPerSecond: 1e6 },
  hold: { kind: 'hold', ...link },
  pause: { kind: 'pause', nodes: D },
  slow: { kind: 'slow', nodes: D, ms: 1 },
  clock: { kind: 'clock', nodes: D, offsetMs: 5 },
  hang: { kind: 'hang', nodes: D },
  crash: { kind: 'crash', nodes: D }
}
const { hang, crash, ...ENDING } = FAULTS
const HOUR_MS = 3_600_000

test.each<[string, Request<'fault.set'>]>([
  ...Object.entries(ENDING).map(([kind, fault]): [string, Request<'fault.set'>] => [kind, { faults: [fault] }]),
  ['delay from several nodes', { faults: [{ ...DELAY, from: [A, C] }] }],
  ['flapping delay', { faults: [DELAY], flap: { onMs: HOUR_MS, offMs: 1 } }],
  ['scheduled hang', { faults: [hang], afterMs: HOUR_MS }]
])('a fault that ends is named: %s', async (title, request) => {
  const lab = await started()
  await ok(lab, 'fault.set', { ...request, title })
  expect(await parkAndReturn(lab)).toBe(
    `Your ring (4 nodes and 0 keys) is set aside until then. This fault ends: ${title}.`
  )
  expect(lab.model.faults).toEqual([])
})

test('latency, a hung node and a crashed node return with the ring, and are no loss', async () => {
  const lab = await started()
  await ok(lab, 'fault.set', { faults: [DELAY, { kind: 'hang', nodes: C }, crash] })
  await waitFor(lab, () => expect([C, D].map((id) => nodeOf(lab, id).state)).toEqual(['hung', 'crashed']))
  expect(await parkAndReturn(lab)).toBe(UNCHANGED.replace('4 nodes', '3 nodes'))
  await waitFor(lab, () => expect([C, D].map((id) => nodeOf(lab, id).state)).toEqual(['hung', 'crashed']))
  expect(lab.model.faults.map(({ what }) => what)).toContainEqual(expect.objectContaining(DELAY))
})

test('a fault that returns without its time limit is named', async () => {
  const lab = await started()
  await ok(lab, 'fault.set', { faults: [DELAY], forMs: HOUR_MS, title: 'slow link' })
  expect(await parkAndReturn(lab)).toMatch(/until then\. This fault loses its time limit: slow link\.$/)
  expect(lab.model.faults).toMatchObject([{ what: DELAY, endsAtMs: null }])
})

test('breakpoints are reported as lost', async () => {
  const lab = await started()
  await ok(lab, 'break.set', { when: { message: 'put' } })
  expect(await parkAndReturn(lab)).toMatch(/until then\. It loses its breakpoints\.$/)
  expect(lab.model.breaks).toEqual([])
})

test('the parked ring is counted with its hung node, as in the dialog', async () => {
  const lab = await started()
  await ok(lab, 'node.hang', { node: D })
  expect(parkedRingText(lab.model.state(), 'then')).toBe(UNCHANGED)
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  expect(lab.model.state().aside).toEqual({ nodes: 4, keys: 0 })
})

async function startServices(lab: Lab): Promise<void> {
  await ok(lab, 'node.order', { node: A, order: { raft: { do: 'form', nodes: [B, C] } } })
  const set = { do: 'set', name: 'config/colour', value: 'blue' } as const
  await waitFor(lab, () => ok(lab, 'node.order', { node: A, order: { raft: set } }))
  await ok(lab, 'node.order', { node: D, order: { time: { do: 'follow', nodes: [A] } } })
  await waitFor(lab, () => expect(nodeOf(lab, D).services?.time?.does).toBe('follow'))
}

test('a ring in memory loses its Raft groups and clock synchronization', async () => {
  const lab = await started()
  await startServices(lab)
  expect(await parkAndReturn(lab)).toMatch(/aside until then\. It loses its Raft groups and clock synchronization\.$/)
  const { nodes } = await settled(lab, IDS.length)
  expect(nodes.filter(({ services }) => services !== undefined)).toEqual([])
})

test('a ring with a data folder keeps them', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'torus-lab-parked-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true, force: true }))
  const connect = (options: ConstructorParameters<typeof InlineHost>[0]) => new InlineHost(options)
  const lab = await started(createLab({ connect, protoDir: PROTO_DIR, dataDir }))
  await startServices(lab)
  expect(await parkAndReturn(lab)).toBe(UNCHANGED)
  const get = { raft: { do: 'get', name: 'config/colour' } } as const
  const { answer } = await waitFor(lab, () => ok(lab, 'node.order', { node: A, order: get }))
  expect(answer).toMatchObject({ found: [{ value: 'blue' }] })
  await waitFor(lab, () => expect(nodeOf(lab, D).services?.time?.does).toBe('follow'))
})
