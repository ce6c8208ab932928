/** Builds the two kinds of close-up: nodes with their pointers, and nodes with their keys. */
import type { Recorded } from '../events'
import { clockwiseFrom, type Id, keyLabel, isDecimal, nodeLabel } from '../ids'
import { keyText } from '../key-text'
import type { Script, Sides } from './script'
import type { SampleKey } from './span'
import type { Arrow, Call, Chip, Column, IdList, Message, Scene } from './types'

const ROLES: Readonly<Record<string, string>> = { starting: 'new', running: '' }

/** A column for a node in its state at this step. */
export function columnOf(script: Script, node: Id, subject: Id | null, role?: string): Column {
  const state = script.ring.get(node)?.state ?? 'running'
  const isUp = script.isUp(node)
  const style = isUp ? (node === subject ? 'subject' : 'plain') : 'down'
  return { node, style, role: (isUp ? role : undefined) ?? ROLES[state] ?? state, chips: [] }
}

interface PointerOptions {
  /** The nodes from left to right. On a very small ring, the first is also the last. */
  readonly nodes: readonly Id[]
  readonly subject: Id | null
  /** The events of this step. The pointers that they changed are highlighted. */
  readonly changes?: readonly Recorded[]
  readonly message?: Pick<Call, 'from' | 'to' | 'method' | 'ok'> | undefined
  /** Messages that are drawn in order under the nodes. */
  readonly exchange?: readonly Message[]
  readonly list?: IdList | undefined
}

/** Successors above the nodes, predecessors below them, and the step's message in between. */
export function pointerScene(script: Script, options: PointerOptions): Scene {
  const { nodes, subject, changes = [], message, exchange = [], list } = options
  const lanes = exchange.map(({ from, to, label, kind }, lane): Arrow => ({
    from: nodes.indexOf(from),
    to: nodes.indexOf(to),
    label,
    side: 'between',
    state: kind === 'request' ? 'message' : kind,
    lane
  }))
  const columns = nodes.map((node): Column => {
    const column = columnOf(script, node, subject)
    if (subject === null || !script.areApart(subject, node)) return column
    return { ...column, role: 'other side', style: script.partition?.isCut === true ? 'down' : column.style }
  })
  const arrows = columns.flatMap(({ style }, from) =>
    style === 'down'
      ? []
      : [
          ...pointerArrows(script, nodes, from, 'successor', changes),
          ...pointerArrows(script, nodes, from, 'predecessor', changes)
        ]
  )
  const closeUp = { heading: '', columns, arrows: [...arrows, ...messageArrow(nodes, message), ...lanes] }
  return {
    marked: nodes,
    ...(script.partition === null ? { arc: [nodes[0] as Id, nodes.at(-1) as Id] } : sidesScene(script.partition.sides)),
    closeUp: list === undefined ? closeUp : { ...closeUp, list }
  }
}

/** The sides of a partition, for the ring. */
export const sidesScene = (sides: Sides): Pick<Scene, 'sides'> => ({
  sides: sides.map((nodes) => ({ nodes: [...nodes] }))
})

function pointerArrows(
  script: Script,
  nodes: readonly Id[],
  from: number,
  pointer: 'successor' | 'predecessor',
  changes: readonly Recorded[]
): Arrow[] {
  const id = nodes[from] as Id
  const node = script.ring.get(id)
  if (node === undefined || node.state === 'starting') return []
  const isSuccessor = pointer === 'successor'
  const arrow = (target: Id | undefined, state: Arrow['state'], label: string): Arrow[] => {
    const to = isSuccessor ? nodes.indexOf(target ?? '', from + 1) : nodes.slice(0, from).lastIndexOf(target ?? '')
    return to < 0 ? [] : [{ from, to, label, state, side: isSuccessor ? 'above' : 'below' }]
  }
  const target = isSuccessor ? node.successors[0] : node.predecessor
  const [old] = changes.flatMap((event) => {
    if (event.type === 'successors-changed' && isSuccessor && event.node === id) return event.before.slice(0, 1)
    return event.type === 'predecessor-changed' && !isSuccessor && event.node === id ? [event.before] : []
  })
  if (old !== undefined && old !== target)
    return [...arrow(old, 'old', `old ${pointer}`), ...arrow(target, 'new', `new ${pointer}`)]
  const isRight = target === script.neighboursOf(id)[isSuccessor ? 1 : 0]
  return isRight ? arrow(target, 'steady', pointer) : arrow(target, 'stale', `${pointer} (out of date)`)
}

function messageArrow(nodes: readonly Id[], message: PointerOptions['message']): Arrow[] {
  if (message === undefined) return []
  // A node that appears twice sends notify clockwise.
  const from = nodes.indexOf(message.from)
  const later = message.method === 'notify' ? nodes.indexOf(message.to, from + 1) : -1
  const to = later >= 0 ? later : nodes.indexOf(message.to)
  if (from < 0 || to < 0 || from === to) return []
  return [{ from, to, label: message.method, side: 'between', state: message.ok ? 'message' : 'failed' }]
}

