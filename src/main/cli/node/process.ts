/** One node of this process, from its bound server to its goodbye. */
import { performance } from 'node:perf_hooks'
import type { NodeEvent } from '../../../shared/events'
import type { Id, IdSpace } from '../../../shared/ids'
import { DEFAULT_RPC_TIMEOUT_MS } from '../../../shared/limits'
import type { LabSettings, NodeRef } from '../../../shared/model'
import { plural } from '../../../shared/util/words'
import { ChordError } from '../../chord/errors'
import { OptionError } from '../../startup/options'
import { Host } from '../../host/host'
import { hashId } from '../../rpc/wire/hash'
import { NodeSource } from '../../host/node-source'
import { Journal } from '../../host/observer/journal'
import { type Enroll, ObservedHost } from '../../host/observer/observed-host'
import type { HostRequest, HostResponse } from '../../host/protocol'
import type { RunningNode } from '../../host/running-node'
import type { ManagedStore } from '../../store/managed-store'
import type { Credentials } from '../../rpc/security/credentials'
import type { RingServer } from '../../rpc/server/server'
import { EXIT } from '../../startup/exit-codes'
import { ProgressLine, remark } from '../terminal'

/** How long calls under way may take to end when the node stops, ms. */
const CLOSE_BOUND_MS = 200
/** How long a leave that an observer asked for may take, ms. */
const LEAVE_BOUND_MS = 10_000
/** A node that has its place and no range for so long says what that may come of, ms. */
const WAITS_MS = 10_000

export interface NodeProcessOptions {
  readonly space: IdSpace
  readonly successors: number
  readonly stabilizeMs: number
  readonly rpcTimeoutMs?: number
  readonly replicas?: number
  /** Where its records are kept, when not in memory: what it cannot hand over then stays there. */
  readonly store?: ManagedStore | undefined
  /** What the node shows to others. */
  readonly credentials?: Credentials | undefined
  /** Peers are those alone whose id is the hash of their address. */
  readonly hashedIds?: boolean | undefined
  /** What observers must show; nobody may observe the node when it is left out. */
  readonly observers?: Credentials | undefined
  /** How it vouches for nodes of its observers. */
  readonly enroll?: Enroll | undefined
  /** What it shows to nodes of Torus, and wants to see from them. */
  readonly torusToken?: string | undefined
  /** For tests: `WAITS_MS`. */
  readonly waitsMs?: number
}

/** What the node says of itself while it runs. */
export type NodeNotice =
  /** Observers may come from now on. */
  | { event: 'listening'; id: Id; address: string }
  | { event: 'running'; id: Id; address: string; joined: boolean }
  | { event: 'peer-dead'; id: Id; peer: Id; evidence: string }
  | { event: 'refused'; id: Id; from: string; method: string; reason: string; count: number }
  | { event: 'predecessor' | 'successor'; id: Id; now: Id }
  /** `kept`: keys that lie on its disk, for its next start. */
  | { event: 'stopped'; id: Id; handedOver: number; kept: number; lost: number; reason: string | null }

/** Puts the node together, and puts it away again. */
export class NodeProcess {
  /** The node as an HTTP door speaks for it. */
  readonly source: NodeSource
  /** Resolves when an observer has ended the node, with how it went. */
  readonly ended: Promise<'crashed' | 'left'>
  readonly #host: Host
  readonly #running: RunningNode
  readonly #server: RingServer
  readonly #isOnDisk: boolean
  readonly #progress = new ProgressLine()
  readonly #waitsMs: number
  readonly #tell: (told: NodeNotice) => void
  #successor: Id
  #gone: Promise<void> | null = null
  #end: (how: 'crashed' | 'left') => void = () => undefined
  /** Keys that a leave which an observer asked for gave away. */
  #handedOver = 0

