/** Ends calls whose caller stalls: it does not finish its request, or does not read the answer. */
import { type ServerInterceptor, status } from '@grpc/grpc-js'
import { constants, type ServerHttp2Stream } from 'node:http2'
import { Backpressure } from '../../../shared/util/backpressure'

type Call = Parameters<ServerInterceptor>[1]

/** How long a connection has to show that only one of its streams is not read, ms. */
const PING_MS = 5000

/** The HTTP/2 stream of a call. Its name in grpc-js is private. */
function streamOf(call: Call): ServerHttp2Stream {
  return (call as unknown as { readonly stream: ServerHttp2Stream }).stream
}

/** Ends a call of a server unless its request is whole within `ms`. The function that it returns sets another time. */
export function endWhenHalf(call: Call, ms: number): (ms: number) => void {
  const stream = streamOf(call)
  const end = (): void => {
    if (!stream.readableEnded)
      call.sendStatus({ code: status.DEADLINE_EXCEEDED, details: 'request is not whole in time' })
  }
  let timer = setTimeout(end, ms).unref()
  stream.on('close', () => clearTimeout(timer))
  return (laterMs) => {
    clearTimeout(timer)
    timer = setTimeout(end, laterMs).unref()
  }
}

/**
 * Ends a call of a server when its caller takes nothing in for `readMs`. grpc-js itself ends a stream once all that was
 * written has left, which is never then; so its HTTP/2 stream is broken.
 */
export function endWhenUnread(call: Call, readMs: number): void {
  const stream = streamOf(call)
  const unread = new Backpressure(readMs, () => breakOff(stream, Math.min(readMs, PING_MS)))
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

/** What waits in the connection itself is given back only with the connection. */
function breakOff(stream: ServerHttp2Stream, pingMs: number): void {
  const { session } = stream
  stream.close(constants.NGHTTP2_CANCEL)
  stream.destroy()
  if (session === undefined || session.destroyed) return
  const stuck = setTimeout(() => session.destroy(), pingMs).unref()
  session.ping(() => clearTimeout(stuck))
}
