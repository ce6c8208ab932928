/** Describes a key's history: where it was written, which hand-offs moved it, and where it was copied or lost. Pure. */
import type { KeyHistoryView } from '../../../../shared/api/responses'
import type { Recorded } from '../../../../shared/model/events'
import { inArc, nodeLabel, type Id } from '../../../../shared/ring/ids'
import type { NodeView } from '../../../../shared/model/types'
import type { KeyChange } from '../../../../shared/recording/types'
import { hasEnded } from '../../../state/model/members'

export interface HistoryStep {
  atMs: number
  tone: 'plain' | 'ok' | 'move' | 'bad'
  /** Nodes that did the same thing at nearly the same time share one step. */
  nodes: Id[]
  text: string
  /** How the node came by the copy, in words that continue a sentence about its owner. */
  origin?: string
  /** The logged event that best explains it, if any. */
  event: Recorded | null
}

/** Steps closer together than this are merged, ms: the replicas of a write are stored in parallel. */
const TOGETHER_MS = 50
/** A node's stop and the loss of its replicas are reported within this interval, ms. */
const NEAR_MS = 250
/** A node drops the keys that it has handed off within this time, ms. */
const DROP_WITHIN_MS = 30_000
const LOADED = 'read from disk'

/** A time at which a node started, with the event if the log still has it. */
interface Start {
  node: Id
  atMs: number
  event: Recorded | null
}

/** What is known about a key and its ring. */
interface Evidence {
  changes: readonly KeyChange[]
  keyId: Id
  log: readonly Recorded[]
  nodes: readonly NodeView[]
  starts: readonly Start[]
}

/** The steps of a key's history, oldest first. `keyId` is its ring position; `log` and `nodes` are those of its ring. */
export function historyOf(
  { changes }: Pick<KeyHistoryView, 'changes'>,
  keyId: Id,
  log: readonly Recorded[],
  nodes: readonly NodeView[] = []
): HistoryStep[] {
  const evidence = { changes, keyId, log, nodes, starts: startsOf(log, nodes) }
  const holders = new Map<Id, string>()
  const steps: HistoryStep[] = []
  for (const change of changes) {
    const { node, did, version } = change
    if (did === 'dropped') holders.delete(node)
    const step =
      did === 'dropped'
        ? dropped(change, holders, evidence)
        : (loaded(change, evidence) ?? taken(change, holders, evidence))
    if (did !== 'dropped') holders.set(node, version)
    const last = steps.at(-1)
    if (last !== undefined && last.text === step.text && step.atMs - last.atMs < TOGETHER_MS) last.nodes.push(node)
    else steps.push(step)
  }
  return steps
}

/** The starts of the nodes, oldest first for each node. */
function startsOf(log: readonly Recorded[], nodes: readonly NodeView[]): Start[] {
  // The lab logs the start of a process when it hears of it, and by then the node may have received keys.
  const processes = new Set(nodes.filter(({ process }) => process !== undefined).map(({ id }) => id))
  const logged = log.flatMap((event) =>
    event.type === 'node-state' && event.after === 'starting' && !processes.has(event.node)
      ? [{ node: event.node, atMs: event.atMs, event }]
      : []
  )
  return [...logged, ...nodes.map(({ id, startedAtMs }) => ({ node: id, atMs: startedAtMs, event: null }))]
}

/**
 * The node, if it runs in its own process. The copies that a process gets while it starts are all dated when the lab
 * subscribes to it, so their time does not tell where they came from.
 */
const processOf = (nodes: readonly NodeView[], node: Id): NodeView | undefined =>
  nodes.find(({ id, process }) => id === node && process !== undefined)

const previousOf = (change: KeyChange, changes: readonly KeyChange[]): KeyChange | undefined =>
  changes.slice(0, changes.indexOf(change)).findLast((one) => one.node === change.node)

/**
 * A node that stops drops all its copies, so a copy that it has at a start came from its disk. A process with a folder
 * starts with the copy that it had when it crashed.
 */
function loaded(change: KeyChange, { changes, log, nodes, starts }: Evidence): HistoryStep | null {
  const { node, version, deleted } = change
  const before = previousOf(change, changes)
  const next = changes.slice(changes.indexOf(change) + 1).find((one) => one.node === node)
  const isSaved =
    processOf(nodes, node)?.kept !== undefined &&
    before?.did === 'dropped' &&
    before.version === version &&
    endNear(log, node, before.atMs)?.after === 'crashed'
  const start = isSaved
    ? { atMs: change.atMs, event: null }
    : starts.find((one) => one.node === node && one.atMs > change.atMs && one.atMs < (next?.atMs ?? Infinity))
  if (start === undefined) return null
  const text = deleted ? `deletion ${LOADED}` : LOADED
  return {
    atMs: start.atMs,
    tone: 'move',
    nodes: [node],
    text,
    event: start.event,
    ...(!deleted && { origin: `it was ${LOADED}` })
  }
}

