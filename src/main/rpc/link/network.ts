/**
 * The network below the links. It carries bytes only, so frames, proofs and deadlines are the same code on gRPC
 * (grpc-network.ts) and in memory (pipe-network.ts).
 */
import type { IdSpace } from '../../../shared/ring/ids'
import type { ChordError } from '../../chord/errors'
import type { Clock, Handler } from '../../chord/ports'
import type { Credentials } from '../security/credentials'
import type { Named } from '../security/ring-tls'
import type { Refused } from '../server/admission'
import type { TorusMethods } from '../server/torus-service'
import type { OnError } from '../../util/guarded'
import type { Flushable } from './flush-soon'
import type { Coded } from '../../../shared/model/reasons'

/** The maximum size of a message, in either direction. */
export const MAX_MESSAGE_BYTES = 4 * 1024 * 1024

/** One end of a connection. Messages arrive whole and in order. */
export interface Pipe {
  /** Returns false if the writer should wait for `drained`. */
  write(message: Buffer): boolean
  /** Ends this direction after the written messages. At the accepting end, this closes the pipe with status OK. */
  end(): void
  /** Closes the pipe at once. The accepting end sends `error` to the peer. */
  abort(error: ChordError): void
  /** Whether the connection has shown a sign of life since the last call, even in the middle of a message. */
  hasProgressed?(): boolean
}

/** Why a pipe closed, as a gRPC status. */
export interface PipeEnd extends Coded {
  readonly code: number
  readonly details: string
  /** No connection was established, so the peer has received nothing. */
  readonly isUnsent: boolean
}

/** The events of both ends. None fires before the call that registers the listener has returned. */
interface PipeListener {
  message(message: Buffer): void
  drained(): void
  /** May also follow this end's own `abort`. */
  closed(end: PipeEnd): void
}

export interface DialListener extends PipeListener {
  /** The peer has read nothing for `readMs`. */
  stalled(): void
}

export interface AcceptListener extends PipeListener {
  /** The dialler has ended its direction. */
  finished(): void
}

/** A pipe that a peer dialled. */
export interface AcceptedPipe extends Pipe {
  /** The identity in the peer's certificate; null if it has none, undefined without TLS. */
  readonly named: Named | null | undefined
  listen(listener: AcceptListener): void
}

/** The links of a node, as its server sees them. */
export interface LinkAcceptor {
  serve(handler: Handler): void
  accept(pipe: AcceptedPipe): void
}

/** A bound port. It answers `unavailable` until `serve` is called. */
export interface NodeServer {
  readonly port: number
  /** `host:port`. */
  readonly address: string
  /** What callers must present, and what the served node presents itself. */
  readonly credentials: Credentials | undefined
  /** Called for each call or connection that is refused because of its credentials. */
  onRefused: (refused: Refused) => void
  /** Receives an unexpected exception after its call or connection has failed. By default it is thrown again. */
  onError: OnError
  /** A hung server accepts connections, and holds new links until it resumes. */
  set hung(hung: boolean)
  serve(handler: Handler, links: LinkAcceptor): void
  /** Absent if foreign nodes cannot reach the server. */
  serveTorus?(methods: TorusMethods): void
  /** Stops like a crashing process: open connections break and new ones are refused. */
  crash(): void
  /** Stops accepting calls, waits at most `boundMs` for those in flight, then aborts the rest. */
  close(boundMs: number): Promise<void>
}

export interface ListenOptions {
  space: IdSpace
  /** The local address to bind and advertise. Default: 127.0.0.1. */
  host?: string
  /** 0 for any free port. */
  port: number
  /** What callers of any method must present. Default: nothing. */
  credentials?: Credentials | undefined
  /** Without credentials, serve other accounts too. By default, only this process's account and root are served. */
  allowAnyone?: boolean | undefined
}

export interface DialOptions {
  readonly credentials: Credentials | undefined
  /** How long the peer may leave a message unread. */
  readonly readMs: number
}

/** `refused` proves that nothing listens at the address; `silent` proves nothing. */
export type ProbeResult = 'alive' | 'refused' | 'silent'

export interface Network {
  /** Rejects with ChordError `refused` if the port is in use or the address is not local. */
  listen(options: ListenOptions): Promise<NodeServer>
  /** Keeps a closed port from being assigned to another program. Returns a function that releases it. */
  reserve?(port: number): () => void
  /** Messages may be written at once. Throws ChordError `invalid` for an address that nodes may not dial. */
  dial(address: string, listener: DialListener, options: DialOptions): Pipe
  /**
   * Makes the next `dial` resolve the address again and open a new connection. Returns false, or is absent, if a
   * connection to that address cannot be lost without notice.
   */
  reconnect?(address: string, credentials: Credentials | undefined): boolean
  probe(address: string, timeoutMs: number, clock: Clock): Promise<ProbeResult>
  /** Returns an identifier for a link that no other user of the network can guess. */
  newNonce(): string
  /** Schedules a flush of `link` for the end of this tick. */
  flushSoon(link: Flushable): void
}
