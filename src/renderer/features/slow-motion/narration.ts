/** Words for what a ring in slow motion is doing now. Each describes only a message in flight or the present state. */
import { type Id, nodeLabel } from '../../../shared/ids'
import type { NodeView } from '../../../shared/model'
import { currentGroups } from '../../../shared/services/raft-members'
import { FLIGHT_MS, purposeOf } from '../../../shared/slow-motion'
import { plural } from '../../../shared/util/words'
import { endsOf, hasEntries, rankOf, type ShownFlight } from '../../state/stage/flights'
import type { LabView } from '../../state/model/lab-view'
import { isLive, isSettled, type LiveFocus } from '../../state/stage/live-focus'

export interface Headline {
  readonly text: string
  /** Lower numbers are more important, and replace another headline sooner. */
  readonly rank: number
  /** The text without the callee, for a headline about a call. */
  readonly action?: string
}

export interface Narration {
  readonly headline: Headline
  /** What is still wrong or to come; may be empty. */
  readonly detail: string
  /** Changes when a node of the close-up changes its state, which outdates an earlier headline at once. */
  readonly scene: string
}

const STATE_RANK = 100
const LONG_WAIT_MS = 1500
/** A headline stays this long, plus `WORD_MS` a word. A more important one may replace it after `MIN_MS`. */
const MIN_MS = 1200
const WORD_MS = 150

/** Null if there is nothing to narrate. `flights` are in order of priority. */
export function narrate(
  lab: LabView,
  focus: LiveFocus | null,
  flights: readonly ShownFlight[],
  showsRaft: boolean
): Narration | null {
  // Once the close-up has settled, its result matters more than the copies that are still being made.
  const isOver = focus !== null && focus.subjects.length > 0 && isSettled(focus) && lab.settings.program !== true
  const [step] = flights.flatMap((flight) => {
    const text = isOver && flight.message.trace?.kind !== 'request' ? null : stepOf(flight, lab, focus)
    const [, callee] = endsOf(flight.message)
    return text === null ? [] : [{ text, rank: rankOf(flight.message), action: text.replace(nodeLabel(callee), '') }]
  })
  const state = showsRaft ? electionState(lab) : focus === null ? null : focusState(focus, lab)
  const headline = step ?? (state === null ? null : { text: state, rank: STATE_RANK })
  if (headline === null) return null
  const isWaiting = step === undefined && isLongWait(lab)
  const details = [
    focus === null ? '' : outstanding(focus),
    isWaiting ? 'The clock runs faster until a timer fires.' : ''
  ]
  const down = (focus?.nodes ?? lab.nodes).filter((node) => !isLive(node) && node.state !== 'starting')
  return { headline, detail: details.join(' ').trim(), scene: down.map(({ id }) => id).join() }
}

/** How long the `shown` headline must have been up before `next` replaces it. */
export function readingMs({ headline, scene }: Narration, next: Narration | null): number {
  if (next !== null && next.scene !== scene) return 0
  // A reader would take the old callee for that of the call now in flight.
  if (headline.action !== undefined && headline.action === next?.headline.action) return 0
  const outranks = next !== null && next.headline.rank < headline.rank
  return MIN_MS + (outranks ? 0 : WORD_MS * headline.text.split(' ').length)
}

/** Whether the clock has been running fast for a while. Words for every short wait would flicker. */
const isLongWait = ({ clock: { slow }, atMs }: LabView): boolean =>
  slow !== undefined && slow.speed > (1.01 * FLIGHT_MS) / slow.messageMs && atMs - slow.atMs > LONG_WAIT_MS

