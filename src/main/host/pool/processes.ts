/** Nodes with a process of their own: those that the lab starts, and those of the ring of others that it is attached to. */
import { type Id, idSpace } from '../../../shared/ids'
import { MAX_PROCESSES } from '../../../shared/limits'
import type { NodeView } from '../../../shared/model'
import { Credentials } from '../../rpc/security/credentials'
import { RingTls } from '../../rpc/security/ring-tls'
import { failureOf, LabFailure } from '../failure'
import type { HostBatch, HostOp, HostRequest, HostResponse, RingCredentials } from '../protocol'
import type { NodeProgram } from '../remote/child-process'
import { ProcessHost, TakenId } from '../remote/process-host'
import type { RemoteHost, NodeOrder } from '../remote/remote-host'
import { Attachment, settingsOf } from './attachment'
import type { PoolConfig } from './config'
import type { PoolHost, Threads } from './threads'
import { withTimeout } from '../../chord/timers'
import { REAL_TIMER } from '../real-timer'

/** Addresses that a process is given to join by. */
const CONTACTS = 3
/** Ids that the system's ports hash to are tried until one is free: on a small circle they meet. */
const IDS_TRIED = 16
/** How long the end of the lab waits for keys of processes, ms. */
const HAND_OVER_MS = 5000

export interface ProcessesDeps {
  readonly config: PoolConfig
  readonly threads: Pick<Threads, 'live'>
  /** The directory and the stream are built from the processes, so they exist only after the constructor. */
  directory(): { readonly live: NodeView[]; has(node: Id): boolean; homeOf(node: Id): PoolHost }
  stream(): ProcessStream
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
  /** What the nodes of the ring that the lab is attached to are shown. */
  credentials: RingCredentials | undefined
  readonly #deps: ProcessesDeps
  #attachment: Attachment | null = null
  /** Those that have not said yet who they are. */
  readonly #coming = new Set<ProcessHost>()

  constructor(deps: ProcessesDeps) {
    this.#deps = deps
  }

  get isEmpty(): boolean {
    return this.byId.size + this.#coming.size === 0
  }

  get views(): NodeView[] {
    return [...this.byId.values()].flatMap(({ view }) => view ?? [])
  }

  get answering(): RemoteHost[] {
    return [...this.byId.values()].filter((host) => host.answers)
  }

  /** Those of a ring of others: the index of the ring hears nothing of their keys. */
  get attached(): RemoteHost[] {
    return [...(this.#attachment?.nodes.values() ?? [])].filter(({ ref }) => this.byId.has(ref.id))
  }

  /** Whether processes that the index does not hear of may have copies of any key. */
  get holdUnseenCopies(): boolean {
    return this.#attachment !== null && (this.#deps.config.settings.replicas ?? 1) > 1
  }

  /** The answers of those who answer. One that ends or falls silent meanwhile does not fail the others. */
  async call<O extends HostOp>(
    op: O,
    request: HostRequest<O>,
    hosts: readonly RemoteHost[] = this.answering
  ): Promise<HostResponse<O>[]> {
    const asked = hosts.filter((host) => host.answers).map((host) => host.call(op, request))
    return (await Promise.allSettled(asked)).flatMap((one) => {
      if (one.status === 'fulfilled') return [one.value]
      if (['unavailable', 'cancelled'].includes(failureOf(one.reason).code)) return []
      throw one.reason
    })
  }

  /** Starts a process with a node that joins the ring. */
  async add({ id, port }: HostRequest<'add'>): Promise<NodeView> {
    const { byId } = this
    const { config, directory, stream, isClosed } = this.#deps
    const coming = this.#coming
    if (isClosed()) throw new LabFailure('cancelled', 'host is closed')
    const count = [...byId.values()].filter((one) => one instanceof ProcessHost).length + coming.size
    if (count >= MAX_PROCESSES)
      throw new LabFailure('conflict', `too many processes: ${count + 1} (limit ${MAX_PROCESSES})`)
    const { program, startedAt: zeroMs, atMs } = config.options
    const host: ProcessHost = new ProcessHost({
      program: program as NodeProgram,
      zeroMs,
      atMs,
      known: () => ({ ...config.latest, settings: config.settings }),
      isTaken: (found) => directory().has(found),
      send: (batch) => {
        if (host.view !== null) byId.set(host.view.id, host)
        stream().onProcessBatch(host, batch)
      }
    })
    coming.add(host)
    try {
      if (stream().spread === null) await stream().beginSpread()
      for (let tried = 1; ; tried++) {
        try {
          return await host.start(this.#order(id, port))
        } catch (cause) {
          if (!(cause instanceof TakenId) || id !== null || port !== 0 || tried === IDS_TRIED) throw cause
        }
      }
    } finally {
      coming.delete(host)
    }
  }

  /** Starts the process of a node again. */
  async restart(node: Id): Promise<NodeView> {
    const host = this.#deps.directory().homeOf(node) as RemoteHost
    return host.start(this.#order(node, host.view?.port ?? 0))
  }

  /** Takes a node off the list, and ends what is left of its process. */
  async forget(node: Id): Promise<void> {
    const host = this.byId.get(node) as RemoteHost
    this.byId.delete(node)
    await host.close()
    this.#deps.stream().forget([host], [node])
    await this.#deps.onForgotten()
  }

  /** Observes the ring of the node at the address. */
  async attach({ address, token, tls }: HostRequest<'attach'>): Promise<HostResponse<'attach'>> {
    if (this.#attachment !== null) throw new LabFailure('conflict', `lab is attached to a ring already: ${address}`)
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
    // Nodes of this lab that join the ring later must be like the others.
    const settings = settingsOf(nodes, attachment.copies, own)
    if (settings.successors !== own.successors || settings.replicas !== (own.replicas ?? 1))
      await reset({ settings, inMemory: config.inMemory })
    return { nodes, settings }
  }

  /** The processes of this lab have no disk. They leave, so that the nodes of threads keep their keys for the next run. */
  async handOver(): Promise<void> {
    if (!this.#deps.threads.live().some(({ state }) => state === 'running')) return
    const own = this.answering.filter((host) => host instanceof ProcessHost)
    await withTimeout(REAL_TIMER, Promise.allSettled(own.map((host) => host.handOver())), HAND_OVER_MS)
  }

  /** Ends the processes of this lab, and lets go of those of others. */
  async end(): Promise<void> {
    await this.#attachment?.close()
    this.#attachment = null
    this.credentials = undefined
    const ending = [...this.#coming, ...this.byId.values()]
    this.byId.clear()
    this.#deps.stream().forget(ending)
    await Promise.all(ending.map((host) => host.close()))
  }

  #order(id: Id | null, port: number): NodeOrder {
    const { live } = this.#deps.directory()
    const contacts = live.filter((node) => node.state !== 'leaving' && node.id !== id).map(({ address }) => address)
    const vouching = [...(this.#attachment?.nodes.values() ?? [])].map(({ ref }) => ref.address)
    const ring = this.credentials === undefined ? undefined : { ...this.credentials, nodes: vouching }
    return { id, port, contacts: contacts.slice(0, CONTACTS), ring }
  }
}
