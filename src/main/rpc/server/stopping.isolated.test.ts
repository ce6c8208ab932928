/** A fault here aborts the process from within Node's HTTP/2 code, so these tests have one to themselves. */
import { once } from 'node:events'
import { connect } from 'node:http2'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { AcceptedPipe } from '../link/network'
import { LINK_PATH } from '../wire/protos'
import { RingServer } from './server'

/** A gRPC message of one byte. */
const MESSAGE = Buffer.from([0, 0, 0, 0, 1, 0])
const ignore = (): void => undefined

test('a server crashes while it reads from a connection on which one link is ending and another has output', async () => {
  const server = await RingServer.bind({ space: SPACE_160, port: 0 })
  onTestFinished(() => server.crash())
  const pipes: AcceptedPipe[] = []
  const accept = (pipe: AcceptedPipe): void => {
    pipes.push(pipe)
    const message = (): void => {
      pipe.write(Buffer.alloc(1))
      server.crash()
    }
    pipe.listen({ message, drained: ignore, finished: ignore, closed: ignore })
    pipe.write(Buffer.alloc(1))
  }
  server.serve({ handle: () => Promise.reject(new Error('unused')) }, { serve: ignore, accept })
  const session = connect(`http://${server.address}`).on('error', ignore)
  onTestFinished(() => session.destroy())
  const dial = async () => {
    const stream = session.request({ ':method': 'POST', ':path': LINK_PATH, 'content-type': 'application/grpc' })
    await once(stream.on('error', ignore), 'data')
    return stream
  }
  await dial()
  const second = await dial()
  const closed = new Promise((resolve) => session.on('close', resolve))

  // The message is sent at the end of this turn. The server reads it in the next, before it has ended the first link.
  await setImmediate()
  second.write(MESSAGE)
  await setImmediate()
  pipes[0]!.end()
  await closed
  expect(second.closed).toBe(true)
})
