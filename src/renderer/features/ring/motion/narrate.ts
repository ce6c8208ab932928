/** Maps events to motions. Every motion corresponds to a real event. */
import type { Id } from '../../../../shared/ring/ids'
import { LOOKUP_METHODS, type Recorded } from '../../../../shared/model/events'
import type { TraceKind } from '../../../../shared/model/trace'
import { HOP_MS, MOVE_MS } from '../../../picture/ease'
import type { RingNode } from '../../../picture/figure/ring-node'
import type { Token } from '../../../picture/figure/shape'

interface Timed {
  durationMs: number
  tone: Token
}

export type Motion =
  /** A message in flight; a `lost` one ends in a cross short of its target. */
  | ({ kind: 'message'; from: Id; to: Id; lost: boolean } & Timed)
  /** A round of stabilization: a short tick from the node towards its successor. */
  | ({ kind: 'tick'; node: Id; to: Id } & Timed)
  /** The node changed: a ring expands around it. */
  | ({ kind: 'flash'; node: Id } & Timed)
  /** A pointer changed: the chord or arc to its new target flashes once. */
  | ({ kind: 'pointer'; node: Id; to: Id; along: 'ring' | 'chord' } & Timed)
  /** A record was written or dropped at this position in the band. */
  | ({ kind: 'spark'; keyId: Id } & Timed)

/** Injected latency below this is too short to see as a message in flight. */
const VISIBLE_LATENCY_MS = 40

/** The events that may be drawn. A hung node's timers keep running, but nothing leaves it, so it is drawn still. */
export function withoutHungNodes(
  events: readonly Recorded[],
  nodes: readonly Pick<RingNode, 'id' | 'state'>[]
): readonly Recorded[] {
  const hung = new Set(nodes.flatMap(({ id, state }) => (state === 'hung' ? id : [])))
  if (hung.size === 0) return events
  return events.filter(
    (event) =>
      event.type === 'node-state' || !hung.has('node' in event ? event.node : 'from' in event ? event.from : '')
  )
}

/** The motions for an event. */
export function motionsOf(event: Recorded): Motion[] {
  switch (event.type) {
    case 'rpc':
      return [message(event, event.ok, HOP_MS)]
    case 'rpc-started':
      return event.latencyMs < VISIBLE_LATENCY_MS ? [] : [message(event, true, event.latencyMs)]
    case 'stabilized':
      return event.successor === event.node
        ? []
        : [
            {
              kind: 'tick',
              node: event.node,
              to: event.successor,
              durationMs: MOVE_MS,
              tone: event.changed ? 'accent' : 'fg-2'
            }
          ]
    case 'predecessor-changed':
      return turned(event.node, event.after, 'ring')
    case 'successors-changed': {
      const [before, after] = [event.before[0], event.after[0]]
      return after === undefined || after === before
        ? [{ kind: 'flash', node: event.node, durationMs: MOVE_MS, tone: 'accent' }]
        : turned(event.node, after, 'ring')
    }
    case 'fingers-changed': {
      const old = new Set(event.before.map((span) => span.node))
      const fresh = event.after.filter((span) => !old.has(span.node)).slice(0, 3)
      return fresh.map((span) => ({
        kind: 'pointer',
        node: event.node,
        to: span.node,
        along: 'chord',
        durationMs: MOVE_MS,
        tone: 'accent'
      }))
    }
    case 'peer-dead':
      return [{ kind: 'flash', node: event.node, durationMs: MOVE_MS, tone: 'warn' }]
    case 'node-state':
      return stateFlash(event.node, event.after)
    case 'record-written':
    case 'record-dropped':
      return [
        {
          kind: 'spark',
          keyId: event.keyId,
          durationMs: MOVE_MS,
          tone: event.type === 'record-written' ? 'accent' : 'fg-3'
        }
      ]
    default:
      return []
  }
}

function message(call: Extract<Recorded, { type: 'rpc' | 'rpc-started' }>, ok: boolean, durationMs: number): Motion {
  const { from, to } = call
  const tone: Token = ok ? (isOfRequest(call) ? 'accent' : 'fg-2') : 'bad'
  return { kind: 'message', from, to, lost: !ok, durationMs, tone }
}

function turned(node: Id, to: Id, along: 'ring' | 'chord'): Motion[] {
  const flash: Motion = { kind: 'flash', node, durationMs: MOVE_MS, tone: 'accent' }
  return to === node ? [flash] : [flash, { kind: 'pointer', node, to, along, durationMs: MOVE_MS, tone: 'accent' }]
}

function stateFlash(node: Id, after: string): Motion[] {
  const tone: Token =
    after === 'crashed' || after === 'hung' || after === 'failed' ? 'bad' : after === 'joining' ? 'move' : 'fg-2'
  return after === 'starting' ? [] : [{ kind: 'flash', node, durationMs: MOVE_MS * 2, tone }]
}

/** The layer that shows an event's motions; null for changes of nodes and their neighbours, which are always shown. */
export function layerOf(event: Recorded): 'traffic' | 'maintenance' | null {
  switch (event.type) {
    case 'rpc':
    case 'rpc-started':
      return isOfRequest(event) ? 'traffic' : 'maintenance'
    case 'record-written':
      return event.cause === 'put' || event.cause === 'delete' ? 'traffic' : 'maintenance'
    case 'record-dropped':
    case 'stabilized':
    case 'fingers-changed':
      return 'maintenance'
    default:
      return null
  }
}

/** Joins and ring merges route too, so a call's method decides only if the kind of its trace is unknown. */
function isOfRequest({ method, kind = 'other' }: { method: string; kind?: TraceKind }): boolean {
  return LOOKUP_METHODS.has(method) && (kind === 'request' || kind === 'other')
}
