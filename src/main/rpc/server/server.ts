/** The gRPC server of a real node: unary methods for any caller, links for peers, reflection and health for tools. */
import { logVerbosity, Server, ServerCredentials, setLogVerbosity, status } from '@grpc/grpc-js'
import type { ServerDuplexStream, UntypedServiceImplementation } from '@grpc/grpc-js'
import { HealthImplementation } from 'grpc-health-check'
import type { Socket } from 'node:net'
import type { IdSpace } from '../../../shared/ring/ids'
import { ChordError, startingError } from '../../chord/errors'
import type { Method } from '../../chord/messages'
import type { Handler } from '../../chord/ports'
import { MAX_STREAMS_PER_CONNECTION } from '../../../shared/ring/limits'
import { type OnError, rethrow } from '../../util/guarded'
import { accountCheck } from '../security/account-check'
import { addressOf, allowNetworkOf } from '../security/address'
import { Admission, type Refused } from './admission'
import { decode, encode } from '../wire/codec'
import { Connections } from './connections'
import type { ConnectionGuard, ServerTimeouts } from './connections'
import { serveDirectly, type UnaryCall, type UnaryHandler } from './direct-calls'
import { surviveGoaways } from './goaway'
import type { Credentials } from '../security/credentials'
import { MEMBERS_ONLY, METHODS } from '../wire/messages'
import { observerDefinition, observerImplementation, type Watched } from './observer-service'
import { type NodeService, rawService } from '../wire/protos'
import { reflectionServices } from './reflection'
import { statusObject } from '../wire/status'
import { traceOf } from '../wire/trace-metadata'
import { rawTorusService, torusImplementation, type TorusMethods } from './torus-service'
import type { MethodSpec } from '../wire/method-spec'
import { acceptedStream } from '../link/grpc-pipes'
import { type LinkAcceptor, type ListenOptions, MAX_MESSAGE_BYTES, type NodeServer } from '../link/network'
import { grpcStatus } from '../wire/grpc-status'

const LOOPBACK = '127.0.0.1'
/** A connection is closed after this long without a call. */
const IDLE_CONNECTION_MS = 300_000
const HEALTH_NAMES = [
  '',
  'toruslab.Ring',
  'toruslab.Storage',
  'toruslab.Replicas',
  'toruslab.Services',
  'protogen.ChordService'
]
/** The health check for whether the node has joined its ring, which happens some time after it starts serving. */
const READY = 'ready'

export interface RingServerOptions extends ListenOptions {
  timeouts?: ServerTimeouts
  /** The token that callers of the Torus service must present; none if empty. */
  torusToken?: string
}

/** Methods whose replies carry values. Only a few such replies may be in flight to a peer that does not read. */
const LARGE_ANSWERS: ReadonlySet<Method> = new Set<Method>(['get', 'read', 'fetch'])

/** The methods that clients call in bulk, which bypass grpc-js (direct-calls.ts). */
const DIRECT_METHODS = [METHODS.put, METHODS.get, METHODS.delete] as MethodSpec[]

// Every failure reaches a caller as an error; grpc-js would also print some of them.
setLogVerbosity(logVerbosity.NONE)

/** Binds first, so that the node's id can be derived from the port. Answers `unavailable` until `serve` is called. */
export class RingServer implements NodeServer {
  readonly port: number
  /** `host:port`. */
  readonly address: string
  /** What callers must present, and what the served node presents itself. */
  readonly credentials: Credentials | undefined

  readonly #server: Server
  readonly #connections: Connections
  readonly #admission: Admission
  readonly #space: IdSpace
  readonly #health: HealthImplementation
  #handler: Handler | null = null
  #links: LinkAcceptor | null = null
  readonly #inject: (socket: Socket) => void
  #torus: TorusMethods | null = null
  #watched: Watched | null = null
  #crashed = false
  /** Called for each call or connection that is refused because of its credentials. */
  onRefused: (refused: Refused) => void = () => undefined

  /** Receives an unexpected exception after its call or connection has failed. */
  onError: OnError = rethrow

