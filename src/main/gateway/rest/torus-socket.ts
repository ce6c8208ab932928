/** Torus's WebSocket: who came, who went, whose round ended, and what the ring is now. */
import { WebSocket } from 'ws'
import type { LabEvent } from '../../../shared/events'
import type { Id } from '../../../shared/ids'
import { LIVE_STATES, type NodeState } from '../../../shared/model'
import { Backpressure } from '../../../shared/util/backpressure'
import type { NodeBody } from './schemas'
import type { RestSource } from './source'
import type { TorusJson } from './torus-json'

/** A message of the server; `timestamp` in seconds since 1970. */
export interface RingMessage {
  type: 'node_join' | 'node_leave' | 'stabilization' | 'ring_update'
  /** The first 16 hex digits of the id of the node that it is about. */
  node_id: string
  timestamp: number
  message: string
  /** All live nodes in ring order, of a `ring_update`. */
  nodes?: NodeBody[]
}

/** Bytes that may wait for a reader before it is told no more than how the ring stands when it has caught up. */
const MAX_BUFFERED_BYTES = 1024 * 1024
const NODE_ID_DIGITS = 16

/** Gives every open socket the messages of a source. */
export class TorusSockets {
  readonly #source: RestSource
  readonly #json: TorusJson
  readonly #readMs: number
  readonly #readers = new Map<WebSocket, Reader>()
  #unlisten: (() => void) | null = null
  #told = ''

  /** Whoever reads nothing for `readMs` is let go of. */
  constructor(source: RestSource, json: TorusJson, readMs: number) {
    this.#source = source
    this.#readMs = readMs
    this.#json = json
  }

  /** Serves one socket until it closes; `node` is whose rounds it hears of, null for the first live node. */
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
    // The close event follows; without a listener the error would end the process.
    socket.on('error', end)
    this.#unlisten ??= this.#source.listen((events, changed) => this.#hear(events, changed))
    this.#told = this.#ring()
    this.#send(socket, reader, this.#update())
  }

  #hear(events: readonly LabEvent[], changed: boolean): void {
    for (const event of events) {
      const message = messageOf(event)
      if (message === null) continue
      for (const [socket, reader] of this.#readers)
        if (message.type !== 'stabilization' || this.#isHeard(event, reader)) this.#send(socket, reader, message)
    }
    if (!changed) return
    const ring = this.#ring()
    if (ring === this.#told) return
    this.#told = ring
    const update = this.#update()
    for (const [socket, reader] of this.#readers) this.#send(socket, reader, update)
  }

  /** Rounds are many: each reader hears of one node's, as at a node of Torus. */
  #isHeard(event: LabEvent, { node }: Reader): boolean {
    const whose = node ?? this.#source.nodes().find(({ state }) => LIVE_STATES.includes(state))?.id
    return 'node' in event && event.node === whose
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

  /** What an update tells, as one text: it is sent when this changes. */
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
  /** Messages were left out; the next one is an update. */
  behind: boolean
  readonly unread: Backpressure
}

const GONE: ReadonlySet<NodeState> = new Set(['left', 'crashed'])

/** What Torus would say of an event, or null. */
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

/** As Torus shortens ids: of the number without leading zeros. */
const shortOf = (id: Id): string => id.replace(/^0+/, '').slice(0, NODE_ID_DIGITS)
const nowSeconds = (): number => Math.floor(Date.now() / 1000)
