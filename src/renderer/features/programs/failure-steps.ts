/** Turns a level's failure into the steps of a walkthrough: the messages that led to it, and the wrong pointer. Pure. */
import type { LevelFailure, ProgramMessage, ProgramState, ProgramStep } from '../../../shared/programs/level-result'
import { clockwiseFrom, type Id } from '../../../shared/ring/ids'
import type { NodeView } from '../../../shared/model/types'
import { count, shortTime } from '../../../shared/util/words'
import type { Scene, Step } from '../../../shared/walkthrough/types'
import type { Arrow, Column } from '../../../shared/narration/close-up-types'

type Pointer = NonNullable<LevelFailure['pointer']>

/** An arrow between two nodes, before they have columns. */
type Link = Omit<Arrow, 'from' | 'to'> & { from: Id; to: Id | null }

/** The id of the step at which the player opens. */
export const WRONG_STEP = 'wrong'

const MAX_EARLIER = 8
const MAX_COLUMNS = 4
const MAX_TYPE_CHARS = 16

/** The failure's steps of the program, oldest first. The last is the wrong one. */
export const stepsOf = ({ earlier, step }: LevelFailure): ProgramStep[] =>
  step === null ? [] : [...earlier.slice(-MAX_EARLIER), step]

/** The walkthrough's steps. The first of them correspond to `stepsOf`. `endMs` is the end of the run. */
export function failureSteps(
  failure: LevelFailure,
  nodesAt: (atMs: number) => readonly NodeView[],
  endMs: number
): Step[] {
  const { step: wrong, pointer, text } = failure
  const [culprit] = failure.nodes
  const pointerLinks = pointer === undefined || culprit === undefined ? [] : wrongAndRight(culprit, pointer)
  const isInStep = wrong !== null && wrong.node === culprit && pointer !== undefined && hasPointer(wrong.after, pointer)
  const base = { why: '', code: null, calls: [] }
  const steps = stepsOf(failure).map((step, index): Step => {
    const { node, atMs, received, number } = step
    const isWrong = step === wrong
    const nodes = nodesAt(atMs)
    const pointers = isWrong && isInStep ? pointerLinks : changedPointers(step)
    const heading = isWrong ? `The first wrong step, at ${shortTime(atMs)}` : `Before it, at ${shortTime(atMs)}`
    const links = [...pointers, ...messageLinks(step, pointers.length === 0)]
    return {
      ...base,
      id: isWrong ? WRONG_STEP : `earlier-${index}`,
      title: `${node} gets ${received.type}`,
      tally: `#${count(number)}`,
      what: isWrong ? text : stepSummary(step),
      atMs,
      nodes,
      scene: sceneOf(heading, node, links, isWrong ? failure.nodes : [], nodes)
    }
  })
  if (wrong !== null && (isInStep || pointerLinks.length === 0)) return steps
  const nodes = nodesAt(endMs)
  const scene =
    culprit === undefined
      ? { marked: [] }
      : sceneOf('At the end of the run', culprit, pointerLinks, failure.nodes, nodes)
  const id = wrong === null ? WRONG_STEP : 'end'
  return [...steps, { ...base, id, title: 'The end of the run', tally: '', what: text, atMs: endMs, nodes, scene }]
}

/** "the lab", "a client", or a node's id. */
export const endpointName = (name: string): string =>
  name === 'lab' ? 'the lab' : name === 'client' ? 'a client' : name

/** "1f5c gets `notify` from 8cf9, and sends nothing." */
function stepSummary({ node, received, sent }: ProgramStep): string {
  const [first, ...more] = sent
  const rest = more.length === 0 ? '' : ` and ${count(more.length)} more`
  const sends = first === undefined ? 'nothing' : `\`${first.type}\` to ${endpointName(first.dest)}${rest}`
  return `${node} gets \`${received.type}\` from ${endpointName(received.src)}, and sends ${sends}.`
}

function hasPointer(state: ProgramState | null, { kind, actual }: Pointer): boolean {
  if (state === null) return false
  if (kind === 'finger') return actual === null || state.fingers.includes(actual)
  return (kind === 'successor' ? (state.successors[0] ?? null) : state.predecessor) === actual
}

