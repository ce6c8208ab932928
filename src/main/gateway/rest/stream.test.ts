/** Stream clients that stop reading. */
import { get } from 'node:http'
import { afterEach, expect, test, vi } from 'vitest'
import { WebSocket } from 'ws'
import type { Recorded } from '../../../shared/model/events'
import { FakeLab } from '../../api/test/fake-lab'
import { Rest } from './rest'
import { LabSource } from './source'

const TOKEN = 'token-of-this-test'
const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

class BusyLab extends FakeLab {
  /** Emits 1 MiB of joins by nodes with long addresses. */
  emitJoins(): void {
    const address = 'a'.repeat(16_384)
    const joined = { type: 'node-state', node: 'f'.repeat(40), address, before: 'joining', after: 'running' }
    const events = Array.from({ length: 64 }, () => ({ ...joined, seq: ++this.seq, atMs: 0 }) as unknown as Recorded)
    for (const listener of this.listeners)
      listener({
        ...{ kind: 'batch', firstSeq: this.seq - 63, lastSeq: this.seq, atMs: 0, nodes: [], removedNodes: [] },
        ...{ transfers: [], tasks: [], droppedPulses: 0, rpcs: 0 },
        events
      })
  }
}

/** Opens a stream and reads its beginning, then nothing. */
type Deaf = (port: number) => Promise<void>

const overHttp: Deaf = (port) =>
  new Promise((resolve) => {
    const headers = { authorization: `Bearer ${TOKEN}` }
    const request = get({ host: '127.0.0.1', port, path: '/api/lab/stream', headers }, (response) => {
      response.once('data', () => {
        response.pause()
        resolve()
      })
      response.on('error', () => undefined)
    })
    request.on('error', () => undefined)
    cleanups.push(() => request.destroy())
  })

const overSocket =
  (path: string): Deaf =>
  (port) =>
    new Promise((resolve) => {
      const socket = new WebSocket(`ws://127.0.0.1:${port}${path}?access_token=${TOKEN}`)
      cleanups.push(() => socket.terminate())
      socket.on('error', () => undefined)
      socket.once('message', () => {
        socket.pause()
        resolve()
      })
    })

test.each([
  ['server-sent events', overHttp],
  ['the WebSocket of the lab', overSocket('/api/lab/stream')],
  ['the WebSocket of Torus', overSocket('/api/ws')]
])('%s: a client that reads nothing is disconnected', async (_name, open) => {
  const lab = new BusyLab()
  const source = new LabSource(lab)
  const options = { access: { token: TOKEN }, version: '0', nodePorts: false, host: '127.0.0.1', onClose: [] }
  const rest = new Rest({ ...options, source, lab, readTimeoutMs: 100 })
  cleanups.push(() => rest.close())
  const port = await rest.listen(0)
  await open(port)
  expect(rest.api.readers).toBe(1)
  // The system's socket buffers may hold all that one burst lets through.
  await vi.waitFor(() => {
    for (let mib = 0; mib < 8; mib++) lab.emitJoins()
    expect(rest.api.readers).toBe(0)
  })
})
