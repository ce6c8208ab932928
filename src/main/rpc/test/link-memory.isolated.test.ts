/** Peers ask for several times what the buffers of links may hold, and read nothing. */
import { connect } from 'node:http2'
import { expect, onTestFinished, test, vi } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { MAX_LINK_BUFFER_BYTES, MAX_LINK_BUFFERS_BYTES, MAX_VALUE_BYTES } from '../../../shared/ring/limits'
import { ChordError } from '../../chord/errors'
import { MIB, usedBytes } from '../../util/test/memory'
import { FrameWriter } from '../wire/frames'
import { METHODS } from '../wire/messages'
import { idWidth } from '../wire/protobuf'
import { LINK_PATH } from '../wire/protos'
import { type TestNode, testNode } from './test-nodes'

const ID = '9'.repeat(40)
const REQUESTS_PER_MESSAGE = 1000
/** The message that crosses the limit, the copy of the one that is being sent, and the connection itself. */
const SLACK_PER_LINK_BYTES = 2 * MIB

/** Sends gets over a plain HTTP/2 stream, which unlike a gRPC client buffers no replies in this process. */
function requestValues(target: TestNode, peer: number, requests: number): void {
  const session = connect(`http://${target.ref.address}`).on('error', () => undefined)
  onTestFinished(() => session.destroy())
  const stream = session.request({ ':method': 'POST', ':path': LINK_PATH, 'content-type': 'application/grpc' })
  stream.on('error', () => undefined)
  const frames = new FrameWriter(idWidth(SPACE_160))
  frames.hello({ id: `${peer}`.padStart(40, '1'), address: '127.0.0.1:1' }, ID)
  for (let id = 1; id <= requests; id++) {
    frames.request(id, METHODS.get, 60_000, { key: 'k', consistency: 'quorum' })
    if (id % REQUESTS_PER_MESSAGE !== 0 && id < requests) continue
    const header = Buffer.alloc(5)
    header.writeUInt32BE(frames.length, 1)
    stream.write(Buffer.concat([header, frames.take()]))
  }
}

test.each([
  { replies: 'the largest values', bytes: MAX_VALUE_BYTES, links: 1, requests: 200 },
  { replies: 'the largest values', bytes: MAX_VALUE_BYTES, links: 24, requests: 40 },
  { replies: 'small values', bytes: 1000, links: 1, requests: 200_000 },
  { replies: 'errors', bytes: 0, links: 1, requests: 400_000 }
])('$links links hold no more than their limit of $replies', async ({ bytes, links, requests }) => {
  const owner = { id: ID, address: '127.0.0.1:1' }
  const reply = { found: true, value: new Uint8Array(bytes), expiresAtMs: 0, owner, path: [] }
  const error = new ChordError('unavailable', 'e'.repeat(1000))
  let handled = 0
  const handle = () => {
    handled++
    if (bytes === 0) throw error
    return reply as never
  }
  // The read timeout must not empty the buffers of a slow run.
  const target = await testNode(ID, { handle }, { timeouts: { readMs: 600_000 } })
  onTestFinished(() => target.crash())
  const before = await usedBytes()
  for (let peer = 0; peer < links; peer++) requestValues(target, peer, requests)
  await vi.waitFor(() => expect(handled).toBe(links * requests))
  const held = (await usedBytes()) - before
  const limit = Math.min(links * MAX_LINK_BUFFER_BYTES, MAX_LINK_BUFFERS_BYTES)
  expect(held / MIB).toBeLessThan((limit + (links + 1) * SLACK_PER_LINK_BYTES) / MIB)
  expect(held).toBeGreaterThan(limit * 0.6)
})
