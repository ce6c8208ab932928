/** Checks the OpenAPI document against the API's real responses, for every operation and every documented status. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { CommandName, FailureCode, Reply } from '../../src/shared/api/contract'
import { COMMANDS } from '../../src/shared/api/contract'
import type { Update } from '../../src/shared/model/schemas/stream'
import type { Lab } from '../../src/main/lab/lab'
import { ok, settled } from '../../src/main/lab/test/testing'
import { programLab } from '../../src/main/programs/program-lab'
import { shareableLab } from '../../src/main/gateway/share/shareable-lab'
import { FakeLab } from '../../src/main/api/test/fake-lab'
import type { LabApi } from '../../src/main/api/lab-api'
import { type Answer, httpRequest, BEARER, ring, type RestOfLab, restOf } from './rest-harness'

interface Operation {
  operationId: string
  responses: Record<string, { content: Record<string, { schema: object }> }>
  requestBody?: { required?: boolean; content: Record<string, { schema: object }> }
}
interface Document {
  openapi: string
  paths: Record<string, Record<string, Operation>>
  components: { schemas: Record<string, object> }
}

/** A lab that fails every request in the configured way. */
class FailingLab implements LabApi {
  failure: FailureCode | 'throws' = 'conflict'
  readonly #fake = new FakeLab()

  async handle<C extends CommandName>(): Promise<Reply<C>> {
    if (this.failure === 'throws') throw new Error('lab is made of paper')
    return { ok: false, error: { code: this.failure, message: 'told to fail: 1' } }
  }

  subscribe(listener: (update: Update) => void): () => void {
    return this.#fake.subscribe(listener)
  }
}

let lab: Lab
let api: RestOfLab
const failing = new FailingLab()
let broken: RestOfLab
let document: Document
const ajv = new Ajv2020({ strict: true })
// The part of a document that holds its schemas.
ajv.addKeyword('components')
/** `getApiNodeInfo 200`. */
const seen = new Set<string>()

const folder = mkdtempSync(join(tmpdir(), 'torus-lab-openapi-'))

beforeAll(async () => {
  // Leave a saved recording of an earlier run.
  const before = ring(folder)
  await ok(before, 'settings.set', { keepRecord: true })
  await ok(before, 'lab.start', { count: 1, sampleKeys: 0 })
  await before.close()
  lab = ring(folder)
  api = await restOf(shareableLab(lab, { rendererDir: folder, settingsFolder: folder }))
  broken = await restOf(failing)
  await ok(lab, 'lab.start', { count: 4, sampleKeys: 20 })
  await settled(lab, 4)
  document = (await httpRequest(api.port, 'GET', '/openapi.json')).json as Document
  ajv.addSchema({ $id: 'doc', components: document.components })
})
afterAll(async () => {
  await api.rest.close()
  await broken.rest.close()
  await lab.close()
  rmSync(folder, { recursive: true, force: true })
})

/** Validates a response against the documented schema for its operation and status. */
function expectFit(path: string, method: string, answer: Answer): void {
  const operation = document.paths[path]?.[method.toLowerCase()]
  if (operation === undefined) throw new Error(`no operation: ${method} ${path}`)
  const response = operation.responses[answer.status]
  if (response === undefined)
    throw new Error(`status not in the document: ${method} ${path} ${answer.status} ${answer.text.slice(0, 300)}`)
  const name = `${operation.operationId} ${answer.status}`
  const [type] = Object.entries(response.content)[0] ?? []
  if (type !== 'application/json') {
    expect(answer.headers['content-type'], name).toBe(type)
  } else {
    const { schema } = response.content[type] as { schema: { $ref: string } }
    const validate = ajv.getSchema(`doc${schema.$ref}`)
    if (validate === undefined) throw new Error(`no schema: ${schema.$ref}`)
    const valid = validate(answer.json)
    expect(ajv.errorsText(validate.errors, { dataVar: name }), answer.text.slice(0, 2000)).toBe(
      valid ? 'No errors' : ''
    )
  }
  seen.add(name)
}

const fill = (path: string): string => path.replace(/\{\w+\}/, 'user:0001')

it('is OpenAPI 3.1 with schemas that a strict validator accepts', () => {
  expect(document.openapi).toBe('3.1.0')
  for (const name of Object.keys(document.components.schemas))
    expect(ajv.getSchema(`doc#/components/schemas/${name}`), name).toBeDefined()
  for (const command of COMMANDS) expect(document.paths[`/api/lab/${command}`]?.['post'], command).toBeDefined()
})

