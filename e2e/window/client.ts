/** A second connection to a lab, beside the window under test, to seed the lab and query its true state. */
import { once } from 'node:events'
import { WebSocket } from 'ws'
import type { CommandName, Reply, Request, Responses } from '../../src/shared/api/contract'
import { type SocketToWindow, socketProtocols, secretIn } from '../../src/shared/api/connection'

/** A window's credentials: the cookie in the form a browser context takes, and the secret that the page stores. */
export interface LabSession {
  cookie: { name: string; value: string; url: string }
  secret: string
}

/** Exchanges a lab's link for a session. */
export async function enterLab(link: string, origin: string): Promise<LabSession> {
  const response = await fetch(link, { redirect: 'manual' })
  const [pair = ''] = (response.headers.get('set-cookie') ?? '').split(';')
  const [name = '', value = ''] = pair.split('=')
  const secret = secretIn(new URL(response.headers.get('location') ?? '', origin).hash)
  if (response.status !== 303 || value === '' || secret === null)
    throw new Error(`no session from ${link}: ${response.status}`)
  return { cookie: { name, value, url: origin }, secret }
}

/** A command that the window sent, and its reply. */
export interface Call {
  command: string
  request: unknown
  reply: Reply
}

type Send = (command: string, request: unknown) => Promise<Reply>

/** Calls a lab as a window does. */
export class SocketClient {
  readonly #send: Send
  readonly close: () => void

  constructor(send: Send, close = () => {}) {
    this.#send = send
    this.close = close
  }

  /** Connects to the WebSocket of a served lab. */
  static async open(origin: string, { cookie, secret }: LabSession): Promise<SocketClient> {
    const headers = { cookie: `${cookie.name}=${cookie.value}` }
    const url = `${origin.replace('http', 'ws')}/door`
    const socket = new WebSocket(url, socketProtocols(secret), { origin, headers })
    const waiting = new Map<number, (reply: Reply) => void>()
    let lastId = 0
    socket.on('message', (data) => {
      const frame = JSON.parse(String(data)) as SocketToWindow
      if (frame.t === 'update') return socket.send(JSON.stringify({ t: 'ack', n: frame.n }))
      waiting.get(frame.id)?.(frame.reply)
      waiting.delete(frame.id)
    })
    await once(socket, 'open')
    const send: Send = (command, request) => {
      socket.send(JSON.stringify({ t: 'call', id: ++lastId, command, request }))
      return new Promise((resolve) => waiting.set(lastId, resolve))
    }
    return new SocketClient(send, () => socket.close())
  }

  /** The lab's reply, refusals included. */
  reply<C extends CommandName>(command: C, request: Request<C>): Promise<Reply<C>> {
    return this.#send(command, request) as Promise<Reply<C>>
  }

  /** The lab's response. Throws if the lab refuses. */
  async call<C extends CommandName>(command: C, request: Request<C>): Promise<Responses[C]> {
    const reply = await this.reply(command, request)
    if (!reply.ok) throw new Error(`${command}: ${reply.error.message}`)
    return reply.value
  }
}
