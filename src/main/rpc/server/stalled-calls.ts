/** Ends calls whose caller stalls, by not finishing its request or not reading the reply. */
import { type ServerInterceptor, status } from '@grpc/grpc-js'
import { constants, type ServerHttp2Stream } from 'node:http2'
import { Backpressure } from '../../../shared/util/backpressure'

type Call = Parameters<ServerInterceptor>[1]

/** The timeout of the ping that shows whether only one stream is stalled or the whole connection. */
const PING_MS = 5000

/** The status of a call whose request did not arrive in full. */
export const INCOMPLETE_REQUEST = { code: status.DEADLINE_EXCEEDED, details: 'request was not completed in time' }

/** The HTTP/2 stream of a call, a private field in grpc-js. */
function streamOf(call: Call): ServerHttp2Stream {
  return (call as unknown as { readonly stream: ServerHttp2Stream }).stream
}

/** Ends a server call unless its request is complete within `ms`. The returned function resets the timeout. */
export function endWhenHalf(call: Call, ms: number): (ms: number) => void {
  const stream = streamOf(call)
  const end = (): void => {
    if (!stream.readableEnded) call.sendStatus(INCOMPLETE_REQUEST)
  }
  let timer = setTimeout(end, ms).unref()
  stream.on('close', () => clearTimeout(timer))
  return (laterMs) => {
    clearTimeout(timer)
    timer = setTimeout(end, laterMs).unref()
  }
}

/**
 * Ends a server call if its caller reads nothing for `readMs`. grpc-js ends a stream only after all writes have been
 * sent, which would never happen here, so the HTTP/2 stream is aborted.
 */
export function endWhenUnread(call: Call, readMs: number): void {
  const stream = streamOf(call)
  const unread = watchUnread(stream, readMs)
  const send = call.sendMessage.bind(call)
  call.sendMessage = (message, done) => {
    unread.sent()
    send(message, () => {
      unread.taken()
      done()
    })
  }
  stream.on('close', () => unread.end())
}

/** Returns a tracker that aborts the stream if a message stays unread for `readMs`. */
export function watchUnread(stream: ServerHttp2Stream, readMs: number): Backpressure {
  return new Backpressure(readMs, () => breakOff(stream, Math.min(readMs, PING_MS)))
}

/** Aborts the stream. Data buffered in a stalled connection is freed only by destroying the connection too. */
function breakOff(stream: ServerHttp2Stream, pingMs: number): void {
  const { session } = stream
  stream.close(constants.NGHTTP2_CANCEL)
  stream.destroy()
  if (session === undefined || session.destroyed) return
  const stuck = setTimeout(() => session.destroy(), pingMs).unref()
  session.ping(() => clearTimeout(stuck))
}
