/** The caption in slow motion. It describes a request's or Raft's message in flight, and otherwise the narration. */
import type { Narration } from '../../../shared/model/schemas/narration'
import { type Id, nodeLabel } from '../../../shared/ring/ids'
import { currentGroups } from '../../../shared/model/services/raft-members'
import { endsOf, purposeOf } from '../../../shared/model/slow-motion'
import { type NarrationCaption, narrationCaption } from '../../../shared/narration/caption'
import { awaitsTakeover } from '../../../shared/narration/request'
import { stalePointers } from '../../../shared/narration/frame'
import { isLive } from '../../../shared/narration/ring-state'
import { hasEntries, type ShownFlight } from '../../state/stage/flights'
import type { RouteStep } from '../../state/stage/route-steps'
import type { LabView } from '../../state/model/lab-view'
import { isDrop } from '../../../shared/model/user-actions'

export interface LiveWords {
  readonly caption: NarrationCaption
  /** A sentence about the user's request, which follows the caption's detail and outlasts it if space is short. */
  readonly note?: string
  /** Whether it describes a message that the narration does not know. The reply to that leaves a moment after it arrives. */
  readonly isOfMessage: boolean
}

/** Null if there is nothing to narrate. `flights` are in order of priority. */
export function narrate(
  lab: LabView,
  narration: Narration | null,
  flights: readonly ShownFlight[],
  showsRaft: boolean,
  routeStep: RouteStep | null
): LiveWords | null {
  // The clock stops so that a key moment of the narration can be read.
  const isHeld = lab.clock.slow?.speed === 0 && !lab.clock.paused
  const isFollowed =
    narration === null || (!isHeld && flights.some(({ message, isMain }) => isMain && message.progress !== undefined))
  if (routeStep !== null && isFollowed && !showsRaft)
    return { caption: requestCaption(routeStep, flights, lab), isOfMessage: narration !== null }
  const [step] = flights.flatMap((flight) =>
    narration !== null && (isHeld || narration.drawn.includes(flight.message.flight)) ? [] : (stepOf(flight, lab) ?? [])
  )
  if (step !== undefined)
    return { caption: [step, narration === null ? '' : outstanding(narration)], isOfMessage: true }
  if (narration !== null) {
    const isWaiting =
      routeStep !== null &&
      routeStep.route.op !== 'lookup' &&
      awaitsTakeover({ ...narration, start: narration.viewStart ?? narration.start }, routeStep.route)
    const note = isWaiting ? `The ${routeStep.route.op} waits for a new owner.` : ''
    return { caption: narrationCaption(narration), note, isOfMessage: false }
  }
  const state = (showsRaft ? electionState(lab) : null) ?? dropState(lab)
  return state === null ? null : { caption: [state, ''], isOfMessage: false }
}

/** The lab knows before the origin does that a call will get no answer. */
function requestCaption(
  { what, why, awaited, route }: RouteStep,
  flights: readonly ShownFlight[],
  lab: LabView
): NarrationCaption {
  const own = flights.filter(({ message }) => message.progress !== undefined)
  const dropped = own.length === 0 && lab.clock.slow !== undefined ? dropState(lab) : null
  if (dropped !== null) return [dropped, '']
  if (awaited === undefined) return [what, why]
  const isDown = ['crashed', 'left', 'hung'].includes(lab.byId.get(awaited)?.state ?? '')
  const isLost = own.some(
    (flight) => flight.isLost && flight.message.to === awaited && flight.message.progress?.trace === route.trace
  )
  return [what, isDown || isLost ? `But ${nodeLabel(awaited)} ${unreachable(lab, awaited)}.` : why]
}

function outstanding(narration: Narration): string {
  const [stale] = stalePointers(narration)
  return stale === undefined ? '' : `The ${stale.kind} of ${nodeLabel(stale.node)} is still ${nodeLabel(stale.target)}.`
}

/** The step of the protocol that a call or its reply belongs to. */
function stepOf({ message, isMain, isLost }: ShownFlight, lab: LabView): string | null {
  const [callerId, calleeId] = endsOf(message)
  const [caller, callee] = [nodeLabel(callerId), nodeLabel(calleeId)]
  const { method, isAnswer } = message
  // A node that has stopped does nothing, although replies to it may still be in flight.
  const node = lab.byId.get(callerId)
  if (!isMain || !(isLive(node) || node?.state === 'starting')) return null
  if (purposeOf(message) === 'raft') return raftStep(message, caller)
  if (isLost && !isAnswer) return `${caller} calls ${callee}, which ${unreachable(lab, calleeId)}.`
  if (lab.settings.program === true)
    return isAnswer ? `${callee} replies to ${caller}.` : `${caller} sends ${method} to ${callee}.`
  return null
}

/** Outside a narration, a dropped message leaves nothing to watch until its call times out. */
function dropState({ events, traffic, clock }: LabView): string | null {
  const last = events.findLast(({ type }) => type === 'user' || type === 'lookup')
  if (last === undefined || !isDrop(last)) return null
  const hasTimedOut = traffic.some((event) => event.seq > last.seq && event.type === 'rpc' && event.error === 'timeout')
  if (hasTimedOut || last.atMs < (clock.slow?.sinceMs ?? Infinity)) return null
  return 'The message is lost. The caller cannot know that, and waits until its call times out.'
}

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
