/**
 * A pool's single-node processes: those that the lab starts, and those of an attached external ring. Their clients are
 * imported on first use, so that a lab without processes does not load gRPC in its main thread.
 */
import { type Id, idSpace } from '../../../shared/ring/ids'
import { MAX_PROCESSES } from '../../../shared/ring/limits'
import type { NodeView } from '../../../shared/model/types'
import { failureOf, LabFailure } from '../../host/protocol/failure'
import type { HostOp, HostRequest, HostResponse, ProcessFolder, RingCredentials } from '../../host/protocol/operations'
import type { HostBatch } from '../../host/protocol/batch'
import type { NodeProgram } from '../remote/child-process'
import type { ProcessHost } from '../remote/process-host'
import type { RemoteHost, NodeSpec } from '../remote/remote-host'
import type { Attachment } from './attachment'
import type { PoolConfig } from './config'
import type { ManifestWriter } from './manifest-writer'
import type { PoolHost, Threads } from './threads'

/** How many contact addresses a process gets. */
const CONTACTS = 3
/** How many system-assigned ports to try for a free id. In a small id space their hashes collide. */
const IDS_TRIED = 16

export interface ProcessesDeps {
  readonly config: PoolConfig
  readonly threads: Pick<Threads, 'open' | 'ringId'>
  /** The directory and the stream are built from the processes, so they exist only after the constructor. */
  directory(): {
    readonly nodes: NodeView[]
    readonly live: NodeView[]
    has(node: Id): boolean
    homeOf(node: Id): PoolHost
  }
  stream(): ProcessStream
  readonly manifest: Pick<ManifestWriter, 'onProcessView'>
  isClosed(): boolean
  reset(request: HostRequest<'reset'>): Promise<void>
  onForgotten(): Promise<void>
}

/** The part of PoolStream that processes report to. */
interface ProcessStream {
  readonly spread: object | null
  beginSpread(): Promise<void>
  onProcessBatch(host: RemoteHost, batch: HostBatch): void
  onAttachedBatch(host: RemoteHost, batch: HostBatch): void
  forget(hosts: readonly RemoteHost[], removed?: Id[]): void
}

export class Processes {
  readonly byId = new Map<Id, RemoteHost>()
  /** The lab's credentials for the attached ring. */
  credentials: RingCredentials | undefined
  readonly #deps: ProcessesDeps
  #attachment: Attachment | null = null
  /** The processes that the lab started. */
  readonly #own = new WeakSet<RemoteHost>()
  /** Processes that are still starting. */
  readonly #starting = new Set<ProcessHost>()
  /** The folders of processes that are still starting, and the last request for one. */
  readonly #reserved = new Set<ProcessFolder>()
  #preparing: Promise<unknown> = Promise.resolve()

  constructor(deps: ProcessesDeps) {
    this.#deps = deps
  }

  get isEmpty(): boolean {
    return this.byId.size + this.#starting.size === 0
  }

  get views(): NodeView[] {
    return [...this.byId.values()].flatMap(({ view }) => view ?? [])
  }

  get answering(): RemoteHost[] {
    return [...this.byId.values()].filter((host) => host.answers)
  }

