/**
 * Follows a user's request through its messages in slow motion. The origin reports its path only with the answer, so
 * the lab rebuilds the path so far from the calls and replies in flight.
 */
import type { HeldView } from '../../../shared/model/held-messages'
import type { FlightView } from '../../../shared/model/schemas/slow-motion'
import { isRouting } from '../../../shared/model/hops'
import { type Id, inArc } from '../../../shared/ring/ids'
import type { Hop, NodeView } from '../../../shared/model/types'
import type { RequestProgress, RequestRef } from '../../../shared/model/schemas/request-path'
import { endsOf, FLIGHT_MS } from '../../../shared/model/slow-motion'

type Nodes = ReadonlyMap<Id, NodeView>

interface Followed {
  progress: RequestProgress
  /** The pointers that the latest reply offered to the origin. */
  offered: Hop[]
  /** When the origin sent the call that it still waits for, in slow time; null if it waits for none. */
  sentMs: number | null
  /** The traces of the batches in which the owner copies the write. */
  readonly batches: Set<number>
  /** The id of the write, once the origin has sent it. */
  operation?: unknown
}

/** The stage that each call from the owner to a replica begins. */
const REPLICA_STAGES: ReadonlyMap<string, RequestProgress['stage']> = new Map([
  ['confirm', 'check'],
  ['fetch', 'fetch'],
  ['replicate', 'copy'],
  ['push', 'copy']
])

export class RequestFollower {
  readonly #requests: ReadonlyMap<number, RequestRef>
  readonly #nodes: Nodes
  readonly #followed = new Map<number, Followed>()

  /** `requests` are the running requests by trace. */
  constructor(requests: ReadonlyMap<number, RequestRef>, nodes: Nodes) {
    this.#requests = requests
    this.#nodes = nodes
  }

  /** A held message, with its request if it has one. */
  withRequest(view: HeldView): HeldView {
    const request = this.#requests.get(view.trace?.trace ?? 0)
    return request === undefined ? view : { ...view, request }
  }

