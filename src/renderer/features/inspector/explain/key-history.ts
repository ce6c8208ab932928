/** Describes a key's history: where it was written, which hand-offs moved it, and where it was copied or lost. Pure. */
import type { KeyHistoryView } from '../../../../shared/api/responses'
import type { Recorded } from '../../../../shared/model/events'
import { inArc, nodeLabel, type Id } from '../../../../shared/ring/ids'
import type { KeyChange } from '../../../../shared/recording/types'
import { hasEnded } from '../../../state/model/members'

export interface HistoryStep {
  atMs: number
  tone: 'plain' | 'ok' | 'move' | 'bad'
  /** Nodes that did the same thing at nearly the same time share one step. */
  nodes: Id[]
  text: string
  /** The logged event that best explains it, if any. */
  event: Recorded | null
}

/** Steps closer together than this are merged, ms: the replicas of a write are stored in parallel. */
const TOGETHER_MS = 50
/** A node's stop and the loss of its replicas are reported within this interval, ms. */
const NEAR_MS = 250

/** The steps of a key's history, oldest first. `keyId` is its ring position; `log` holds the window's events. */
export function historyOf(
  { changes }: Pick<KeyHistoryView, 'changes'>,
  keyId: Id,
  log: readonly Recorded[]
): HistoryStep[] {
  const holders = new Map<Id, string>()
  const seen = new Set<string>()
  const steps: HistoryStep[] = []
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
): HistoryStep {
  if (!seen.has(version)) {
    const text = deleted ? 'deleted here' : did === 'replaced' ? 'overwritten here' : 'written here'
    return { atMs, tone: 'ok', nodes: [node], text, event: requestNear(log, keyId, atMs) }
  }
  const sources = [...holders].filter(([holder, held]) => held === version && holder !== node).map(([holder]) => holder)
  const transfer = transferNear(
    log,
    keyId,
    atMs,
    (from, to) => to === node && (sources.length === 0 || sources.includes(from))
  )
  const from = transfer?.from ?? (sources.length === 1 ? sources[0] : undefined)
  const why = transfer === undefined ? '' : ` (${transfer.cause})`
  const text = from === undefined ? 'copied here' : `copied here from ${nodeLabel(from)}${why}`
  return { atMs, tone: 'move', nodes: [node], text, event: transfer ?? null }
}

function dropped(
  { atMs, node, deleted }: KeyChange,
  left: ReadonlyMap<Id, string>,
  keyId: Id,
  log: readonly Recorded[]
): HistoryStep {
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
      : `${others.map(nodeLabel).join(', ')} ${others.length === 1 ? 'holds' : 'hold'} it`
  if (end !== undefined && end.type === 'node-state') {
    const tone = others.length === 0 ? 'bad' : 'plain'
    return { atMs, tone, nodes: [node], text: `lost with this node, which ${end.after}; ${rest}`, event: end }
  }
  const transfer = transferNear(log, keyId, atMs, (from) => from === node)
  const tone = others.length === 0 && !deleted ? 'bad' : 'plain'
  const verb = transfer === undefined ? 'dropped here' : 'dropped after the hand-off'
  return { atMs, tone, nodes: [node], text: `${verb}; ${rest}`, event: transfer ?? null }
}

type TransferEvent = Extract<Recorded, { type: 'transfer' }>

/** The latest event of a hand-off that covered the key at that time. */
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

/** The request that wrote the key at that time. */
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

const isDrop = ({ tone }: HistoryStep): boolean => tone === 'plain' || tone === 'bad'

/** Explains the key's location in one sentence. The row names the ideal owner, and `working` is the actual one. */
export function placementReason(row: KeyHistoryView['row'], steps: readonly HistoryStep[], working: Id | null): string {
  if (row === null) return 'No node holds it.'
  if (working === null) return 'Its range has no working owner.'
  const owner = nodeLabel(row.owner)
  if (working !== row.owner)
    return `${nodeLabel(working)} owns it for now, although ${owner} is the first live node at or after its id.`
  if (!row.holders.includes(row.owner)) return `${owner} should hold it but does not yet.`
  const own = steps.filter((one) => one.nodes.includes(row.owner))
  // Only its latest copy counts. It may have held and dropped others.
  const current = own.slice(own.slice(0, -1).findLastIndex(isDrop) + 1)
  const step = current.findLast((one) => one.event?.type === 'transfer')
  const [first] = current
  const how =
    step !== undefined
      ? `: ${step.text.replace(' here', '')}`
      : first?.text.startsWith('written') === true
        ? ': it was written there'
        : ''
  return `${owner} is the first live node at or after its id${how}.`
}