  /** The processes of an external ring. The ring index does not track their keys. */
  get attached(): RemoteHost[] {
    return [...(this.#attachment?.nodes.values() ?? [])].filter(({ ref }) => this.byId.has(ref.id))
  }

  /** The lab's own running nodes in an attached ring. */
  get guests(): Id[] {
    const attachment = this.#attachment
    if (attachment === null) return []
    const { live } = this.#deps.directory()
    return live.flatMap(({ id, state }) => (state === 'running' && !attachment.nodes.has(id) ? id : []))
  }

  /** Whether untracked processes may hold replicas of any key. */
  get holdUnseenReplicas(): boolean {
    return this.#attachment !== null && (this.#deps.config.settings.replicas ?? 1) > 1
  }

  /** Calls the hosts that currently answer. One that exits or goes silent meanwhile is skipped. */
  async call<O extends HostOp>(
    op: O,
    request: HostRequest<O>,
    hosts: readonly RemoteHost[] = this.answering
  ): Promise<HostResponse<O>[]> {
    const calls = hosts.filter((host) => host.answers).map((host) => host.call(op, request))
    return (await Promise.allSettled(calls)).flatMap((one) => {
      if (one.status === 'fulfilled') return [one.value]
      if (['unavailable', 'cancelled'].includes(failureOf(one.reason).code)) return []
      throw one.reason
    })
  }

  /** Starts a process with a node that joins the ring. */
  async add({ id, port }: HostRequest<'add'>): Promise<NodeView> {
    const { ProcessHost, TakenId } = await import('../remote/process-host')
    const { byId } = this
    const { config, directory, stream, manifest, isClosed } = this.#deps
    const starting = this.#starting
    if (isClosed()) throw new LabFailure('cancelled', 'host is closed')
    const count = [...byId.values()].filter((one) => this.#own.has(one)).length + starting.size
    if (count >= MAX_PROCESSES)
      throw new LabFailure('conflict', `too many processes: ${count + 1} (limit ${MAX_PROCESSES})`)
    const { program, allowAnyone, startedAt: zeroMs, atMs } = config.options
    const host: ProcessHost = new ProcessHost({
      program: program as NodeProgram,
      allowAnyone,
      zeroMs,
      atMs,
      known: () => ({ ...config.latest, settings: config.settings }),
      isTaken: (found) => directory().has(found),
      send: (batch) => {
        if (host.view !== null) byId.set(host.view.id, host)
        for (const view of batch.nodes) manifest.onProcessView(view, host.isLeaveCommanded)
        stream().onProcessBatch(host, batch)
      }
    })
    this.#own.add(host)
    starting.add(host)
    try {
      if (stream().spread === null) await stream().beginSpread()
      for (let tried = 1; ; tried++) {
        try {
          return await this.#start(host, id, port)
        } catch (cause) {
          // A port that was chosen for the process may be taken before the process binds it.
          const isPortLost = host.view === null && failureOf(cause).reasonCode === 'port-in-use'
          const mayRetry = port === 0 && (isPortLost || (cause instanceof TakenId && id === null))
          if (!mayRetry || tried === IDS_TRIED) throw cause
        }
      }
    } finally {
      starting.delete(host)
    }
  }

  /** Restarts a node's process. */
  async restart(node: Id): Promise<NodeView> {
    const host = this.#deps.directory().homeOf(node) as RemoteHost
    return this.#start(host, node, host.view?.port ?? 0)
  }

  /** Starts a host's process, with a folder if it belongs to the lab and the lab saves its nodes. */
  async #start(host: RemoteHost, id: Id | null, port: number): Promise<NodeView> {
    const { config, threads, directory } = this.#deps
    if (!config.isPersistent || !this.#own.has(host)) return host.start(await this.#specOf(id, port))
    const { host: first } = await threads.open(0)
    // One at a time, so that each sees the id and port of the one before.
    const prepared = this.#preparing.then(async () => {
      const others = [...directory().nodes.filter((node) => node.id !== host.view?.id), ...this.#reserved]
      const taken = others.map((node) => ({ id: node.id, port: node.port }))
      const one = await first.call('processFolder', { id, port, taken })
      this.#reserved.add(one)
      return one
    })
    this.#preparing = prepared.catch(() => undefined)
    const folder = await prepared
    try {
      return await host.start({ ...(await this.#specOf(folder.id, folder.port)), folder })
    } catch (cause) {
      // The node never appeared in the lab, so the next run must not start it.
      if (host.view === null) await first.call('unlist', { nodes: [folder.id], erase: false }).catch(() => undefined)
      throw cause
    } finally {
      this.#reserved.delete(folder)
    }
  }

  /** Removes a node from the list and ends what is left of its process. */
  async forget(node: Id): Promise<void> {
    const host = this.byId.get(node) as RemoteHost
    this.byId.delete(node)
    await host.close()
    this.#deps.stream().forget([host], [node])
    await this.#deps.onForgotten()
  }

  /** Attaches to the ring of the node at `address`. */
  async attach({ address, token, tls }: HostRequest<'attach'>): Promise<HostResponse<'attach'>> {
    const [{ Attachment, settingsOf }, { Credentials }, { RingTls }] = await Promise.all([
      import('./attachment'),
      import('../../rpc/security/credentials'),
      import('../../rpc/security/ring-tls')
    ])
    if (this.#deps.isClosed()) throw new LabFailure('cancelled', 'host is closed')
    if (this.#attachment !== null) throw new LabFailure('conflict', `lab is already attached to a ring: ${address}`)
    const { config, directory, stream, reset } = this.#deps
    const { settings: own } = config
    const { startedAt: zeroMs, atMs } = config.options
    const attachment = new Attachment({
      space: idSpace(own.bits),
      credentials: Credentials.showing(token, tls === undefined ? null : new RingTls(tls)),
      zeroMs,
      atMs,
      isOurs: (id) => directory().has(id) && !attachment.nodes.has(id),
      send: (node, batch) => {
        this.byId.set(node.ref.id, node)
        stream().onAttachedBatch(node, batch)
      }
    })
    this.#attachment = attachment
    this.credentials = { token, tls }
    try {
      await attachment.begin(address)
    } catch (cause) {
      this.#attachment = null
      this.credentials = undefined
      throw cause
    }
    const nodes = [...attachment.nodes.values()].map(({ view }) => view)
    // Lab nodes that join this ring later must use its settings.
    const settings = settingsOf(nodes, attachment.replicas, own)
    if (settings.successors !== own.successors || settings.replicas !== (own.replicas ?? 1))
      await reset({ settings, inMemory: config.inMemory })
    return { nodes, settings }
  }

  /** Ends the lab's processes and detaches from external ones. */
  async end(): Promise<void> {
    await this.#attachment?.close()
    this.#attachment = null
    this.credentials = undefined
    const ending = [...this.#starting, ...this.byId.values()]
    this.byId.clear()
    this.#deps.stream().forget(ending)
    await Promise.all(ending.map((host) => host.close()))
  }

  async #specOf(id: Id | null, port: number): Promise<NodeSpec> {
    const ringId = this.#attachment === null ? await this.#deps.threads.ringId() : undefined
    const { live } = this.#deps.directory()
    const contacts = live.filter((node) => node.state !== 'leaving' && node.id !== id).map(({ address }) => address)
    const vouching = [...(this.#attachment?.nodes.values() ?? [])].map(({ ref }) => ref.address)
    const ring = this.credentials === undefined ? undefined : { ...this.credentials, nodes: vouching }
    return { id, port, contacts: contacts.slice(0, CONTACTS), ring, ringId }
  }
}