  /** The flight, with the progress of its request if it has one. Call it once for each flight, in order. */
  withProgress(flight: FlightView): FlightView {
    for (const trace of this.#followed.keys()) if (!this.#requests.has(trace)) this.#followed.delete(trace)
    const followed = this.#ownRequest(flight) ?? this.#copiedRequest(flight)
    const progress = followed === undefined ? null : advance(followed, flight, this.#nodes)
    if (followed === undefined || progress === null) return flight
    followed.progress = progress
    return { ...flight, progress }
  }

  #ownRequest(flight: FlightView): Followed | undefined {
    const trace = flight.trace?.trace ?? 0
    const request = this.#requests.get(trace)
    if (request === undefined || this.#followed.has(trace)) return this.#followed.get(trace)
    const origin = request.origin ?? endsOf(flight)[0]
    const route = { ...request, origin, owner: null, predecessor: null, path: [] }
    const progress = { ...route, trace, sinceMs: flight.sentMs, stage: 'call' as const, replicas: [] }
    return this.#followed.set(trace, { progress, offered: [], sentMs: null, batches: new Set() }).get(trace)
  }

  /** An owner sends its writes in batches, which have traces of their own. A hand-off carries earlier writes. */
  #copiedRequest(flight: FlightView): Followed | undefined {
    const { method, isAnswer, from, fields, trace } = flight
    if (REPLICA_STAGES.get(method) !== 'copy' || trace === null || trace.kind === 'hand-off') return undefined
    if (isAnswer) return [...this.#followed.values()].find(({ batches }) => batches.has(trace.trace))
    const records = listIn(fields['records']) as Record<string, unknown>[]
    for (const [own, { op, target, origin }] of this.#requests) {
      const { progress, operation: sent } = this.#followed.get(own) ?? {}
      const server = progress?.owner ?? origin
      const isCopied = records.some(
        ({ keyId, deleted, operation }) =>
          keyId === target && op === (deleted ? 'delete' : 'put') && operation === (sent ?? operation)
      )
      if (server !== from || !isCopied) continue
      const followed = this.#ownRequest({ ...flight, trace: { ...trace, trace: own } })
      followed?.batches.add(trace.trace)
      return followed
    }
    return undefined
  }
}

const listIn = (field: unknown): unknown[] => (Array.isArray(field) ? field : [])

function idIn(field: unknown): Id | null {
  const id = (field as { id?: unknown } | null | undefined)?.id
  return typeof id === 'string' ? id : null
}

/** The progress after a message; null if the message is no step of the request. */
function advance(followed: Followed, flight: FlightView, nodes: Nodes): RequestProgress | null {
  const { progress } = followed
  const { method, isAnswer } = flight
  const [caller, callee] = endsOf(flight)
  if (method === 'route' || method === 'read' || method === 'write')
    return isAnswer ? afterReply(followed, flight) : afterCall(followed, flight, nodes)
  const stage = REPLICA_STAGES.get(method)
  if (stage === undefined || caller !== (progress.owner ?? progress.origin)) return null
  if (isAnswer) return progress
  const replicas = new Set([...(stage === progress.stage ? progress.replicas : []), callee])
  return { ...progress, owner: caller, stage, replicas: [...replicas] }
}

function afterCall(followed: Followed, flight: FlightView, nodes: Nodes): RequestProgress {
  const { progress, offered, sentMs } = followed
  const { to, method } = flight
  const path = [...progress.path]
  const last = path.at(-1)
  if (last !== undefined && sentMs !== null) {
    // A refused connection fails within a round trip. Anything later is a timeout.
    const tookMs = flight.sentMs - sentMs
    path[path.length - 1] = { ...last, tookMs, ok: false, end: tookMs < 3 * FLIGHT_MS ? 'gone' : 'late' }
  }
  followed.sentMs = flight.sentMs
  followed.operation ??= flight.fields['operation']
  const isRoute = method === 'route'
  // The owner has asked for the same write again, with a ticket.
  if (!isRoute && progress.stage === 'reply' && last?.to === to) return { ...progress, stage: 'call', path }
  // An origin that is named as the owner calls itself without a message, and may redirect itself.
  const toSelf = offered.find((one) => one.to === progress.origin && !isRouting(one))
  if (toSelf !== undefined) {
    path.push(toSelf)
    followed.offered = isRoute ? [] : [pointer(progress.origin, to, 'predecessor')]
  }
  const leadsThere = (hop: Hop): boolean => hop.to === to && isRouting(hop) === isRoute
  const origin = nodes.get(progress.origin)
  const earlier = isRoute ? path.find(leadsThere) : undefined
  const known =
    followed.offered.find(leadsThere) ?? (earlier && routingPointer(earlier.from, to, earlier.exponent ?? -1))
  const listed = [progress.origin, ...(origin?.successors ?? [])]
  const start = known === undefined ? (listed[listed.indexOf(to) - 1] ?? null) : progress.predecessor
  const isInRange = start !== null && inArc(start, progress.target, to)
  // An origin whose pointers name itself as the owner has redirected the request without a message.
  const isRedirect = !isRoute && path.length === 0 && start !== null && !isInRange
  const hop =
    known ??
    (isRedirect ? pointer(progress.origin, to, 'predecessor') : ownPointer(progress.origin, to, isRoute, origin))
  const predecessor = hop.via === 'owner' && isInRange ? start : null
  return { ...progress, stage: 'call', owner: isRoute ? null : to, predecessor, path: [...path, hop], replicas: [] }
}

const pointer = (from: Id, to: Id, via: Hop['via']): Hop => ({ from, to, via, tookMs: 0, ok: true })

/** A negative exponent stands for the successor list. */
const routingPointer = (from: Id, to: Id, exponent: number): Hop =>
  exponent < 0 ? pointer(from, to, 'successor') : { ...pointer(from, to, 'finger'), exponent }

function ownPointer(from: Id, to: Id, isRoute: boolean, origin: NodeView | undefined): Hop {
  const finger = origin?.fingers.filter(({ node }) => node === to).at(-1)
  return isRoute ? routingPointer(from, to, finger?.to ?? -1) : pointer(from, to, 'owner')
}

function afterReply(followed: Followed, { from, method, fields, isLost }: FlightView): RequestProgress | null {
  const { progress } = followed
  // The origin has given up on this call, or will.
  if (progress.path.at(-1)?.to !== from || isLost === true) return null
  followed.sentMs = null
  const [owner, hint] = [idIn(fields['owner']), idIn(fields['hint'])]
  if (method !== 'route') {
    followed.offered = hint === null ? [] : [pointer(from, hint, 'predecessor')]
    return { ...progress, stage: 'reply' }
  }
  if (owner !== null) {
    followed.offered = [pointer(from, owner, 'owner')]
    return { ...progress, stage: 'named', owner, predecessor: idIn({ id: fields['predecessor'] }) }
  }
  const exponents = listIn(fields['exponents'])
  followed.offered = listIn(fields['nodes']).map((node, i) =>
    routingPointer(from, idIn(node) ?? '', Number(exponents[i]))
  )
  return progress
}
