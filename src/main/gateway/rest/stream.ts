/** The lab's update stream as server-sent events or over a WebSocket, with the same back-pressure as a window's. */
import type { ServerResponse } from 'node:http'
import type { WebSocket } from 'ws'
import type { NumberedUpdate } from '../../../shared/api/connection'
import { MAX_SOCKET_BUFFER_BYTES } from '../../../shared/ring/limits'
import { Backpressure } from '../../../shared/util/backpressure'
import { Subscription } from '../../api/subscription'
import type { LabApi } from '../../api/lab-api'

/** The interval of the comments that keep proxies from closing an idle stream. */
const KEEP_ALIVE_MS = 15_000

/** The destination of a stream, and how long it may go without reading. */
interface Reader {
  readonly readMs: number
  /** Writes bytes, because a socket would keep a string beside its encoded copy. */
  write(message: NumberedUpdate, onFlushed: () => void): void
  bufferedBytes(): number
  disconnect(): void
}

/**
 * Streams to a reader until the returned function is called. An update counts as acknowledged once it has left this
 * process. A slow reader misses updates and restarts with a full state; one that stops reading is disconnected.
 */
function streamTo(lab: LabApi, reader: Reader): () => void {
  const backpressure = new Backpressure(reader.readMs, () => reader.disconnect())
  const subscription: Subscription = new Subscription(lab, {
    send: (message) => {
      // The callback must not retain the update.
      const { n } = message
      backpressure.sent()
      reader.write(message, () => {
        backpressure.taken()
        subscription.acknowledge(n)
      })
    },
    isCongested: () => reader.bufferedBytes() > MAX_SOCKET_BUFFER_BYTES
  })
  subscription.restart()
  return () => {
    backpressure.end()
    subscription.stop()
  }
}

/** Streams server-sent events until the client disconnects or the returned function is called. */
export function streamEvents(
  response: ServerResponse,
  headers: Record<string, string>,
  lab: LabApi,
  readMs: number
): () => void {
  response.writeHead(200, {
    ...headers,
    'content-type': 'text/event-stream; charset=utf-8',
    'cache-control': 'no-store'
  })
  const stop = streamTo(lab, {
    readMs,
    // JSON has no line breaks, so one data line is enough.
    write: ({ n, update }, onFlushed) =>
      void response.write(
        Buffer.from(`id: ${n}\nevent: ${update.kind}\ndata: ${JSON.stringify(update)}\n\n`),
        onFlushed
      ),
    bufferedBytes: () => response.writableLength,
    disconnect: () => response.destroy()
  })
  const timer = setInterval(() => {
    if (response.writableLength === 0) response.write(': still here\n\n')
  }, KEEP_ALIVE_MS)
  const end = (): void => {
    clearInterval(timer)
    stop()
    response.end()
  }
  response.on('close', end)
  return end
}

/** Streams over an open WebSocket, one update per message, until it closes. Incoming messages are ignored. */
export function streamToSocket(socket: WebSocket, lab: LabApi, readMs: number): void {
  const stop = streamTo(lab, {
    readMs,
    write: ({ update }, onFlushed) => {
      if (socket.readyState === socket.OPEN)
        socket.send(Buffer.from(JSON.stringify(update)), { binary: false }, onFlushed)
    },
    bufferedBytes: () => socket.bufferedAmount,
    disconnect: () => socket.terminate()
  })
  socket.on('close', stop)
  // Without a listener the error would end the process. The close event follows.
  socket.on('error', stop)
}