  constructor(server: RingServer, self: NodeRef, options: NodeProcessOptions, tell: (told: NodeNotice) => void) {
    const { space, store, credentials, hashedIds, observers, torusToken } = options
    this.#isOnDisk = store !== undefined
    this.#waitsMs = options.waitsMs ?? WAITS_MS
    this.#tell = tell
    this.#server = server
    this.#successor = self.id
    this.ended = new Promise((resolve) => (this.#end = resolve))
    const startedAt = performance.timeOrigin + performance.now()
    const journal = new Journal({
      zeroMs: startedAt,
      whole: () => this.#host.whole(),
      now: () => performance.now()
    })
    this.#host = new Host(
      { settings: settingsOf(options), startedAt, protoDir: '', torusToken },
      (batch) => {
        journal.add(batch)
        this.#host.taken()
      },
      (event) => this.#heard(event)
    )
    this.#running = this.#host.adopt(server, self, { store, credentials, hashedIds })
    this.source = new NodeSource({
      running: this.#running,
      bits: space.bits,
      hash: (key) => hashId(space, key),
      keys: () => this.#host.heldBy(self.id)
    })
    if (observers !== undefined)
      server.serveObservers(
        new ObservedHost({
          credentials: observers,
          host: this.#host,
          journal,
          enroll: options.enroll,
          crash: () => this.#crash(),
          leave: (request) => this.#leave(request)
        })
      )
  }

  /** What becomes of its keys if the process ends as it stands. */
  get describeKeysAtRisk(): string {
    const held = this.#host.heldBy(this.#running.node.self.id)
    if (held === 0) return 'no key was left to hand over'
    return `${plural(held, 'key')} ${this.#isOnDisk ? 'stay on disk' : 'not handed over'}`
  }

  /** Programs reach the node at this port. */
  async setHttpPort(port: number): Promise<void> {
    await this.#host.call('httpPorts', { all: port, own: [] })
  }

  /** Begins a ring, or joins one; resolves when the node serves its range. A join that fails leaves nothing behind. */
  async start(contacts: readonly NodeRef[]): Promise<void> {
    const { node } = this.#running
    let reminder: NodeJS.Timeout | undefined
    try {
      if (contacts.length === 0) node.bootstrap(this.#isOnDisk)
      else {
        this.#progress.show(`joining by ${contacts.map(({ address }) => address).join(', ')}`)
        await node.join(contacts)
        const sentence = `still without a range: the ring has to reach this node at ${node.self.address}`
        reminder = setTimeout(() => remark(`torus-lab node: ${sentence}`), this.#waitsMs)
      }
      await node.ready()
    } catch (cause) {
      const { code, message } = ChordError.from(cause)
      if (code === 'cancelled') return
      await this.abandon()
      if (code === 'invalid') throw new OptionError(message)
      throw new ChordError(code, message)
    } finally {
      clearTimeout(reminder)
      this.#progress.end()
    }
    this.#server.ready = true
    this.#tell({ event: 'running', ...node.self, joined: contacts.length > 0 })
  }

  /** Gone at once, with what it holds. */
  abandon(): Promise<void> {
    if (this.#gone === null) {
      this.#running.crash()
      this.#gone = this.#host.close()
    }
    return this.#gone
  }

  /** Hands the keys over and goes; the exit code tells whether all of them found a new home. */
  async stop(boundMs: number): Promise<number> {
    if (this.#gone !== null) return this.#gone.then(() => EXIT.failed)
    this.#server.ready = false
    const { node } = this.#running
    const held = this.#host.heldBy(node.self.id)
    let handedOver = this.#handedOver
    let reason: string | null = 'the node was not on the ring yet'
    if (node.state === 'running' || node.state === 'joining') {
      this.#progress.show(`handing over ${plural(held, 'key')}`)
      const outcome = await node.leave(boundMs)
      handedOver += outcome.handedOver
      reason = outcome.reason ?? null
      this.#progress.end()
    }
    // What was handed over has left the store; what is still there goes with this process, unless a disk has it.
    const left = reason === null ? 0 : this.#host.heldBy(node.self.id)
    const [kept, lost] = this.#isOnDisk ? [left, 0] : [0, left]
    await this.#running.close(CLOSE_BOUND_MS)
    await this.#host.close()
    this.#tell({ event: 'stopped', id: node.self.id, handedOver, kept, lost, reason: left === 0 ? null : reason })
    return lost === 0 ? EXIT.done : EXIT.failed
  }

  #crash(): HostResponse<'crash'> {
    const [node] = this.#host.whole().nodes
    if (node === undefined) throw new ChordError('internal', 'node is not on its own list')
    // The answer leaves first.
    setImmediate(() => void this.abandon().then(() => this.#end('crashed')))
    return { node: { ...node, state: 'crashed' }, keysLost: node.keys }
  }

  async #leave({ abandonKeys }: HostRequest<'leave'>): Promise<HostResponse<'leave'>> {
    const { handedOver, stays, reason, keysAtRisk } = await this.#running.node.leave(LEAVE_BOUND_MS, { abandonKeys })
    const [node] = this.#host.whole().nodes
    if (node === undefined) throw new ChordError('internal', 'node is not on its own list')
    if (stays) {
      const unfinished = { reason: reason ?? 'nobody took its range', keys: keysAtRisk }
      return { node, keysHandedOver: handedOver, unfinished }
    }
    this.#handedOver = handedOver
    this.#end('left')
    return { node: { ...node, state: 'left' }, keysHandedOver: handedOver }
  }

  #heard(event: NodeEvent): void {
    this.source.onEvent(event)
    if (event.type === 'transfer' && event.phase === 'progress') {
      this.#progress.show(`${event.moved} of ${event.total} keys moved`)
    } else if (event.type === 'peer-dead') {
      this.#tell({ event: 'peer-dead', id: event.node, peer: event.peer, evidence: event.evidence })
    } else if (event.type === 'call-refused') {
      const { node: id, from, method, reason, count } = event
      this.#tell({ event: 'refused', id, from, method, reason, count })
    } else if (event.type === 'predecessor-changed') {
      this.#tell({ event: 'predecessor', id: event.node, now: event.after })
    } else if (event.type === 'successors-changed') {
      const now = event.after[0] ?? event.node
      if (now !== this.#successor) this.#tell({ event: 'successor', id: event.node, now })
      this.#successor = now
    } else if (event.type === 'node-error') remark(`torus-lab node: ${event.text}`)
  }
}

function settingsOf({ space, successors, stabilizeMs, rpcTimeoutMs, replicas }: NodeProcessOptions): LabSettings {
  return {
    bits: space.bits,
    successors,
    stabilizeIntervalMs: stabilizeMs,
    rpcTimeoutMs: rpcTimeoutMs ?? DEFAULT_RPC_TIMEOUT_MS,
    replicas: replicas ?? 1
  }
}
