/** Torus's WebSocket, which reports joins, leaves, stabilization rounds and the current ring. */
import { WebSocket } from 'ws'
import type { LabEvent } from '../../../shared/model/events'
import type { Id } from '../../../shared/ring/ids'
import { LIVE_STATES, type NodeState } from '../../../shared/model/types'
import { Backpressure } from '../../../shared/util/backpressure'
import type { NodeBody } from './schemas'
import type { RestSource } from './source'
import type { TorusJson } from './torus-json'

/** A message from the server; `timestamp` is in Unix seconds. */
export interface RingMessage {
  type: 'node_join' | 'node_leave' | 'stabilization' | 'ring_update'
  /** The first 16 hex digits of the node's id. */
  node_id: string
  timestamp: number
  message: string
  /** In a `ring_update`: all live nodes in ring order. */
  nodes?: NodeBody[]
}

/** Beyond this backlog a reader's messages are dropped, and it gets one `ring_update` when it has caught up. */
const MAX_BUFFERED_BYTES = 1024 * 1024
const NODE_ID_DIGITS = 16

/** Broadcasts a source's messages to every open socket. */
export class TorusSockets {
  readonly #source: RestSource
  readonly #json: TorusJson
  readonly #readMs: number
  readonly #readers = new Map<WebSocket, Reader>()
  #unlisten: (() => void) | null = null
  #lastRing = ''

  /** A client that reads nothing for `readMs` is disconnected. */
  constructor(source: RestSource, json: TorusJson, readMs: number) {
    this.#source = source
    this.#readMs = readMs
    this.#json = json
  }

  /**
   * Serves one socket until it closes. It gets the stabilization rounds of `node`, or of the first live node if null.
   */
  serve(socket: WebSocket, node: Id | null): void {
    const unread = new Backpressure(this.#readMs, () => socket.terminate())
    const reader: Reader = { node, behind: false, unread }
    this.#readers.set(socket, reader)
    const end = (): void => {
      this.#readers.delete(socket)
      unread.end()
      if (this.#readers.size > 0) return
      this.#unlisten?.()
      this.#unlisten = null
    }
    socket.on('close', end)
    // Without a listener the error would end the process. The close event follows.
    socket.on('error', end)
    this.#unlisten ??= this.#source.listen((events, changed) => this.#onEvents(events, changed))
    this.#lastRing = this.#ring()
    this.#send(socket, reader, this.#update())
  }

  #onEvents(events: readonly LabEvent[], changed: boolean): void {
    for (const event of events) {
      const message = messageOf(event)
      if (message === null) continue
      for (const [socket, reader] of this.#readers)
        if (message.type !== 'stabilization' || this.#follows(event, reader)) this.#send(socket, reader, message)
    }
    if (!changed) return
    const ring = this.#ring()
    if (ring === this.#lastRing) return
    this.#lastRing = ring
    const update = this.#update()
    for (const [socket, reader] of this.#readers) this.#send(socket, reader, update)
  }

  /** Rounds are frequent, so each reader gets those of only one node, as with Torus. */
  #follows(event: LabEvent, { node }: Reader): boolean {
    const followed = node ?? this.#source.nodes().find(({ state }) => LIVE_STATES.includes(state))?.id
    return 'node' in event && event.node === followed
  }

  #send(socket: WebSocket, reader: Reader, message: RingMessage): void {
    if (socket.readyState !== WebSocket.OPEN) return
    if (socket.bufferedAmount > MAX_BUFFERED_BYTES) {
      reader.behind = true
      return
    }
    reader.unread.sent()
    socket.send(JSON.stringify(message), () => {
      reader.unread.taken()
      if (!reader.behind || socket.bufferedAmount > MAX_BUFFERED_BYTES / 2) return
      reader.behind = false
      this.#send(socket, reader, this.#update())
    })
  }

  /** A fingerprint of the ring; an update is sent when it changes. */
  #ring(): string {
    return this.#live()
      .map(({ id, predecessor, successors }) => `${id} ${predecessor} ${successors.join()}`)
      .join('\n')
  }

  #update(): RingMessage {
    const live = this.#live()
    const nodes = live.map((view) => this.#json.info(view))
    const message = live.length === 1 ? '1 node on the ring' : `${live.length} nodes on the ring`
    return { type: 'ring_update', node_id: shortOf(live[0]?.id ?? ''), timestamp: nowSeconds(), message, nodes }
  }

  #live() {
    return this.#source.nodes().filter(({ state }) => LIVE_STATES.includes(state))
  }
}

interface Reader {
  readonly node: Id | null
  /** Messages were dropped, so a `ring_update` is due. */
  behind: boolean
  readonly unread: Backpressure
}

const GONE: ReadonlySet<NodeState> = new Set(['left', 'crashed'])

/** Torus's message for an event, or null. */
function messageOf(event: LabEvent): RingMessage | null {
  if (event.type === 'stabilized') return message('stabilization', event.node, 'Ring stabilization completed')
  if (event.type !== 'node-state') return null
  const { node, address, before, after } = event
  if (after === 'running' && before !== 'hung') return message('node_join', node, `Node joined Chord ring: ${address}`)
  if (GONE.has(after)) return message('node_leave', node, `Node ${after === 'left' ? 'left' : 'lost'}: ${address}`)
  return null
}

function message(type: RingMessage['type'], node: Id, text: string): RingMessage {
  return { type, node_id: shortOf(node), timestamp: nowSeconds(), message: text }
}

/** Torus shortens ids after removing leading zeros. */
const shortOf = (id: Id): string => id.replace(/^0+/, '').slice(0, NODE_ID_DIGITS)
const nowSeconds = (): number => Math.floor(Date.now() / 1000)