  /** Binds a server. Throws ChordError 'refused' if the port is in use or the address is not local. */
  static async bind(options: RingServerOptions): Promise<RingServer> {
    const { port, host = LOOPBACK, timeouts = {} } = options
    if (!Number.isInteger(port) || port < 0 || port > 65_535)
      throw new ChordError('invalid', `port not in 0..65535: ${port}`)
    const certify = async (bound: number): Promise<ConnectionGuard | null> => {
      const tls = (await options.credentials?.listenAt(addressOf({ host, port: bound }))) ?? null
      const onRefused = (details: string, peer: string): void =>
        server.onRefused({ code: status.UNAUTHENTICATED, details, peer, path: '' })
      return tls === null ? null : { tls, onRefused }
    }
    const connections = await Connections.listen(host, port, timeouts, certify).catch((cause: unknown) => {
      // Pass on errors that are not system errors, such as a failure to obtain a certificate.
      if (!(cause instanceof Error && 'syscall' in cause)) throw cause
      const error = cause as NodeJS.ErrnoException
      const reasonCode = error.code === 'EADDRINUSE' ? 'port-in-use' : undefined
      throw new ChordError('refused', whyNotBound(error, host, port), { reasonCode })
    })
    if (host !== LOOPBACK) allowNetworkOf(host)
    const server = new RingServer(connections, options)
    return server
  }