it("fits the answers of Torus's routes", async () => {
  for (const [path, operations] of Object.entries(document.paths))
    for (const method of Object.keys(operations).map((one) => one.toUpperCase())) {
      if (path.startsWith('/api/lab/')) continue
      const isPost = method === 'POST'
      const good = isPost ? { body: '{"key":"user:0001","value":"YQ=="}' } : {}
      const to = (query: string, more = {}, port = api.port) =>
        httpRequest(port, method, fill(path) + query, { ...good, ...more })
      const node = lab.model.live()[0]?.id
      for (const answer of [
        await to(path === '/health' || !path.startsWith('/api') ? '' : `?node=${node}`),
        await to('?colour=red'),
        await to('', { headers: { ...BEARER, host: 'evil.example' } })
      ])
        expectFit(path, method, answer)
      if (path !== '/health') expectFit(path, method, await to('', { headers: {} }))
      if (path.startsWith('/api')) {
        expectFit(path, method, await to('?node=zz'))
        failing.failure = 'conflict'
        expectFit(path, method, await to('', {}, broken.port))
      }
      if (path.startsWith('/api/keys') || path.startsWith('/api/lookup')) {
        failing.failure = 'throws'
        expectFit(path, method, await to('', {}, broken.port))
      }
      if (isPost) expectFit(path, method, await to('', { body: 'x'.repeat(4 * 1024 * 1024 + 1) }))
    }
})

