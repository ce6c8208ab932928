/** The close-ups of a walkthrough's steps. Those of a change to the ring come from its narration, as in slow motion. */
import type { Narration } from '../model/schemas/narration'
import type { Recorded } from '../model/events'
import { type Id, nodeLabel } from '../ring/ids'
import { closeUpOf } from '../narration/close-up'
import { pointerChangeOf, withoutReplaced } from '../narration/fold'
import { framed } from '../narration/frame'
import { type Sides } from '../narration/ring-state'
import type { Script } from './script'
import type { Call, Message, Scene } from './types'
import type { Arrow, Column } from '../narration/close-up-types'
import { unique } from '../wording/lists'
import { markedRange } from '../narration/keys'

const ROLES: Readonly<Record<string, string>> = { starting: 'new', running: '' }

/** A column for a node in its state at this step. */
export function columnOf(script: Script, node: Id, subject: Id | null, role?: string): Column {
  const state = script.ring.get(node)?.state ?? 'running'
  const isUp = script.isUp(node)
  const style = isUp ? (node === subject ? 'subject' : 'plain') : 'down'
  return { node, style, role: (isUp ? role : undefined) ?? ROLES[state] ?? state, chips: [] }
}

/** What a step adds to the narration so far. */
interface Moment extends Partial<Pick<Narration, 'beat'>> {
  /** An earlier moment of the narration, or that of another range. Default: the script's. */
  readonly whole?: Narration
  /** The nodes that the step is about, clockwise. They get the close-up if the narration's does not show the step. */
  readonly nodes?: readonly Id[]
  /** The events of this step. The pointers that they replaced are drawn too. */
  readonly changes?: readonly Recorded[]
  /** Messages that are drawn in order under the nodes. */
  readonly messages?: readonly Message[]
}

/** The narration after the events that have been applied, with the messages of one step. */
export function narrationScene(script: Script, moment: Moment): Scene {
  const { whole = script.narration, nodes = [], changes = [], messages = [] } = moment
  const own = changes.flatMap((event) => pointerChangeOf(event) ?? [])
  const isSame = (a: (typeof whole.changes)[number], b: typeof a): boolean => a.node === b.node && a.kind === b.kind
  const showsStep =
    messages.every(({ from, to }) => [from, to].every((end) => whole.nodes.some(({ id }) => id === end))) &&
    own.every((change) => whole.pointers.some((pointer) => isSame(pointer, change)))
  const shown = showsStep || nodes.length === 0 ? whole : framed({ ...whole, keys: null }, script.world, unique(nodes))
  const columns = shown.nodes.map(({ id }) => id)
  const closeUp = closeUpOf({
    ...shown,
    // The recording counts a node's keys only once per batch.
    nodes: shown.nodes.map(({ keys: _keys, ...node }) => node),
    changes: [...own, ...withoutReplaced(shown.changes)],
    beat: moment.beat ?? { kind: 'call', node: shown.subject }
  })
  const lanes = messages
    .filter(({ from, to }) => from !== to && columns.includes(from) && columns.includes(to))
    .map(({ from, to, label, kind }, lane): Arrow => {
      const state = kind === 'request' ? 'message' : kind
      return { from: columns.indexOf(from), to: columns.indexOf(to), label, side: 'between', state, lane }
    })
  const onRing: Partial<Scene> =
    script.partition !== null ? sidesScene(script.partition.sides) : { ranges: [markedRange(whole)] }
  return { marked: columns, ...onRing, closeUp: { ...closeUp, arrows: [...closeUp.arrows, ...lanes] } }
}

/** The sides of a partition, for the ring. */
export const sidesScene = (sides: Sides): Pick<Scene, 'sides'> => ({
  sides: sides.map((nodes) => ({ nodes: [...nodes] }))
})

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

/** The requests of the calls that were recorded. */
export const requestsOf = (...calls: (Call | undefined)[]): Message[] =>
  calls.flatMap((call) => (call === undefined ? [] : [requestOf(call)]))
