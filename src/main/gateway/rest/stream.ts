/** The lab's stream for programs: as server-sent events, and as a WebSocket. Bounded as the door's is. */
import type { ServerResponse } from 'node:http'
import type { WebSocket } from 'ws'
import type { NumberedUpdate } from '../../../shared/api/connection'
import { MAX_SOCKET_BUFFER_BYTES } from '../../../shared/limits'
import { Backpressure } from '../../../shared/util/backpressure'
import { Subscription } from '../../api/subscription'
import type { LabApi } from '../../api/lab-api'

/** Comments between events keep a silent stream open through whatever lies between, ms. */
const KEEP_ALIVE_MS = 15_000

/** Where a stream goes, and how long its reader may leave it unread. */
interface Reader {
  readonly readMs: number
  write(message: NumberedUpdate, gone: () => void): void
  bufferedBytes(): number
  letGo(): void
}

/**
 * Feeds a reader until the returned function is called. What has left this process counts as taken in, so a reader that
 * does not keep up misses updates and begins again with a whole state; one that reads nothing is let go of.
 */
function feedTo(lab: LabApi, reader: Reader): () => void {
  const unread = new Backpressure(reader.readMs, () => reader.letGo())
  const feed: Subscription = new Subscription(lab, {
    send: (message) => {
      unread.sent()
      reader.write(message, () => {
        unread.taken()
        feed.acknowledge(message.n)
      })
    },
    isCongested: () => reader.bufferedBytes() > MAX_SOCKET_BUFFER_BYTES
  })
  feed.restart()
  return () => {
    unread.end()
    feed.stop()
  }
}

/** Answers with the lab's stream as server-sent events, until the reader goes or `end` is called. */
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
  const stop = feedTo(lab, {
    readMs,
    // JSON has no line breaks, so one data line holds it all.
    write: ({ n, update }, gone) =>
      void response.write(`id: ${n}\nevent: ${update.kind}\ndata: ${JSON.stringify(update)}\n\n`, gone),
    bufferedBytes: () => response.writableLength,
    letGo: () => response.destroy()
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

/** Sends the lab's stream over an open WebSocket, one update a message, until it closes. What the reader says is not read. */
export function streamToSocket(socket: WebSocket, lab: LabApi, readMs: number): void {
  const stop = feedTo(lab, {
    readMs,
    write: ({ update }, gone) => {
      if (socket.readyState === socket.OPEN) socket.send(JSON.stringify(update), gone)
    },
    bufferedBytes: () => socket.bufferedAmount,
    letGo: () => socket.terminate()
  })
  socket.on('close', stop)
  // The close event follows; without a listener the error would end the process.
  socket.on('error', stop)
}
