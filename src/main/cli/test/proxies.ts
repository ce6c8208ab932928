/** Proxies that make a command's target slow, or answer in its place. Each closes when its test ends. */
import { once } from 'node:events'
import {
  createServer as createHttpServer,
  type IncomingMessage,
  request as httpRequest,
  type ServerResponse
} from 'node:http'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { onTestFinished } from 'vitest'

/** A response in place of the lab's. */
export interface Refusal {
  status: number
  retryAfter?: string
  body?: string
}

/** Answers the client once the lab has replied. */
export type Relay = (response: ServerResponse, reply: IncomingMessage) => unknown

const relayUnchanged: Relay = (response, reply) => reply.pipe(response.writeHead(reply.statusCode ?? 502))

/** The ways in which a reply can fail to arrive. */
export const BROKEN_REPLIES = {
  lost: (response) => response.destroy(),
  truncated: (response) => response.write('{"task":', () => response.destroy()),
  replaced: (response) => response.writeHead(502).end('<h1>Bad Gateway</h1>')
} satisfies Record<string, Relay>

/**
 * Forwards each command to the lab at `url`, unless `intercept` refuses it. `relays` replaces the replies to some
 * commands. Resolves to the proxy's URL.
 */
export async function labProxy(
  url: string,
  intercept: (command: string) => Refusal | null | Promise<null>,
  relays: Record<string, Relay> = {}
): Promise<string> {
  const server = createHttpServer(async (request, response) => {
    const command = request.url?.split('/').at(-1) ?? ''
    const refusal = await intercept(command)
    if (refusal !== null) {
      response.writeHead(refusal.status, refusal.retryAfter === undefined ? {} : { 'retry-after': refusal.retryAfter })
      return void response.end(refusal.body ?? JSON.stringify({ message: 'refused by the proxy' }))
    }
    const options = { method: 'POST', headers: { ...request.headers, host: new URL(url).host }, agent: false }
    const relay = relays[command] ?? relayUnchanged
    const forwarded = httpRequest(`${url}${request.url}`, options, (reply) => relay(response, reply))
    request.pipe(forwarded).on('error', () => response.destroy())
  })
  return `http://${await listen(server)}`
}

/** Forwards each connection to the node at `address` once `onConnect` resolves. Resolves to the proxy's address. */
export function nodeProxy(address: string, onConnect: () => Promise<unknown>): Promise<string> {
  const server = createServer(async (socket) => {
    await onConnect()
    const node = connect(Number(address.split(':')[1]), '127.0.0.1').on('error', () => socket.destroy())
    socket.on('close', () => node.destroy())
    socket.pipe(node).pipe(socket)
  })
  return listen(server)
}

async function listen(server: Server): Promise<string> {
  const sockets: Socket[] = []
  server.on('connection', (socket) => sockets.push(socket.on('error', () => undefined)))
  onTestFinished(() => {
    server.close()
    for (const socket of sockets) socket.destroy()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return `127.0.0.1:${(server.address() as AddressInfo).port}`
}