function taken(
  change: KeyChange,
  holders: ReadonlyMap<Id, string>,
  { changes, keyId, log, nodes }: Evidence
): HistoryStep {
  const { atMs, node, version, deleted, did } = change
  const first = changes.find((one) => one.version === version && one.did !== 'dropped') ?? change
  if (first === change) {
    const text = deleted ? 'deleted here' : did === 'replaced' ? 'overwritten here' : 'written here'
    const origin = deleted || did === 'replaced' ? {} : { origin: 'it was written there' }
    return { atMs, tone: 'ok', nodes: [node], text, event: requestNear(log, keyId, atMs), ...origin }
  }
  const sources = [...holders].filter(([holder, held]) => held === version && holder !== node).map(([holder]) => holder)
  const isProcess = processOf(nodes, node) !== undefined
  const received = transfersOf(log, keyId).filter(({ to }) => to === node)
  const running = runningAt(
    received.filter(({ from }) => sources.length === 0 || sources.includes(from)),
    atMs
  )
  // A completed transfer brought this version if the version is older, and the node has not held the key since.
  const sinceMs = Math.max(first.atMs, previousOf(change, changes)?.atMs ?? 0)
  const isEarlier = (one: TransferEvent): boolean =>
    one.phase === 'committed' && one.atMs - one.tookMs >= sinceMs && one.atMs <= atMs
  const transfer = running ?? (isProcess ? received.findLast(isEarlier) : undefined)
  const from = transfer?.from ?? (sources.length === 1 ? sources[0] : undefined)
  const why = transfer === undefined ? '' : ` (${transfer.cause})`
  const text = from === undefined ? 'copied here' : `copied here from ${nodeLabel(from)}${why}`
  return { atMs, tone: 'move', nodes: [node], text, event: transfer ?? null }
}

function dropped(
  { atMs, node, deleted }: KeyChange,
  left: ReadonlyMap<Id, string>,
  { changes, keyId, log }: Evidence
): HistoryStep {
  const end = endNear(log, node, atMs)
  const others = [...left.keys()]
  const rest =
    others.length === 0
      ? 'no copy is left'
      : `${others.map(nodeLabel).join(', ')} ${others.length === 1 ? 'holds' : 'hold'} it`
  if (end !== undefined) {
    const tone = others.length === 0 ? 'bad' : 'plain'
    return { atMs, tone, nodes: [node], text: `lost with this node, which ${end.after}; ${rest}`, event: end }
  }
  const took = changes.findLast((one) => one.node === node && one.did === 'took' && one.atMs <= atMs)
  const sinceMs = Math.max(took?.atMs ?? 0, atMs - DROP_WITHIN_MS)
  const transfer = transfersOf(log, keyId).findLast(
    (one) => one.from === node && one.brings !== 'copies' && one.atMs >= sinceMs && one.atMs <= atMs + NEAR_MS
  )
  const tone = others.length === 0 && !deleted ? 'bad' : 'plain'
  const verb = transfer === undefined ? 'dropped here' : 'dropped after the hand-off'
  return { atMs, tone, nodes: [node], text: `${verb}; ${rest}`, event: transfer ?? null }
}

type StateEvent = Extract<Recorded, { type: 'node-state' }>

/** The event with which a node stopped at about that time. */
function endNear(log: readonly Recorded[], node: Id, atMs: number): StateEvent | undefined {
  return log.findLast(
    (event): event is StateEvent =>
      event.type === 'node-state' &&
      event.node === node &&
      hasEnded({ state: event.after }) &&
      Math.abs(event.atMs - atMs) < NEAR_MS
  )
}

type TransferEvent = Extract<Recorded, { type: 'transfer' }>

/** The events of the transfers whose range has the key. */
const transfersOf = (log: readonly Recorded[], keyId: Id): TransferEvent[] =>
  log.filter((event): event is TransferEvent => event.type === 'transfer' && inArc(event.start, keyId, event.end))

/** The latest event of a transfer that began by `atMs` and reported again afterwards. */
function runningAt(reports: readonly TransferEvent[], atMs: number): TransferEvent | undefined {
  // In slow motion, `tookMs` is shorter than the lab time that has passed, so only the first report dates the start.
  const begun = new Set(reports.filter((one) => one.atMs - one.tookMs <= atMs).map(({ transfer }) => transfer))
  return reports.findLast((one) => begun.has(one.transfer) && one.atMs >= atMs)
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
  if (row === null) return 'No running node holds it.'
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
  const origin = step?.text.replace(' here', '') ?? first?.origin
  const how = origin === undefined ? '' : `: ${origin}`
  return `${owner} is the first live node at or after its id${how}.`
}