/** The step of the protocol that a call or its reply belongs to. */
function stepOf({ message, isMain, isLost }: ShownFlight, lab: LabView, focus: LiveFocus | null): string | null {
  const [callerId, calleeId] = endsOf(message)
  const [caller, callee] = [nodeLabel(callerId), nodeLabel(calleeId)]
  const { method, isAnswer, keys, trace } = message
  if (purposeOf(message) === 'agreement') {
    const isNear = focus?.nodes.some(({ id }) => id === callerId) === true
    return isNear && (method === 'prepare' || method === 'accept')
      ? `${caller} asks the replicas to agree on a new replica set.`
      : null
  }
  if (!isMain || !isActive(lab.byId.get(callerId))) return null
  if (purposeOf(message) === 'raft') return raftStep(message, caller)
  if (isLost && !isAnswer) return `${caller} calls ${callee}, which ${unreachable(lab, calleeId)}.`
  if (lab.settings.program === true) return `${caller} sends ${method} to ${callee}.`
  const isJoining = trace?.kind === 'join'
  // Once the pointers are right, further rounds would distract from the keys.
  const isRepaired = focus?.pointers.every(({ state }) => state !== 'stale') === true
  if (isRepaired && !isJoining && (method === 'neighbours' || method === 'changed')) return null
  switch (method) {
    case 'route':
      return isJoining ? `${caller} looks up its own id, to find its successor.` : `${caller} looks up the key’s owner.`
    case 'neighbours':
      return `${caller} ${isJoining ? 'asks' : 'stabilizes: it asks'} ${callee} for its neighbours.`
    case 'notify':
      return `${caller} notifies ${callee}: “I may be your predecessor.”`
    case 'changed':
      return isAnswer ? null : `${caller} tells ${callee} that its pointers have changed.`
    case 'leaving':
      return `${caller} tells its neighbours that it is leaving.`
    case 'push':
      return keys === 0 ? null : `${caller} sends ${plural(keys, 'key')} to ${callee}.`
    case 'write':
    case 'read':
      return `${caller} sends the ${method} to ${callee}.`
    case 'replicate':
      return `${caller} copies the write to its replicas.`
    default:
      return null
  }
}

/** A node that has stopped does nothing, although replies to it may still be in flight. */
const isActive = (node: NodeView | undefined): boolean =>
  node !== undefined && (isLive(node) || node.state === 'starting')

function unreachable({ byId }: LabView, id: Id): string {
  const state = byId.get(id)?.state
  return state === 'crashed' || state === 'left'
    ? `has ${state}`
    : state === 'hung'
      ? 'hangs'
      : 'will not get the message'
}

function raftStep(message: ShownFlight['message'], caller: string): string | null {
  const { method, isAnswer, fields, from } = message
  if (method === 'raftAppend') return hasEntries(message) ? `${caller} sends new log entries to its followers.` : null
  if (method !== 'raftVote') return null
  if (isAnswer) return `${nodeLabel(from)} ${fields['isGranted'] === true ? 'supports' : 'rejects'} ${caller}.`
  return fields['isTrial'] === true
    ? `${caller} has timed out, and asks whether it could win an election.`
    : `${caller} asks for votes in term ${String(fields['term'])}.`
}

/** Null while the group has a leader. */
function electionState({ nodes }: LabView): string | null {
  const [group] = currentGroups(nodes)
  if (group === undefined || group.leader !== null) return null
  const hasMajority = 2 * group.voters.filter((id) => group.up.includes(id)).length > group.voters.length
  return hasMajority ? 'The group has no leader. A member whose timer runs out asks for votes.' : null
}

function focusState({ subjects }: LiveFocus, { health, settings }: LabView): string {
  if (subjects.length === 0)
    return health.sides === undefined ? 'The partition has healed.' : 'The network is partitioned.'
  const clauses = subjects.slice(-2).map(({ id, state, keys }) => {
    const owned = settings.program === true ? '' : ` and owns ${plural(keys, 'key')}`
    const states: Partial<Record<NodeView['state'], string>> = {
      starting: 'is joining',
      joining: 'is joining',
      running: `is on the ring${subjects.length === 1 ? owned : ''}`,
      leaving: 'is leaving',
      hung: 'hangs'
    }
    return `${nodeLabel(id)} ${states[state] ?? `has ${state}`}`
  })
  return `${clauses.join(', and ')}.`
}

/** The first thing that keeps the close-up from being settled. */
function outstanding({ pointers, nodes, subjects }: LiveFocus): string {
  const stale = pointers.find(({ state }) => state === 'stale')
  if (stale !== undefined)
    return `The ${stale.kind} of ${nodeLabel(stale.node)} is ${stale.hasChanged ? 'wrongly' : 'still'} ${nodeLabel(stale.target)}.`
  const waiting = nodes.find(
    (node) => isLive(node) && node.required === undefined && node.servedFrom !== node.predecessor
  )
  if (waiting === undefined || subjects.length === 0 || subjects.some(({ state }) => state === 'starting')) return ''
  return 'The keys change owner once the replicas agree.'
}