function wrongAndRight(from: Id, { kind, actual, expected }: Pointer): Link[] {
  // Neither of these has an arrow of its own.
  const instead = actual === null ? ` ${kind}, not null` : actual === from ? ` ${kind}, not itself` : ''
  const wrong = expected === from ? `wrong ${kind}: should be itself` : `wrong ${kind}`
  return [
    { from, to: actual, label: wrong, side: 'below', state: 'wrong' },
    { from, to: expected, label: `correct${instead}`, side: 'below', state: 'right' }
  ]
}

function changedPointers({ node: from, before, after }: ProgramStep): Link[] {
  if (after === null) return []
  const changed = (kind: string, was: Id | null, is: Id | null): Link[] =>
    was === is
      ? []
      : [
          { from, to: is, label: `new ${kind}`, side: 'below', state: 'steady' },
          { from, to: was, label: `old ${kind}`, side: 'below', state: 'old' }
        ]
  const successor = changed('successor', before.successors[0] ?? null, after.successors[0] ?? null)
  return successor.length > 0 ? successor : changed('predecessor', before.predecessor, after.predecessor)
}

/** The message that the node got and, if there is space, the first that it sent to a third node. */
function messageLinks({ node, received, sent }: ProgramStep, hasSpace: boolean): Link[] {
  const link = (from: string, { dest: to, type }: ProgramMessage): Link => {
    const label = type.length > MAX_TYPE_CHARS ? `${type.slice(0, MAX_TYPE_CHARS - 1)}…` : type
    return { from, to, label, side: 'between', state: type === 'error' ? 'failed' : 'message' }
  }
  const onward = hasSpace ? sent.find(({ dest }) => ![node, received.src, 'client'].includes(dest)) : undefined
  return [link(received.src, received), ...(onward === undefined ? [] : [link(node, onward)])]
}

/** A close-up of `subject`, the ends of the links, and as many of `others` as fit, in ring order. */
function sceneOf(
  heading: string,
  subject: Id,
  all: readonly Link[],
  others: readonly Id[],
  nodes: readonly NodeView[]
): Scene {
  const states = new Map(nodes.map(({ id, state }) => [id, state]))
  const isNode = (id: Id | null): id is Id => id !== null && (states.has(id) || id === subject)
  const wanted = [subject, ...all.flatMap(({ from, to }) => [from, to]), ...others].filter(isNode)
  const [, ...clockwise] = [...new Set(wanted)].slice(0, MAX_COLUMNS).sort(clockwiseFrom(subject))
  // Predecessors are to the left of their node, and so is a sender unless a pointer needs that side.
  const pointer = all.find(({ side }) => side === 'below')
  const leftmost = pointer === undefined ? all[0]?.from : undefined
  const ids = pointer?.label.includes('predecessor') ? [...clockwise, subject] : around(subject, clockwise, leftmost)
  const arrows = all.flatMap((link): Arrow[] => {
    const [from, to] = [ids.indexOf(link.from), ids.indexOf(link.to ?? '')]
    return from < 0 || to < 0 || from === to ? [] : [{ ...link, from, to }]
  })
  const columns = ids.map((node): Column => {
    const state = states.get(node)
    const isDown = state === 'crashed' || state === 'failed' || state === 'hung'
    // A message from the lab, a client or the node itself has no arrow.
    const message = node === subject && pointer === undefined ? all[0] : undefined
    const gets =
      message === undefined || (isNode(message.from) && message.from !== subject) ? '' : `gets ${message.label}`
    return {
      node,
      role: isDown ? state : gets,
      style: isDown ? 'down' : node === subject ? 'subject' : 'plain',
      chips: []
    }
  })
  return { marked: ids, closeUp: { heading, columns, arrows } }
}

/** The nodes in ring order, beginning with `first` if that is one of them. */
function around(subject: Id, clockwise: readonly Id[], first: Id | undefined): Id[] {
  const at = clockwise.indexOf(first ?? '')
  return at < 0 ? [subject, ...clockwise] : [...clockwise.slice(at), subject, ...clockwise.slice(0, at)]
}
