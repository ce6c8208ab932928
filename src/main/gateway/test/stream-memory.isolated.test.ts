/** A client subscribes to several times what its buffer may hold, and reads nothing. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import { WebSocketServer } from 'ws'
import { MAX_DOCUMENTS_AT_ONCE, MAX_SOCKET_BUFFER_BYTES } from '../../../shared/ring/limits'
import { Semaphore } from '../../../shared/util/semaphore'
import { FakeLab } from '../../api/test/fake-lab'
import { MIB, usedBytes } from '../../util/test/memory'
import { serveClient } from '../client'
import { streamEvents, streamToSocket } from '../rest/stream'

const READ_MS = 600_000
const UPGRADE = [
  'Connection: Upgrade',
  'Upgrade: websocket',
  'Sec-WebSocket-Version: 13',
  `Sec-WebSocket-Key: ${Buffer.alloc(16).toString('base64')}`
]

test.each(
  ['window', 'socket', 'events'].flatMap((kind) => [
    { kind, bytes: 1000, updates: 50_000 },
    { kind, bytes: MIB, updates: 100 }
  ])
)('a $kind stream holds no more than its limit of updates of $bytes bytes', async ({ kind, bytes, updates }) => {
  const lab = new FakeLab()
  const server = createServer((_, response) => streamEvents(response, {}, lab, READ_MS))
  const context = { lab, largeReplies: new Semaphore(MAX_DOCUMENTS_AT_ONCE), onFault: expect.unreachable }
  new WebSocketServer({ server }).on('connection', (socket) =>
    kind === 'window'
      ? serveClient(socket, { ...context, readTimeoutMs: READ_MS })
      : streamToSocket(socket, lab, READ_MS)
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1').pause()
  onTestFinished(() => {
    client.destroy()
    server.close()
  })
  client.write(['GET / HTTP/1.1', 'Host: 127.0.0.1', ...(kind === 'events' ? [] : UPGRADE), '', ''].join('\r\n'))
  await vi.waitFor(() => expect(lab.listeners.size).toBe(1))
  const before = await usedBytes()
  for (let n = 0; n < updates; n++) {
    lab.emit(1, 'x'.repeat(bytes))
    await setImmediate()
  }
  expect(lab.listeners.size, 'subscriptions').toBe(0)
  // The update that crosses the limit is kept whole, and so is the one that is being sent.
  expect(((await usedBytes()) - before) / MIB).toBeLessThan((MAX_SOCKET_BUFFER_BYTES + 2 * bytes) / MIB + 1)
})