/** Runs a lab session in which every command succeeds. */
async function expectFitOfEveryCommand(): Promise<void> {
  const run = async (command: CommandName, request: object): Promise<unknown> => {
    const answer = await httpRequest(api.port, 'POST', `/api/lab/${command}`, { body: JSON.stringify(request) })
    expect(answer.status, `${command} ${answer.text.slice(0, 300)}`).toBe(200)
    expectFit(`/api/lab/${command}`, 'POST', answer)
    return answer.json
  }
  const { node } = (await run('node.add', {})) as { node: { id: string } }
  await run('node.addMany', { count: 2 })
  await run('node.detail', { node: node.id })
  await run('node.order', { node: node.id, order: { time: { do: 'stop' } } })
  await run('node.hang', { node: node.id })
  await run('node.declareGone', { node: node.id, confirm: true })
  await run('node.resume', { node: node.id })
  await settled(lab, 7)
  await run('node.leave', { node: node.id })
  await run('node.restart', { node: node.id })
  await settled(lab, 7)
  await run('key.put', { key: 'a', value: { encoding: 'utf8', data: 'b' }, ttlSeconds: 600 })
  for (const command of ['key.get', 'key.lookup'] as const) await run(command, { key: 'a' })
  const { lookup } = (await run('key.delete', { key: 'a' })) as { lookup: string }
  await run('record.lookup', { lookup })
  await run('record.requests', {})
  await run('key.list', { limit: 5 })
  await run('key.history', { key: 'a' })
  const { task } = (await run('key.generate', { count: 100_000 })) as { task: { task: string } }
  await run('task.cancel', { task: task.task })
  await run('key.import', { format: 'json', text: '{"c":"d"}' })
  await run('key.stake', { format: 'json', text: '{"c":"d"}' })
  await run('key.follow', { keys: ['a'] })
  await run('fault.set', { faults: [{ kind: 'delay', from: null, to: null, ms: 1 }] })
  for (const command of ['fault.list', 'fault.measured', 'held.list', 'fault.clear', 'break.clear'] as const)
    await run(command, {})
  const [from, to] = lab.model.live()
  await run('fault.ping', { from: from?.id, to: to?.id })
  await run('fault.seed', { seed: 7 })
  await run('fault.preset', { preset: 'slow', nodes: [(lab.model.live()[0] as { id: string }).id] })
  await run('fault.clear', {})
  await run('held.decide', { decision: 'deliver' })
  await run('node.stake', { act: 'crash', nodes: [(lab.model.live()[0] as { id: string }).id] })
  await run('node.bulk', { act: 'cut', nodes: [(lab.model.live()[0] as { id: string }).id], confirm: true })
  await run('fault.clear', {})
  await run('load.start', { keys: 3 })
  await run('load.stop', {})
  await run('scenario.list', {})
  await run('scenario.check', { text: '{ "name": 5 }' })
  await run('scenario.record', { on: true })
  await run('scenario.record', { on: false })
  await run('break.set', { when: { keys: 1_000_000 } })
  await run('lab.routing', { fingersOnly: false })
  await run('clock.slow', { paused: true })
  const [sender, receiver] = lab.model.live()
  const ping = run('fault.ping', { from: sender?.id, to: receiver?.id })
  const { flight } = await vi.waitUntil(() => lab.model.flights[0])
  await run('clock.decide', { flight, decision: 'deliver' })
  await run('clock.slow', { messageMs: 100 })
  await run('clock.next', {})
  await run('clock.set', { paused: false })
  await ping
  await run('clock.step', {})
  await run('clock.set', { paused: false })
  for (const command of ['settings.get', 'settings.reset', 'record.info', 'record.tape'] as const)
    await run(command, {})
  await run('settings.set', { nodes: 3 })
  await run('node.crash', { node: node.id })
  await run('key.follow', { keys: ['a'] })
  await run('losses.list', {})
  await run('losses.acknowledge', {})
  await run('node.forget', { node: node.id })
  await run('node.forgetAll', {})
  await run('lab.alive', {})
  await run('share.start', { host: '127.0.0.1', port: 0 })
  await run('share.set', { showsValues: true })
  for (const command of ['share.status', 'share.stop'] as const) await run(command, {})
  await settled(lab, 6)
  await run('events.page', { limit: 2000 })
  await run('record.moment', { atMs: lab.model.atMs() })
  await run('record.batches', { afterMs: 0, toMs: lab.model.atMs() })
  await run('record.trace', { seq: lab.model.record.info.toSeq, effects: true })
  await run('record.history', { node: node.id })
  const { text: withRecord } = (await run('record.export', { format: 'snapshot' })) as { text: string }
  const { record } = (await run('snapshot.read', { text: withRecord })) as { record: { of: string } }
  await run('record.compare', { b: record.of })
  const { runs } = (await run('record.kept', {})) as { runs: { run: string }[] }
  await run('record.open', { run: runs[0]?.run })
  const { lessons } = (await run('lesson.list', {})) as { lessons: object[] }
  await run('lesson.read', { text: JSON.stringify(lessons[0]) })
  const state = (await run('lab.state', {})) as { health: { level: string } }
  expect(state.health.level).not.toBe('none')
  const text = JSON.stringify(await run('snapshot.export', { receipt: 'r' }))
  await run('snapshot.written', { receipt: 'r' })
  await run('snapshot.read', { text })
  await run('snapshot.restore', { text, confirm: true })
  await run('fork.run', { atMs: lab.model.atMs(), forMs: 1000, seed: 1 })
  await run('fork.restore', { atMs: lab.model.atMs(), confirm: true })
  await run('scenario.run', { text: SCENARIO, confirm: true, guided: true })
  await expect.poll(() => lab.model.scenario?.guide?.waiting).toBe(true)
  await run('scenario.next', {})
  await run('scenario.stop', {})
  await run('lab.reset', { confirm: true })
  const other = ring()
  const { nodes } = await ok(other, 'lab.start', { count: 1 })
  await run('ring.attach', { address: other.model.nodes.get(nodes[0] ?? '')?.address })
  await run('lab.reset', { confirm: true })
  await other.close()
  await run('lab.reopen', {})
  await run('lab.start', { count: 2 })
}

/** A scenario that runs until it is stopped. */
const SCENARIO = JSON.stringify({ name: 'Waits', nodes: 1, steps: [{ caption: 'Waits.' }, { after: 60_000 }] })

it('fits the answers of every command', () => expectFitOfEveryCommand())

it('fits the answers of a lab that runs a program', async () => {
  // The program exits at once, so its first level fails.
  const students = programLab({ command: 'exit 3', folder })
  const { rest, port } = await restOf(students)
  await students.handle('node.add', { id: '1', process: false, mostKeys: false })
  const requests = { list: {}, run: { level: 1 }, recording: { level: 1 }, stderr: { node: '0001' } }
  for (const [name, request] of Object.entries(requests)) {
    const answer = await httpRequest(port, 'POST', `/api/lab/level.${name}`, { body: JSON.stringify(request) })
    expect(answer.status, answer.text.slice(0, 300)).toBe(200)
    expectFit(`/api/lab/level.${name}`, 'POST', answer)
  }
  await rest.close()
  await students.close()
})

