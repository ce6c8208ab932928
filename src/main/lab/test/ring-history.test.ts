/** The recording outlives a ring, but the history of a key covers only the ring that the query is about. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import type { Request } from '../../../shared/api/contract'
import { InlineHost } from '../../host/inline-host'
import { createLab } from '../create-lab'
import type { Lab } from '../lab'
import { ok, PROTO_DIR, settled, virtualLab, waitFor } from './testing'

const KEY = 'colour'

const put = (lab: Lab) => ok(lab, 'key.put', { key: KEY, value: { encoding: 'utf8', data: 'blue' } })

async function changesOf(lab: Lab, query: Partial<Request<'key.history'>> = {}): Promise<string[]> {
  return (await ok(lab, 'key.history', { key: KEY, ...query })).changes.map(({ did }) => did)
}

async function startWithKey(lab: Lab): Promise<void> {
  await ok(lab, 'lab.start', { count: 3 })
  await settled(lab, 3)
  await put(lab)
}

function emptyLab() {
  const lab = virtualLab()
  onTestFinished(() => lab.close())
  return lab
}

/** Sets the user's ring aside as a lesson does, writes the key in the temporary ring, and brings the user's back. */
async function takeLesson(lab: Lab): Promise<void> {
  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await startWithKey(lab)
  await ok(lab, 'lab.reopen', {})
}

const REPLACEMENTS: Record<string, (lab: Lab) => Promise<unknown>> = {
  'a lesson': takeLesson,
  'a restore': async (lab) =>
    ok(lab, 'snapshot.restore', { text: JSON.stringify(await ok(lab, 'snapshot.export', {})), confirm: true }),
  'a start from a moment': (lab) => ok(lab, 'fork.restore', { atMs: lab.model.state().atMs, confirm: true }),
  'a reset': async (lab) => {
    await ok(lab, 'lab.reset', { confirm: true })
    await startWithKey(lab)
  }
}

test.each(Object.entries(REPLACEMENTS))('after %s, a history begins with the new ring', async (_, replace) => {
  const lab = emptyLab()
  await startWithKey(lab)
  await put(lab)
  const { atMs } = lab.model.state()
  await lab.time.pass(100)
  await replace(lab)
  expect(await changesOf(lab)).toEqual(['took'])
  expect((await ok(lab, 'key.history', { key: KEY })).fromMs).toBeGreaterThan(atMs)
  expect(await changesOf(lab, { atMs }), 'a moment of the earlier ring').toEqual(['took', 'replaced'])

  const { text } = await ok(lab, 'record.export', { format: 'snapshot' })
  const { record } = await ok(lab, 'snapshot.read', { text })
  expect(await changesOf(lab, { of: record!.of }), 'the exported recording').toEqual(['took'])
})

test('a ring that starts after a lesson in an empty lab has no history of the lesson', async () => {
  const lab = emptyLab()
  await takeLesson(lab)
  await startWithKey(lab)
  expect(await changesOf(lab)).toEqual(['took'])
})

test('after a lesson, a history includes the copy that a node loaded from its data folder', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'torus-lab-history-'))
  const lab = createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR, dataDir, replicas: 1 })
  onTestFinished(async () => {
    await lab.close()
    rmSync(dataDir, { recursive: true, force: true })
  })
  await startWithKey(lab)
  // The folder does not hold latency, so the ring comes back in two steps.
  await ok(lab, 'fault.set', { faults: [{ kind: 'delay', from: null, to: null, ms: 1 }] })
  await takeLesson(lab)
  lab.model.flush()
  const actions = lab.model.record.timeline(5000).events.flatMap((event) => (event.type === 'user' ? event.action : []))
  expect(actions.slice(actions.indexOf('lab.reopen'))).toContain('snapshot.restore')
  expect(await changesOf(lab)).toEqual(['took'])
})

test('a history stays whole after every node has restarted and the log has dropped the start of the ring', async () => {
  const lab = emptyLab()
  await startWithKey(lab)
  await takeLesson(lab)
  for (const { id: node } of lab.model.live()) {
    await ok(lab, 'node.crash', { node })
    await settled(lab, 2)
    await ok(lab, 'node.restart', { node })
    await settled(lab, 3)
  }
  await waitFor(lab, () => put(lab))
  for (let i = 0; i < 10_001; i++) lab.model.emit({ type: 'error', text: 'filler', nodes: [] })
  lab.model.flush()
  expect(lab.model.record.timeline(5000).events.filter(({ type }) => type === 'user')).toEqual([])
  expect(await changesOf(lab)).toEqual(['took', 'dropped', 'took'])
})
