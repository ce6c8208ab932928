/** A viewer can change nothing and learn no secret: every command and route, against a real lab that holds secrets. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { WebSocket } from 'ws'
import { TestViewer } from '../../src/main/gateway/share/test/test-viewer'
import { SECRET, shared } from '../../src/main/gateway/share/test/share-testing'
import type { Lab } from '../../src/main/lab/lab'
import { Listener, ok, send, settled } from '../../src/main/lab/test/testing'
import { programLab } from '../../src/main/programs/program-lab'
import { COMMANDS, type CommandName } from '../../src/shared/api/contract'
import { VIEWER_COMMANDS } from '../../src/shared/api/viewer'
import { WALKTHROUGH_COMMAND } from '../../src/shared/walkthrough/for-viewers'
import type { Recorded } from '../../src/shared/model/events'
import { subjectsIn } from '../../src/shared/walkthrough/subjects'
import { httpRequest, restOf, ring, TOKEN } from './rest-harness'

const VALUE = 'value-of-a-key'
const RAFT_VALUE = 'value = of-a-setting'
const HELD_VALUE = 'value-in-a-held-message'
const RING_TOKEN = 'token-of-another-ring'
const OUTPUT = 'output-of-the-program'
const KEY = 'user:1/grades'

function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'private-folder-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

const eventsOf = (presenter: Listener): Recorded[] => presenter.batches.flatMap(({ events }) => events)

/** A request that succeeds for each command that viewers may send. */
function validRequests(lab: Lab, events: Recorded[]): Partial<Record<CommandName, object>> {
  const node = [...lab.model.nodes.keys()][0]
  const lookup = events.find((event) => event.type === 'lookup')?.lookup
  return {
    'lab.alive': {},
    'node.detail': { node },
    'key.list': {},
    'key.history': { key: KEY },
    'losses.list': {},
    'fault.measured': {},
    'events.page': { limit: 2000 },
    'record.info': {},
    'record.requests': {},
    'record.tape': { events: 5000, marks: 2000 },
    'record.moment': { atMs: lab.model.atMs(), events: 5000 },
    'record.batches': { afterMs: 0, toMs: lab.model.atMs() },
    'record.trace': { seq: events.filter(({ type }) => type === 'node-state').at(-1)?.seq, effects: true },
    'record.lookup': { lookup: lookup?.lookup },
    'record.history': { node }
  }
}

/** Reads all that a viewer can: every allowed command, the whole recording, and every walkthrough. */
async function readEverything(viewer: TestViewer, lab: Lab, presenter: Listener): Promise<void> {
  const events = eventsOf(presenter)
  const requests = validRequests(lab, events)
  expect(Object.keys(requests).sort()).toEqual([...VIEWER_COMMANDS].sort())
  for (const [command, request] of Object.entries(requests)) await viewer.value(command, request)
  const toMs = lab.model.atMs()
  for (let afterMs = 0, more = true; more;) {
    const page = await viewer.value<{ batches: { atMs: number }[]; more: boolean }>('record.batches', { afterMs, toMs })
    ;[afterMs, more] = [page.batches.at(-1)?.atMs ?? toMs, page.more]
  }
  const { seq } = lab.model.state()
  await vi.waitFor(() => expect(viewer.updates.some((one) => 'lastSeq' in one && one.lastSeq >= seq)).toBe(true))
  const recorded = await viewer.value<{ events: Recorded[] }>('record.tape', { events: 5000 })
  for (const subject of subjectsIn(recorded.events)) await viewer.call(WALKTHROUGH_COMMAND, { subject })
}

const UNLIMITED = { perSecond: 1e6, burst: 1e6 }
const limits = { viewerRequests: UNLIMITED, viewerWork: UNLIMITED, totalWork: UNLIMITED }

it('hides tokens, paths and values in updates, replies and the recording, until values are allowed', async () => {
  const folder = temporaryFolder()
  const lab = ring(folder, 3)
  onTestFinished(() => lab.close())
  const presenter = new Listener(lab)
  const { link, listener } = await shared(lab, { limits })
  const viewer = await TestViewer.open(link)
  const { nodes } = await ok(lab, 'lab.start', { count: 3 })
  const [node = '', ...others] = nodes
  await settled(lab, 3)
  await ok(lab, 'key.put', { key: KEY, value: { encoding: 'utf8', data: VALUE } })
  await ok(lab, 'node.order', { node, order: { raft: { do: 'form', nodes: others } } })
  await ok(lab, 'node.order', { node, order: { raft: { do: 'set', name: 'config/answer', value: RAFT_VALUE } } })
  // Two real errors that name a path: the recordings' folder is a file, and the certificates are missing.
  writeFileSync(join(folder, 'record'), '')
  await send(lab, 'settings.set', { keepRecord: true })
  await send(lab, 'ring.attach', { address: lab.model.live()[0]?.address ?? '', token: RING_TOKEN, tls: folder })
  await ok(lab, 'fault.set', { faults: [{ kind: 'hold', from: null, to: null, method: 'replicate' }] })
  void send(lab, 'key.put', { key: 'held', value: { encoding: 'utf8', data: HELD_VALUE } })
  // The presenter does see the secrets, so their absence below is the listener's doing.
  await vi.waitFor(() => {
    for (const secret of [folder, RAFT_VALUE, HELD_VALUE]) expect(JSON.stringify(presenter.updates)).toContain(secret)
  })

  await readEverything(viewer, lab, presenter)
  const alwaysHidden = ['private-folder', tmpdir(), process.cwd(), RING_TOKEN, SECRET, HELD_VALUE]
  for (const secret of [...alwaysHidden, VALUE, 'of-a-setting']) expect(viewer.transcript).not.toContain(secret)
  for (const shown of [KEY, 'config/answer = …', '127.0.0.1:']) expect(viewer.transcript).toContain(shown)

  listener.showsValues = true
  await vi.waitFor(() => expect(JSON.stringify(viewer.updates.at(-1))).toContain(RAFT_VALUE))
  expect(await viewer.value('key.history', { key: KEY })).toMatchObject({ value: { data: VALUE } })
  await viewer.value('record.moment', { atMs: lab.model.atMs(), events: 5000 })
  for (const secret of alwaysHidden) expect(viewer.transcript).not.toContain(secret)

  listener.showsValues = false
  expect(await viewer.value('key.history', { key: KEY })).toMatchObject({ value: null })
})