it('fits the refusals of every command', async () => {
  // `REQUESTS` holds requests that pass validation and so reach the lab.
  for (const command of COMMANDS) {
    const path = `/api/lab/${command}`
    const post = (port: number, body: string, more = {}) => httpRequest(port, 'POST', path, { body, ...more })
    // An empty body either needs confirmation or is invalid.
    const isRefused = [400, 428].includes((await post(broken.port, '')).status)
    expect(document.paths[path]?.['post']?.requestBody?.required, command).toBe(isRefused)
    expectFit(path, 'POST', await post(api.port, '{"colour":1}'))
    expectFit(path, 'POST', await post(api.port, '{}', { headers: {} }))
    expectFit(path, 'POST', await post(api.port, '{}', { headers: { ...BEARER, host: 'evil.example' } }))
    expectFit(path, 'POST', await post(api.port, '{}', { headers: { ...BEARER, 'content-length': String(2 ** 30) } }))
    for (const failure of ['not-found', 'conflict', 'confirm', 'unavailable', 'timeout', 'internal'] as const) {
      failing.failure = failure
      expectFit(path, 'POST', await post(broken.port, JSON.stringify(REQUESTS[command] ?? {})))
    }
  }
})

/** The minimal request for each command that has required fields. */
const REQUESTS: Partial<Record<CommandName, object>> = {
  'lab.start': { count: 1 },
  'lab.reset': { confirm: true },
  'node.addMany': { count: 1 },
  ...Object.fromEntries(
    (['crash', 'leave', 'restart', 'hang', 'resume', 'declareGone', 'forget', 'detail'] as const).map((what) => [
      `node.${what}`,
      { node: 'x' }
    ])
  ),
  'node.order': { node: 'x', order: { time: { do: 'stop' } } },
  'key.put': { key: 'a', value: { encoding: 'utf8', data: '' } },
  'key.get': { key: 'a' },
  'key.delete': { key: 'a' },
  'key.history': { key: 'a' },
  'key.generate': { count: 1 },
  'key.import': { format: 'json', text: '' },
  'key.stake': { format: 'json', text: '' },
  'key.follow': { keys: [] },
  'task.cancel': { task: 'x' },
  'fault.set': { faults: [{ kind: 'cut', from: null, to: null }] },
  'fault.preset': { preset: 'slow', nodes: ['x'] },
  'fault.seed': { seed: 1 },
  'fault.ping': { from: 'x', to: 'y' },
  'held.decide': { decision: 'drop' },
  'clock.decide': { flight: 'x', decision: 'drop' },
  'lab.routing': { fingersOnly: false },
  'ring.attach': { address: 'x' },
  'node.bulk': { act: 'crash', nodes: ['x'] },
  'node.stake': { act: 'crash', nodes: ['x'] },
  'scenario.check': { text: '' },
  'scenario.run': { text: '', confirm: true },
  'scenario.record': { on: false },
  'break.set': { when: { keys: 1 } },
  'snapshot.written': { receipt: '' },
  'snapshot.read': { text: '' },
  'snapshot.restore': { text: '', confirm: true },
  'record.batches': { afterMs: 0, toMs: 0 },
  'record.lookup': { lookup: '1' },
  'fork.run': { atMs: 0, forMs: 1000, seed: 1 },
  'fork.restore': { atMs: 0, confirm: true },
  'record.export': { format: 'csv' },
  'record.compare': { b: 'x' },
  'record.open': { run: 'x' },
  'share.start': { host: '127.0.0.1', port: 0 },
  'share.set': { showsValues: true },
  'level.run': { level: 1 },
  'level.recording': { level: 1 },
  'level.stderr': { node: 'x' },
  'lesson.read': { text: '' }
}

it('documents only status codes that these tests have observed', () => {
  const promised = Object.values(document.paths).flatMap((operations) =>
    Object.values(operations).flatMap(({ operationId, responses }) =>
      Object.keys(responses).map((status) => `${operationId} ${status}`)
    )
  )
  expect(promised.filter((one) => !seen.has(one))).toEqual([])
  expect(promised.length).toBeGreaterThan(300)
})
