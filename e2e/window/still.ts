/**
 * Makes a real lab's update stream repeatable, for screenshots. Values that depend on the machine or the moment (ports,
 * times, rates) are replaced by fixed ones; the rest passes through. The stream can be stopped at a chosen batch.
 */
import type { Page } from '@playwright/test'
import type { KeyHistoryView, NodeDetail } from '../../src/shared/api/responses'
import type { CommandName, Responses } from '../../src/shared/api/contract'
import type { CallFrame, SocketToWindow } from '../../src/shared/api/connection'
import type { Recorded } from '../../src/shared/model/events'
import type { HealthView, LabState, LookupView, NodeView, TransferView } from '../../src/shared/model/types'
import type { Update, Batch } from '../../src/shared/model/schemas/stream'

const AT_MS = 90_000

export interface StillOptions {
  /** Ids in ring order, which determine the ports. */
  ids: readonly string[]
  /** The stream ends with the first batch for which this holds. */
  holdAt?: (batch: Batch) => boolean
  /** Reports no node as behind, because the progress of repair depends on the machine. */
  noneBehind?: boolean
  /** A state to show instead of the lab's, such as a ring too large to run beside other tests. */
  instead?: LabState
  /** Canned responses. These commands never reach the lab. */
  answers?: { readonly [C in CommandName]?: Responses[C] }
}

/** From the next page load on, the window receives fixed values. */
export async function fixFigures(
  page: Page,
  { ids, holdAt, noneBehind, instead, answers = {} }: StillOptions
): Promise<void> {
  const steady = new Steady(ids)
  let held = false
  await page.routeWebSocket(/\/door$/, (socket) => {
    const server = socket.connectToServer()
    socket.onMessage((data) => {
      const frame = JSON.parse(String(data)) as CallFrame | { t: 'ack' }
      const value = frame.t === 'call' ? answers[frame.command as CommandName] : undefined
      if (frame.t === 'call' && value !== undefined)
        socket.send(JSON.stringify({ t: 'reply', id: frame.id, reply: { ok: true, value } }))
      else server.send(frame.t === 'call' ? JSON.stringify(fromOneNode(frame, ids)) : data)
    })
    server.onMessage((data) => {
      const frame = JSON.parse(String(data)) as SocketToWindow
      if (frame.t === 'update') {
        if (held) return
        const update = instead === undefined ? frame.update : inPlaceOf(frame.update, instead)
        held = update.kind === 'batch' && holdAt?.(update) === true
        const pinned = steady.update(update)
        socket.send(JSON.stringify({ ...frame, update: noneBehind === true ? withoutBehind(pinned) : pinned }))
      } else socket.send(JSON.stringify(steady.reply(frame)))
    })
  })
}

/**
 * Starts a read at the fourth node unless it names one. The lab rotates through nodes, and the number of earlier reads
 * varies.
 */
function fromOneNode(frame: CallFrame, ids: readonly string[]): CallFrame {
  if (frame.command !== 'key.get') return frame
  return { ...frame, request: { from: ids[3], ...(frame.request as object) } }
}

function withoutBehind(update: Update): Update {
  if (update.kind === 'state')
    return { ...update, state: { ...update.state, health: { ...update.state.health, behind: [] } } }
  return update.health === undefined ? update : { ...update, health: { ...update.health, behind: [] } }
}

function inPlaceOf(update: Update, state: LabState): Update {
  if (update.kind === 'state') return { kind: 'state', state: { ...state, seq: update.state.seq } }
  return { ...update, ...NO_CHANGES }
}

const NO_CHANGES = {
  nodes: [],
  removedNodes: [],
  transfers: [],
  health: undefined,
  keys: undefined,
  keyRevision: undefined,
  density: undefined
}

/** Events that produce a caption and read the same in every run. */
const CAPTIONED: ReadonlySet<string> = new Set(['node-state', 'transfer', 'keys-put'])

class Steady {
  readonly #ids: readonly string[]