/** The request of a call. */
export const requestOf = ({ from, to, method, ok }: Call): Message => ({
  from,
  to,
  label: method,
  kind: ok ? 'request' : 'failed'
})

/** The reply to a call, labelled with what it said. */
export const replyTo = ({ from, to }: Call, label: string): Message => ({ from: to, to: from, label, kind: 'reply' })

/** The requests and replies of an iterative lookup, whose last reply said `answer`. */
export const lookupMessages = (calls: readonly Call[], answer: string): Message[] =>
  calls.flatMap((call, index) => {
    const next = calls[index + 1]
    const reply = replyTo(call, next === undefined ? answer : `ask ${nodeLabel(next.to)}`)
    return call.ok ? [requestOf(call), reply] : [requestOf(call)]
  })

/** How many dropped entries a successor list shows. */
const MAX_DROPPED = 3

/** A node's successor list, showing how it differs from `before`. Padding entries are not nodes, so they are omitted. */
export function successorList(script: Script, node: Id, before: readonly Id[]): IdList {
  const after = script.ring.get(node)?.successors ?? []
  const skipped = before.slice(0, Math.max(1, Math.min(MAX_DROPPED, before.indexOf(after[0] ?? node))))
  const dropped = skipped.filter((id) => !after.includes(id) && id !== node && (script.ring.has(id) || script.isUp(id)))
  const entries = after
    .filter((id) => script.ring.has(id) || script.isUp(id))
    .map((id, i) => ({ node: id, state: id !== before[0] && i === 0 ? ('new' as const) : ('steady' as const) }))
  const old = dropped.map((id) => ({ node: id, state: 'old' as const }))
  return { title: `Successor list of ${nodeLabel(node)}`, entries: [...old, ...entries] }
}

/** The name of a key on its chip and in captions. On a small ring that is its id, as in the Chord paper. */
export const keyName = ({ key, id }: Pick<SampleKey, 'key' | 'id'>): string =>
  isDecimal(id) ? keyLabel(id) : keyText(key)

/** Whether a node holds a replica of the key at a lab time. */
export function holdsAt({ holders, changes }: SampleKey, node: Id, atMs: number): boolean {
  const last = changes.filter((change) => change.node === node && change.atMs <= atMs).at(-1)
  return last === undefined ? holders.includes(node) : last.did !== 'dropped'
}

export interface KeyOptions {
  readonly heading: string
  readonly subject: Id | null
  /** The node that serves the keys at this step. */
  readonly owner: Id | null
  /** The other nodes to show, with their roles. The first two are shown even in a narrow close-up. */
  readonly roles: ReadonlyMap<Id, string>
  readonly atMs: number
  /** Receivers of this step, and the node that sends to each. */
  readonly senders?: ReadonlyMap<Id, Id>
  /** The calls to draw, where both ends have a column. */
  readonly calls?: readonly Call[]
}

const MAX_COLUMNS = 5

/** One column per node and one chip per sampled key. */
export function keyScene(
  script: Script,
  { heading, subject, owner, roles, atMs, senders, calls = [] }: KeyOptions
): Scene {
  const { start, total, keys } = script.keys ?? { start: subject ?? '', total: 0, keys: [] }
  const ranked = [...roles.keys()].slice(0, MAX_COLUMNS)
  const clockwise = clockwiseFrom(start)
  // The start of the range is the last node to hold its keys.
  const nodes = [...ranked].sort((a, b) => (a === start ? 1 : b === start ? -1 : clockwise(a, b)))
  const chipOf = (node: Id, key: SampleKey): Chip => {
    const text = keyName(key)
    const hadIt = key.holders.includes(node) || key.changes.some((one) => one.node === node && one.atMs <= atMs)
    if (script.ring.get(node)?.state === 'crashed' || !holdsAt(key, node, atMs))
      return { text, state: hadIt ? 'dropped' : 'absent' }
    const from = nodes.indexOf(senders?.get(node) ?? '')
    const isWritten = key.changes.some((one) => one.node === node && one.did !== 'dropped' && one.atMs <= atMs)
    if (from >= 0 && isWritten) return { text, state: 'arriving', from }
    return { text, state: node === owner ? 'owned' : 'held' }
  }
  const columns = nodes.map((node) => ({
    ...columnOf(script, node, subject, roles.get(node)),
    chips: keys.map((key) => chipOf(node, key)),
    isOptional: ranked.indexOf(node) > 2
  }))
  const arrows = nodes.flatMap((node, to): Arrow[] => {
    const call = calls.find((one) => one.to === node && nodes.includes(one.from))
    return call === undefined
      ? []
      : [{ from: nodes.indexOf(call.from), to, label: call.method, side: 'above', state: 'message' }]
  })
  return { marked: nodes, closeUp: { heading, columns, arrows, moreChips: total - keys.length } }
}
