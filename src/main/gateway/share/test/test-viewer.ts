/** A viewer without a window, for tests and the benchmark. */
import { once } from 'node:events'
import { inflateRawSync } from 'node:zlib'
import { WebSocket } from 'ws'
import type { Update } from '../../../../shared/model/schemas/stream'
import {
  FRAME_ID_BYTES,
  FRAMES_PER_ACK,
  UPDATES_ID,
  VIEWER_SOCKET_PATH,
  type ViewerReply,
  type ViewerUpdates
} from '../../../../shared/api/viewer'

export const bodyOf = (frame: Buffer): unknown => JSON.parse(String(inflateRawSync(frame.subarray(FRAME_ID_BYTES))))

export class TestViewer {
  readonly socket: WebSocket
  /** Every frame received, if `keepsFrames`. */
  readonly frames: Buffer[] = []
  readonly closed: Promise<{ code: number; reason: string }>
  /** Frames of updates, and bytes of all frames. */
  received = 0
  bytes = 0
  acknowledges = true
  readonly #pending = new Map<number, (frame: Buffer) => void>()
  #lastId = 0

  static async open(link: string, { keepsFrames = true, autoPong = true } = {}): Promise<TestViewer> {
    const viewer = new TestViewer(new WebSocket(link + VIEWER_SOCKET_PATH, { autoPong }), keepsFrames)
    await once(viewer.socket, 'open')
    return viewer
  }

  private constructor(socket: WebSocket, keepsFrames: boolean) {
    this.socket = socket
    this.closed = new Promise((resolve) => socket.on('close', (code, why) => resolve({ code, reason: String(why) })))
    socket.on('error', () => undefined)
    socket.on('message', (frame: Buffer) => {
      const id = frame.readUInt32BE()
      this.bytes += frame.length
      if (keepsFrames) this.frames.push(frame)
      this.#pending.get(id)?.(frame)
      this.#pending.delete(id)
      if (id === UPDATES_ID && ++this.received % FRAMES_PER_ACK === 0 && this.acknowledges) this.acknowledge()
    })
  }

  get updates(): Update[] {
    const frames = this.frames.filter((frame) => frame.readUInt32BE() === UPDATES_ID)
    return frames.flatMap((frame) => (bodyOf(frame) as ViewerUpdates).updates)
  }

  /** The JSON of all frames. */
  get transcript(): string {
    return JSON.stringify(this.frames.map(bodyOf))
  }

  acknowledge(): void {
    this.socket.send(JSON.stringify({ t: 'ack', n: this.received }))
  }

  /** Sends a command, and resolves with the undecoded reply. */
  send(command: string, request: unknown): Promise<Buffer> {
    const id = ++this.#lastId
    this.socket.send(JSON.stringify({ t: 'call', id, command, request }))
    return new Promise((resolve) => this.#pending.set(id, resolve))
  }

  async call<T = unknown>(command: string, request: unknown = {}): Promise<ViewerReply<T>> {
    return bodyOf(await this.send(command, request)) as ViewerReply<T>
  }

  /** The value of a command that must succeed. */
  async value<T>(command: string, request: unknown = {}): Promise<T> {
    const reply = await this.call<T>(command, request)
    if (!reply.ok) throw new Error(`${command} failed: ${reply.error.message}`)
    return reply.value
  }
}