  constructor(ids: readonly string[]) {
    this.#ids = ids
  }

  update(update: Update): Update {
    if (update.kind === 'state') {
      const { state } = update
      return {
        kind: 'state',
        state: {
          ...state,
          atMs: AT_MS,
          startedAt: 0,
          ring: ring(state.ring),
          nodes: state.nodes.map((node) => this.#node(node)),
          transfers: state.transfers.map(transfer),
          tasks: [],
          health: health(state.health)
        }
      }
    }
    return {
      ...update,
      atMs: AT_MS,
      nodes: update.nodes.map((node) => this.#node(node)),
      transfers: update.transfers.map(transfer),
      tasks: [],
      events: update.events.flatMap((event): Recorded[] => {
        if (event.type === 'lookup') return [{ ...event, atMs: AT_MS, lookup: lookup(event.lookup) }]
        // A join gets a caption only after the action that added its node.
        const isAdding = event.type === 'user' && event.action === 'node.add'
        return isAdding || CAPTIONED.has(event.type) ? [{ ...event, atMs: AT_MS }] : []
      }),
      rpcs: 0,
      ...(update.ring === undefined ? {} : { ring: ring(update.ring) }),
      ...(update.health === undefined ? {} : { health: health(update.health) })
    }
  }

  reply(frame: SocketToWindow & { t: 'reply' }): unknown {
    if (!frame.reply.ok) return frame
    const { value } = frame.reply as { value: object }
    if ('events' in value) return { ...frame, reply: { ok: true, value: { ...value, events: [] } } }
    if ('changes' in value) return { ...frame, reply: { ok: true, value: keyHistory(value as KeyHistoryView) } }
    if ('path' in value) return { ...frame, reply: { ok: true, value: lookup(value as LookupView) } }
    if ('recentRpcs' in value)
      return { ...frame, reply: { ok: true, value: { ...value, view: this.#node((value as NodeDetail).view) } } }
    return frame
  }

  #node(node: NodeView): NodeView {
    const port = 50_000 + (this.#ids.indexOf(node.id) + 1)
    return {
      ...node,
      port,
      address: `127.0.0.1:${port}`,
      // Too long ago for labels to mention. A crash stays recent, or the node would no longer be drawn.
      sinceMs: AT_MS - (node.state === 'crashed' ? 1_000 : 70_000),
      startedAtMs: AT_MS - 80_000,
      rpcPerSecond: 0
    }
  }
}

/** The lab may have run for longer than AT_MS, and a ring must not start after its requests. */
const ring = (start: LabState['ring']): LabState['ring'] => ({ ...start, atMs: 0 })

const transfer = (view: TransferView): TransferView => ({
  ...view,
  startedAtMs: AT_MS,
  tookMs: view.tookMs === null ? null : 12
})

const lookup = <T extends LookupView>(view: T): T => ({
  ...view,
  lookup: '1',
  atMs: AT_MS,
  tookMs: view.path.length,
  path: view.path.map((hop, i) => ({ ...hop, tookMs: 0.5 + i / 4 }))
})

/** A copy that is older than the pinned start of its node would be shown as read from disk. */
const keyHistory = (view: KeyHistoryView): KeyHistoryView => ({
  ...view,
  changes: view.changes.map((change) => ({ ...change, atMs: AT_MS }))
})

/** Fixes the durations in the summaries and the start time of every predicate. */
const health = (view: HealthView): HealthView => ({
  ...view,
  sinceMs: view.sinceMs === null ? null : AT_MS,
  sentence: view.sentence.replace(/\d+\.\d s/, '0.5 s'),
  short: view.short.replace(/\d+\.\d s/, '0.5 s'),
  predicates: view.predicates.map((one) => ({ ...one, sinceMs: 0, seq: null }))
})

/** Disables the machine's font hinting and colour profile. */
export const STEADY_TEXT = [
  '--font-render-hinting=none',
  '--disable-lcd-text',
  '--force-color-profile=srgb',
  '--hide-scrollbars'
]
