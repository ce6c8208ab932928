/** The life of a key in words: written by whom, moved when and with which hand-off, copied where, gone with whom. Pure. */
import type { KeyHistoryView } from '../../shared/api/responses'
import type { Recorded } from '../../shared/events'
import { inArc, shortId, type Id } from '../../shared/ids'
import type { KeyChange } from '../../shared/recording/types'
import { hasEnded } from '../state/members'

export interface LifeStep {
  atMs: number
  tone: 'plain' | 'ok' | 'move' | 'bad'
  /** Several nodes that did the same at nearly the same time are one step. */
  nodes: Id[]
  text: string
  /** The event of the log that explains it best, where one does. */
  event: Recorded | null
}

/** Steps nearer together than this belong to one doing, ms: copies of a write are made side by side. */
const TOGETHER_MS = 50
/** A node's end and the end of its copies are told within this, ms. */
const NEAR_MS = 250

/** The steps of a key's life, oldest first. `keyId` is where it lies, `log` what the window knows of events. */
export function lifeOf({ changes }: Pick<KeyHistoryView, 'changes'>, keyId: Id, log: readonly Recorded[]): LifeStep[] {
  const holders = new Map<Id, string>()
  const seen = new Set<string>()
  const steps: LifeStep[] = []
  for (const change of changes) {
    const { node, did, version } = change
    if (did === 'dropped') holders.delete(node)
    const step = did === 'dropped' ? dropped(change, holders, keyId, log) : taken(change, holders, seen, keyId, log)
    if (did !== 'dropped') {
      holders.set(node, version)
      seen.add(version)
    }
    const last = steps.at(-1)
    if (last !== undefined && last.text === step.text && step.atMs - last.atMs < TOGETHER_MS) last.nodes.push(node)
    else steps.push(step)
  }
  return steps
}

function taken(
  { atMs, node, version, deleted, did }: KeyChange,
  holders: ReadonlyMap<Id, string>,
  seen: ReadonlySet<string>,
  keyId: Id,
  log: readonly Recorded[]
): LifeStep {
  if (!seen.has(version)) {
    const text = deleted ? 'deleted here' : did === 'replaced' ? 'written anew here' : 'written here'
    return { atMs, tone: 'ok', nodes: [node], text, event: requestNear(log, keyId, atMs) }
  }
  const givers = [...holders].filter(([holder, held]) => held === version && holder !== node).map(([holder]) => holder)
  const transfer = transferNear(
    log,
    keyId,
    atMs,
    (from, to) => to === node && (givers.length === 0 || givers.includes(from))
  )
  const from = transfer?.from ?? (givers.length === 1 ? givers[0] : undefined)
  const why = transfer === undefined ? '' : ` (${transfer.cause})`
  const text = from === undefined ? 'copied here' : `copied here from ${shortId(from)}${why}`
  return { atMs, tone: 'move', nodes: [node], text, event: transfer ?? null }
}

function dropped(
  { atMs, node, deleted }: KeyChange,
  left: ReadonlyMap<Id, string>,
  keyId: Id,
  log: readonly Recorded[]
): LifeStep {
  const end = log.findLast(
    (event) =>
      event.type === 'node-state' &&
      event.node === node &&
      hasEnded({ state: event.after }) &&
      Math.abs(event.atMs - atMs) < NEAR_MS
  )
  const others = [...left.keys()]
  const rest =
    others.length === 0
      ? 'no copy is left'
      : `${others.map(shortId).join(', ')} ${others.length === 1 ? 'holds' : 'hold'} it`
  if (end !== undefined && end.type === 'node-state') {
    const tone = others.length === 0 ? 'bad' : 'plain'
    return { atMs, tone, nodes: [node], text: `gone with this node, which ${end.after}; ${rest}`, event: end }
  }
  const transfer = transferNear(log, keyId, atMs, (from) => from === node)
  const tone = others.length === 0 && !deleted ? 'bad' : 'plain'
  const verb = transfer === undefined ? 'dropped here' : 'let go after the hand-off'
  return { atMs, tone, nodes: [node], text: `${verb}; ${rest}`, event: transfer ?? null }
}

type TransferEvent = Extract<Recorded, { type: 'transfer' }>

/** The newest news of a hand-off over the key at that time. */
function transferNear(
  log: readonly Recorded[],
  keyId: Id,
  atMs: number,
  fits: (from: Id, to: Id) => boolean
): TransferEvent | undefined {
  return log.findLast(
    (event): event is TransferEvent =>
      event.type === 'transfer' &&
      event.atMs <= atMs + NEAR_MS &&
      event.atMs + event.tookMs + 30_000 > atMs &&
      fits(event.from, event.to) &&
      inArc(event.start, keyId, event.end)
  )
}

/** The request that wrote the key then. */
function requestNear(log: readonly Recorded[], keyId: Id, atMs: number): Recorded | null {
  return (
    log.findLast(
      (event) =>
        event.type === 'lookup' &&
        event.lookup.target === keyId &&
        (event.lookup.op === 'put' || event.lookup.op === 'delete') &&
        event.lookup.atMs <= atMs + 1 &&
        event.lookup.atMs + event.lookup.tookMs >= atMs - NEAR_MS
    ) ?? null
  )
}

/** Why the key is where it is, in one sentence. */
export function placementReason(row: KeyHistoryView['row'], steps: readonly LifeStep[]): string {
  if (row === null) return 'No node holds it.'
  const owner = shortId(row.owner)
  if (!row.holders.includes(row.owner)) return `${owner} should hold it and does not yet.`
  const step = steps.findLast((one) => one.nodes.includes(row.owner) && one.event?.type === 'transfer')
  const first = steps.find((one) => one.nodes.includes(row.owner))
  const how =
    step !== undefined
      ? `: ${step.text.replace(' here', '')}`
      : first?.text.startsWith('written') === true
        ? ': it was written there'
        : ''
  return `${owner} is the first live node at or after its id${how}.`
}