it("hides the output of a student's program", async () => {
  const folder = temporaryFolder()
  // It answers a get with an error text, and a put with a line that is not JSON.
  const program = `
    import { createInterface } from 'node:readline'
    let id
    for await (const line of createInterface({ input: process.stdin })) {
      const { src, dest, body } = JSON.parse(line)
      if (body.msg_id === undefined) continue
      id ??= dest
      console.error('${OUTPUT}')
      const fields = body.type === 'read' ? { type: 'error', code: 11, text: '${OUTPUT}' } : { type: body.type + '_ok' }
      const state = body.type === 'state' ? { predecessor: id, successors: [id], fingers: [], keys: 0 } : {}
      const reply = { src: dest, dest: src, body: { ...fields, ...state, in_reply_to: body.msg_id } }
      console.log(body.type === 'write' ? '${OUTPUT}' : JSON.stringify(reply))
    }`
  writeFileSync(join(folder, 'node.mjs'), program)
  const lab = programLab({ command: `"${process.execPath}" node.mjs`, folder })
  onTestFinished(() => lab.close())
  const presenter = new Listener(lab)
  const viewer = await TestViewer.open((await shared(lab, { limits, showsValues: true })).link)
  await ok(lab, 'node.add', {})
  await send(lab, 'key.get', { key: KEY })
  await send(lab, 'key.put', { key: KEY, value: { encoding: 'utf8', data: '' } })
  const quoting = eventsOf(presenter).filter((event) => JSON.stringify(event).includes(OUTPUT))
  expect(quoting.map(({ type }) => type)).toEqual(expect.arrayContaining(['lookup', 'node-state', 'error']))

  await readEverything(viewer, lab, presenter)
  for (const secret of [OUTPUT, 'node.mjs', 'private-folder']) expect(viewer.transcript).not.toContain(secret)
})

it('lets no command and no route change the ring', async () => {
  const lab = ring()
  onTestFinished(() => lab.close())
  const presenter = new Listener(lab)
  const { nodes } = await ok(lab, 'lab.start', { count: 3, sampleKeys: 5 })
  await settled(lab, 3)
  await ok(lab, 'key.get', { key: KEY })
  const { rest, port } = await restOf(lab)
  const { paths } = (await httpRequest(port, 'GET', '/openapi.json')).json as { paths: Record<string, object> }
  await rest.close()
  const ringOf = async () => {
    const { keys, settings } = await ok(lab, 'snapshot.export', {})
    const { clock, faults, breaks, tasks, load, nodes: views } = lab.model.state()
    const pointers = views.map(({ id, state, predecessor, successors }) => ({ id, state, predecessor, successors }))
    const actions = eventsOf(presenter).filter(({ type }) => type === 'user' || type === 'lookup')
    return { keys, settings, clock, faults, breaks, tasks, requests: load.requests, pointers, actions }
  }
  await vi.waitFor(() => expect(lab.model.state().load.requests).toBeGreaterThan(5))
  const before = await ringOf()
  const { link, listener } = await shared(lab, { limits })
  const viewer = await TestViewer.open(link)
  const handle = vi.spyOn(lab, 'handle')

  await readEverything(viewer, lab, presenter)
  const node = nodes[0]
  for (const command of [...COMMANDS.filter((name) => !VIEWER_COMMANDS.has(name)), 'added.tomorrow'])
    for (const request of [{}, { node }, { confirm: true }, { key: KEY }])
      expect(await viewer.call(command, request)).toEqual({
        ok: false,
        error: { code: 'invalid', message: `not allowed for viewers: ${command}` }
      })
  expect(await viewer.call('record.info', { of: '1' })).toMatchObject({ ok: false, error: { code: 'invalid' } })

  const routes = [...Object.keys(paths), '/door', '/session', '/licenses.json', '/assets/../licenses.json']
  expect(routes).toEqual(expect.arrayContaining(['/api/lab/node.crash', '/metrics']))
  for (const path of routes.flatMap((route) => [route, `/${SECRET}${route}`])) {
    // With the REST API's token, which must open nothing here.
    for (const method of ['GET', 'POST', 'DELETE']) {
      const { status, text } = await httpRequest(listener.port, method, path.replace(/\{\w+\}/, 'a'))
      expect([404, 405], `${method} ${path}`).toContain(status)
      for (const secret of [SECRET, TOKEN]) expect(text).not.toContain(secret)
    }
  }
  for (const path of ['door', 'api/ws', 'api/lab/stream']) {
    const error = await new Promise((resolve) => new WebSocket(link + path).on('error', resolve))
    expect(String(error)).toContain('404')
  }

  expect(handle.mock.calls.filter(([command]) => !VIEWER_COMMANDS.has(command))).toEqual([])
  expect(await ringOf()).toEqual(before)
})