  private constructor(connections: Connections, options: RingServerOptions) {
    const { space, host = LOOPBACK, timeouts, torusToken = '', credentials } = options
    this.#connections = connections
    this.credentials = credentials
    if (credentials?.isRequired !== true && options.allowAnyone !== true)
      connections.checkAccount = accountCheck((details, peer) => {
        this.onRefused({ code: status.PERMISSION_DENIED, details, peer, path: '' })
        // Until the node exists, nobody keeps a log.
        return this.#handler !== null
      })
    this.#admission = new Admission({
      ...timeouts,
      credentials,
      onRefused: (refused) => this.onRefused(refused),
      named: (peer) => connections.of(peer)?.named,
      hasObservers: () => this.#watched !== null && this.#watched.credentials !== credentials
    })
    surviveGoaways()
    // Channelz stays enabled: without it grpc-js does not track its sessions and cannot abort them.
    const server = new Server({
      'grpc.max_receive_message_length': MAX_MESSAGE_BYTES,
      'grpc.max_send_message_length': MAX_MESSAGE_BYTES,
      'grpc.max_concurrent_streams': MAX_STREAMS_PER_CONNECTION,
      // Idle connections must not use up the connection limit.
      'grpc.max_connection_idle_ms': IDLE_CONNECTION_MS,
      interceptors: [this.#admission.interceptor]
    })
    this.#server = server
    this.#space = space
    this.port = connections.port
    this.address = addressOf({ host, port: this.port })
    const injector = server.createConnectionInjector(ServerCredentials.createInsecure())
    const direct = new Map(DIRECT_METHODS.map((spec) => [spec.path, this.#unaryMethod(spec)]))
    serveDirectly(server, this.#admission, direct, (cause) => this.onError(cause))
    this.#inject = (socket) => {
      try {
        injector.injectConnection(socket)
      } catch (cause) {
        socket.destroy()
        this.onError(cause)
      }
    }
    connections.handTo(this.#inject)
    this.#health = new HealthImplementation(
      Object.fromEntries([...HEALTH_NAMES, READY].map((name) => [name, 'NOT_SERVING']))
    )
    server.addService(rawService('Ring'), this.#implementation('Ring'))
    server.addService(rawService('Storage'), this.#implementation('Storage'))
    server.addService(rawService('Replicas'), this.#implementation('Replicas'))
    server.addService(rawService('Services'), this.#implementation('Services'))
    const torus = torusImplementation({
      methods: () => this.#torus,
      gone: () => this.#crashed,
      capacity: (call) => this.#capacity(call),
      token: torusToken
    })
    server.addService(rawTorusService(), torus)
    server.addService(
      observerDefinition(),
      observerImplementation(
        () => this.#watched,
        (peer) => connections.of(peer)?.named
      )
    )
    this.#health.addToServer(server)
    for (const service of reflectionServices()) server.addService(...service)
  }

  /** Starts serving: requests go to `handler`, links to `links`. */
  serve(handler: Handler, links: LinkAcceptor): void {
    this.#handler = handler
    this.#links = links
    links.serve(handler)
    for (const name of HEALTH_NAMES) this.#health.setStatus(name, 'SERVING')
  }

  /** Sets the readiness that the health service reports. */
  set ready(ready: boolean) {
    this.#health.setStatus(READY, ready ? 'SERVING' : 'NOT_SERVING')
  }

  /** Starts serving the Torus service. Until then it answers that the node is starting. */
  serveTorus(methods: TorusMethods): void {
    this.#torus = methods
  }

  /** Starts serving observers. Until then they are refused. */
  serveObservers(watched: Watched): void {
    this.#watched = watched
  }

  /** A hung server behaves like a stuck process: it answers neither its own methods nor health nor reflection. */
  set hung(hung: boolean) {
    this.#admission.hung = hung
    this.#connections.handTo(hung ? null : this.#inject)
  }

  /** Stops like a crashing process: open connections break and new ones are refused. */
  crash(): void {
    this.#crashed = true
    this.#handler = this.#links = null
    this.#connections.shut()
    void this.#breakConnections()
  }

  /** Stops accepting calls, waits at most `boundMs` for those in flight, then aborts the rest. */
  async close(boundMs: number): Promise<void> {
    for (const name of HEALTH_NAMES) this.#health.setStatus(name, 'NOT_SERVING')
    this.#connections.shut()
    let timer: NodeJS.Timeout | undefined
    // `tryShutdown` calls back without waiting for calls in flight, so wait for the sockets too.
    await Promise.race([
      Promise.all([this.#connections.closed(), new Promise((resolve) => this.#server.tryShutdown(resolve))]),
      new Promise<void>((resolve) => (timer = setTimeout(resolve, boundMs)))
    ])
    clearTimeout(timer)
    await this.#breakConnections()
  }

  async #breakConnections(): Promise<void> {
    // The caller may be handling a message. Node 26 can abort the process if a session is destroyed while it is read.
    await new Promise((resolve) => setImmediate(resolve))
    this.#server.forceShutdown()
    this.#connections.destroy()
  }

  #implementation(service: NodeService): UntypedServiceImplementation {
    const methods: UntypedServiceImplementation = {}
    for (const spec of Object.values(METHODS) as MethodSpec[]) {
      const [, owner, method] = spec.path.split(/[/.]/).slice(1) as [string, string, string]
      if (owner === service) methods[method] = this.#unaryMethod(spec)
    }
    if (service === 'Ring') methods.Link = (stream: ServerDuplexStream<Buffer, Buffer>) => this.#link(stream)
    return methods
  }

  #unaryMethod(spec: MethodSpec): UnaryHandler {
    return (call, callback) => void this.#unary(spec, call, callback).catch(this.onError)
  }

  async #unary(spec: MethodSpec, call: UnaryCall, callback: Parameters<UnaryHandler>[1]): Promise<void> {
    try {
      // A unary call does not identify its caller.
      if (MEMBERS_ONLY.has(spec.name))
        throw new ChordError('refused', `method is only available over links: ${spec.path}`)
      const request = decode(this.#space, spec.request, call.request)
      if (LARGE_ANSWERS.has(spec.name)) await this.#capacity(call)
      const reply = await this.#serving().handle(spec.name, request, timeLeftMs(call), traceOf(call.metadata))
      if (!this.#crashed) callback(null, encode(this.#space, spec.response, reply))
    } catch (cause) {
      if (!this.#crashed) callback(grpcStatus(statusObject(cause)))
      if (!(cause instanceof ChordError)) throw cause
    }
  }

  /** Waits until the caller has read enough of its earlier replies. */
  async #capacity(call: UnaryCall): Promise<void> {
    const end = await this.#connections.of(call.getPeer())?.capacity()
    if (end === undefined) return
    // 'cancelled' also fires once the reply has been fully sent, or the call has ended in any other way.
    call.once('cancelled', end)
    if (!call.cancelled) return
    end()
    throw new ChordError('cancelled', `caller gave up: ${call.getPath()}`)
  }

  #link(stream: ServerDuplexStream<Buffer, Buffer>): void {
    if (this.#links === null) stream.emit('error', grpcStatus(statusObject(startingError(this.address))))
    else this.#links.accept(acceptedStream(stream, this.#connections.of(stream.getPeer())))
  }

  #serving(): Handler {
    if (this.#handler === null) throw startingError(this.address)
    return this.#handler
  }
}

function whyNotBound({ code, message }: NodeJS.ErrnoException, host: string, port: number): string {
  if (code === 'EADDRINUSE') return `port in use: ${port}`
  if (code === 'EADDRNOTAVAIL') return `address not of this machine: ${host}`
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return `name not known: ${host}`
  return `port cannot be bound: ${port} (${message})`
}

function timeLeftMs(call: UnaryCall): number {
  const deadline = call.getDeadline()
  return deadline === Infinity ? Infinity : Math.max(1, Number(deadline) - Date.now())
}
