import type { Server } from 'node:http'
import { WebSocketServer } from 'ws'
import { MAX_FRAME_BYTES } from '../../shared/api/connection'
import { MAX_DOCUMENTS_AT_ONCE, MAX_WINDOWS } from '../../shared/ring/limits'
import { Semaphore } from '../../shared/util/semaphore'
import type { LabApi } from '../api/lab-api'
import { type ClientContext, serveClient } from './client'
import { EditorPage } from './editor-page'
import { type HttpRefusal, checkUpgrade, echo } from './guard'
import { boundedServer, complain, listen, refuseSocket } from './listen'
import { servePage } from './pages'
import type { Rest } from './rest/rest'
import type { SavedItemFiles } from './saved-items'
import { Sessions } from './sessions'

const CLOSE_GRACE_MS = 500
const GOING_AWAY = 1001

export interface GatewayOptions {
  lab: LabApi
  /** The built renderer, an absolute path. */
  rendererDir: string
  /** 0 picks a free port. */
  port: number
  /** The address to listen on; 127.0.0.1 by default. The window is served only to this machine. */
  host?: string
  /** A REST API to serve on the same port. It is closed with the gateway. */
  rest?: Rest
  /** Where the window keeps lesson results and preferences. Default: in the browser. */
  savedItems?: SavedItemFiles
  /** Called for each internal error while serving a request; by default it prints to stderr. */
  onFault?: (fault: string) => void
  /** How long a window may go without reading; READ_TIMEOUT_MS by default. */
  readTimeoutMs?: number
}

export interface Gateway {
  readonly port: number
  /** A single-use link that admits one browser. If other accounts can read it, it admits none of theirs. */
  newLink(options?: { isExposed: boolean }): string
  /** Notifies every window that the lab is shutting down, and stops. */
  close(): Promise<void>
}

/**
 * Starts the server for the browser. Rejects if the port is unavailable. No request can end the process: an exception
 * in a listener goes to `onFault` and closes that connection.
 */
export async function openGateway(options: GatewayOptions): Promise<Gateway> {
  const { lab, rendererDir, port: wanted, host, rest, savedItems, onFault = complain, readTimeoutMs } = options
  const sessions = new Sessions()
  const server = boundedServer()
  const port = await listen(server, wanted, host)
  const sockets = new WebSocketServer({ noServer: true, maxPayload: MAX_FRAME_BYTES, perMessageDeflate: false })
  const context: ClientContext = {
    lab,
    largeReplies: new Semaphore(MAX_DOCUMENTS_AT_ONCE),
    onFault,
    ...(readTimeoutMs ? { readTimeoutMs } : {})
  }

  const editor = new EditorPage({ rendererDir, port, isPortTemporary: wanted === 0, onFault })

  rest?.listening(port)
  server.on('request', (request, response) => {
    if (rest?.api.owns(request) === true) return void rest.api.serve(request, response)
    servePage(request, response, { port, rendererDir, sessions, editor, savedItems }).catch((cause: unknown) => {
      onFault(`request failed: ${request.method} ${echo(request.url ?? '')}: ${String(cause)}`)
      response.destroy()
    })
  })
  server.on('upgrade', (request, socket, head) => {
    socket.on('error', () => socket.destroy())
    try {
      if (rest?.api.owns(request) === true) return rest.api.upgrade(request, socket, head)
      const refusal = checkUpgrade(request, port, sessions) ?? checkCapacity(sockets)
      if (refusal !== null) return refuseSocket(socket, refusal.status, { error: refusal })
      sockets.handleUpgrade(request, socket, head, (client) => serveClient(client, context))
    } catch (cause) {
      onFault(`upgrade failed: ${echo(request.url ?? '')}: ${String(cause)}`)
      socket.destroy()
    }
  })

  return {
    port,
    newLink: (link) => `http://127.0.0.1:${port}/?token=${sessions.issueToken(link?.isExposed)}`,
    close: async () => {
      await rest?.close()
      await editor.close()
      await closeAll(server, sockets, GOING_AWAY, 'the lab has stopped')
    }
  }
}

function checkCapacity(sockets: WebSocketServer): HttpRefusal | null {
  if (sockets.clients.size < MAX_WINDOWS) return null
  return { status: 503, message: `too many windows: ${sockets.clients.size + 1}` }
}

/** Closes every WebSocket with this code and reason, and then the server. */
export async function closeAll(server: Server, sockets: WebSocketServer, code: number, reason: string): Promise<void> {
  const clients = [...sockets.clients]
  const gone = Promise.all(clients.map((client) => new Promise((resolve) => client.once('close', resolve))))
  for (const client of clients) client.close(code, reason)
  const force = setTimeout(() => clients.forEach((client) => client.terminate()), CLOSE_GRACE_MS)
  const closed = new Promise<void>((resolve) => server.close(() => resolve()))
  server.closeIdleConnections()
  await gone
  clearTimeout(force)
  server.closeAllConnections()
  await closed
}
