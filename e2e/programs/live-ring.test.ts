/** The live ring of a student's program: the values that it takes, and how its health is judged. */
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Listener, ok, refusal } from '../../src/main/lab/test/testing'
import { numbered } from '../../src/main/programs/levels'
import { programLab } from '../../src/main/programs/program-lab'
import { PROGRAM_SETTINGS } from '../../src/main/programs/protocol'
import { readScenario } from '../../src/main/scenario/read'
import { outdatedNodes } from '../../src/shared/model/settled'
import { folderWith, reference, ROOT } from './testing'

const base64 = (bytes: Buffer) => ({ encoding: 'base64', data: bytes.toString('base64') }) as const

test('text is stored even if it arrives as base64, as from the command line and REST; other bytes are refused', async () => {
  const lab = programLab({ command: 'node recursive.mjs', folder: join(ROOT, 'e2e/programs/reference') })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 1 })
  await ok(lab, 'key.put', { key: 'k', value: base64(Buffer.from('grüße')) })
  expect((await ok(lab, 'key.get', { key: 'k' })).value).toMatchObject({ encoding: 'utf8', data: 'grüße' })
  const { message } = await refusal(lab, 'key.put', { key: 'k', value: base64(Buffer.from([0xff])) })
  expect(message).toContain('not UTF-8 text')
})

test('a ring is judged only by what the passed levels of its code require', async () => {
  // It keeps one successor and reports no fingers, except in the levels below, whose ids have 16 bits.
  const source = reference('recursive.mjs')
    .replace('listLength: body.successors', 'listLength: body.bits === 16 ? body.successors : 1')
    .replace('fingers, keys', 'fingers: node.bits === 16 ? fingers : [], keys')
  const levels = [
    { settings: { successors: 1 }, steps: [{ expect: { lookups: {} } }] },
    { settings: { successors: 1 }, steps: [{ expect: { fingers: 'ideal' } }] },
    { settings: { successors: 2 }, steps: [{ expect: { lookups: {} } }] }
  ].map((level) => readScenario(JSON.stringify({ name: 'One node', nodes: 1, ...level })))
  const folder = folderWith('judged', 'node.mjs', source)
  const lab = programLab({ command: 'node node.mjs', folder, bits: 12, levels: numbered(levels) })
  onTestFinished(() => lab.close())
  const health = async () => (await ok(lab, 'lab.state', {})).health
  const pass = async (level: number) => expect((await ok(lab, 'level.run', { level })).outcome).toBe('passed')
  const [node = ''] = (await ok(lab, 'lab.start', { count: 3 })).nodes
  await pass(1)
  await expect.poll(health).toMatchObject({ level: 'ideal', live: 3, behind: [] })
  expect((await ok(lab, 'node.detail', { node })).truth).toMatchObject({ successors: { length: 1 }, fingers: [] })

  await pass(2)
  await expect.poll(health).toMatchObject({ level: 'ideal', behind: [{ fingersWrong: 12 }, {}, {}] })
  await pass(3)
  await expect.poll(health).toMatchObject({ level: 'healing', behind: [{ missing: { length: 1 } }, {}, {}] })
})

test('in slow motion its messages fly under their own names, and nested calls do not time out', async () => {
  const lab = programLab({ command: 'node recursive.mjs', folder: join(ROOT, 'e2e/programs/reference') })
  onTestFinished(() => lab.close())
  await ok(lab, 'lab.start', { count: 3 })
  await expect.poll(() => lab.model.state().health.level).toBe('ideal')
  const listener = new Listener(lab)
  await ok(lab, 'clock.slow', { messageMs: 100, automatic: true })
  await ok(lab, 'node.add', {})
  await expect.poll(() => lab.model.clock.slow).toBeUndefined()
  const methods = new Set(listener.batches.flatMap(({ flights }) => flights?.added ?? []).map(({ method }) => method))
  expect(methods).toContain('notify')
  expect(listener.batches.some(({ stabilizeAt = {} }) => Object.keys(stabilizeAt).length === 4)).toBe(true)
  expect(outdatedNodes(lab.model.state().nodes).size).toBe(0)
  const events = listener.batches.flatMap((batch) => batch.events)
  expect(events.filter((event) => event.type === 'rpc' && !event.ok)).toEqual([])
})

test('a pause does not count towards the duration of a request', async () => {
  const lab = programLab({ command: 'node recursive.mjs', folder: join(ROOT, 'e2e/programs/reference') })
  onTestFinished(() => lab.close())
  const { nodes } = await ok(lab, 'lab.start', { count: 2 })
  await expect.poll(() => lab.model.state().health.level).toBe('ideal')
  await ok(lab, 'clock.slow', { messageMs: 100, paused: true })
  // One of the two is not the owner, and has to send a message.
  const gets = Promise.all(nodes.map((from) => ok(lab, 'key.get', { key: 'k', from })))
  const pausedAtMs = lab.model.atMs()
  await expect.poll(() => lab.model.atMs() - pausedAtMs).toBeGreaterThan(300)
  const resumedAtMs = lab.model.atMs()
  await ok(lab, 'clock.slow', { paused: false })
  const tookMs = Math.max(...(await gets).map((get) => get.tookMs))
  expect(tookMs).toBeGreaterThan(50)
  expect(tookMs).toBeLessThan(lab.model.atMs() - resumedAtMs)
})

test('a busy machine causes no timeout, but a slow link and a crash do', async () => {
  const lab = programLab({ command: 'node recursive.mjs', folder: join(ROOT, 'e2e/programs/reference') })
  onTestFinished(() => lab.close())
  const [node = ''] = (await ok(lab, 'lab.start', { count: 3 })).nodes
  await expect.poll(() => lab.model.health.level).toBe('ideal')
  const listener = new Listener(lab)
  const calls = () => listener.batches.flatMap(({ events }) => events).filter((event) => event.type === 'rpc')
  const failures = () => calls().filter((call) => !call.ok)

  // Each turn of the lab's event loop takes longer than the timeout.
  const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PROGRAM_SETTINGS.rpcTimeoutMs + 20)
  const blocking = setInterval(block, 1)
  onTestFinished(() => clearInterval(blocking))
  await expect.poll(() => calls().length).toBeGreaterThan(12)
  clearInterval(blocking)
  expect(failures()).toEqual([])

  await ok(lab, 'node.crash', { node })
  await expect.poll(() => lab.model.health).toMatchObject({ level: 'ideal', live: 2 })
  await ok(lab, 'fault.set', { faults: [{ kind: 'delay', from: null, to: null, ms: 1000 }] })
  await expect.poll(() => failures().some(({ to, method }) => to !== node && method === 'neighbors')).toBe(true)
})
