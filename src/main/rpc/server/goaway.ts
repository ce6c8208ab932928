/**
 * Keeps a caller's GOAWAY frame from aborting the process. If the frame has an error code, Node destroys the session
 * while it is still reading from it. With the code CANCEL and a reply that awaits its trailers, Node 26 then fails an
 * assertion in `Http2Stream::OnTrailers`. Clients send no trailers, so only a server's sessions are at risk.
 */
import { subscribe } from 'node:diagnostics_channel'
import { constants, type Http2Session, type ServerHttp2Stream } from 'node:http2'

const watched = new WeakSet<Http2Session>()
let isSubscribed = false

/** Makes every HTTP/2 server of this thread finish its read before it destroys a session for a GOAWAY. */
export function surviveGoaways(): void {
  if (isSubscribed) return
  isSubscribed = true
  // grpc-js does not expose its sessions. One that never had a stream has no reply to fail on.
  subscribe('http2.server.stream.created', (message) => {
    const { session } = (message as { stream: ServerHttp2Stream }).stream
    if (session === undefined || watched.has(session)) return
    watched.add(session)
    deferDestroyAfterGoaway(session)
  })
}

function deferDestroyAfterGoaway(session: Http2Session): void {
  const destroy = session.destroy.bind(session)
  // Node calls `destroy` as soon as the listeners of this event return.
  session.on('goaway', (code: number) => {
    if (code !== constants.NGHTTP2_NO_ERROR) session.destroy = (...reason) => void setImmediate(destroy, ...reason)
  })
}
