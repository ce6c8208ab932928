/** Finds the subjects of walkthroughs in a list of events. */
import { episodesAfter, isReset, kindOf, TOGETHER_MS } from '../model/episodes'
import type { Recorded } from '../model/events'
import type { Id } from '../ring/ids'
import type { EventOf, NodeSubject, RaftSubject, Subject } from './types'

export { isReset, kindOf }

/** How long after its start a subject can still explain an event. */
export const MAX_SPAN_MS = 60_000

export const isNodeSubject = (subject: Subject): subject is NodeSubject => 'node' in subject

/** Every subject in `events`, ordered by the event that revealed it. Membership changes are not grouped. */
export function subjectsIn(events: readonly Recorded[]): Subject[] {
  const subjects: Subject[] = []
  const starts = new Map<Id, Recorded>()
  let sides: Id[][] | undefined
  events.forEach((event, index) => {
    const { seq, atMs } = event
    if (isReset(event)) sides = undefined
    else if (event.type === 'node-state') {
      if (event.after === 'starting') starts.set(event.node, event)
      const kind = kindOf(event)
      const start = (kind === 'join' ? starts.get(event.node) : undefined) ?? event
      if (kind !== null) subjects.push({ kind, node: event.node, seq: start.seq, atMs: start.atMs })
    } else if (event.type === 'lookup')
      subjects.push({ kind: 'request', lookup: event.lookup, seq, atMs: event.lookup.atMs })
    else if (event.type === 'health-changed') {
      if (sides === undefined && event.sides !== undefined)
        subjects.push({ kind: 'partition', sides: event.sides, seq, atMs })
      if (sides !== undefined && event.sides === undefined && !event.isStillCut)
        subjects.push({ kind: 'heal', sides, seq, atMs })
      sides = event.sides
    } else if (event.type === 'service' && event.service === 'raft') subjects.push(...raftSubject(events, index, event))
  })
  return subjects
}

/** An election begins with the winner's last timeout, and a commit with the leader's append. */
function raftSubject(events: readonly Recorded[], index: number, event: EventOf<'service'>): RaftSubject[] {
  const isElection = event.what === 'role' && event.facts['role'] === 'leader'
  if (!isElection && event.what !== 'commit') return []
  let start: Recorded = event
  for (let at = index - 1; at >= 0; at--) {
    const earlier = events[at] as Recorded
    if (event.atMs - earlier.atMs > MAX_SPAN_MS) break
    if (earlier.type !== 'service' || earlier.service !== 'raft' || earlier.node !== event.node) continue
    const { what, facts } = earlier
    if (isElection && what === 'role' && facts['role'] === 'leader') break
    const isStart = isElection ? what === 'timeout' : what === 'appended' && facts['index'] === event.facts['index']
    if (isStart || (isElection && start === event && what === 'role')) start = earlier
    if (isStart) break
  }
  return [{ kind: isElection ? 'election' : 'commit', event, seq: start.seq, atMs: start.atMs }]
}

/** One subject for membership changes that happened together; undefined if there are none. */
export function together(subjects: readonly NodeSubject[]): Subject | undefined {
  const parts = [...subjects].sort((a, b) => a.seq - b.seq)
  const [first] = parts
  return first === undefined || parts.length === 1 ? first : { kind: 'many', parts, seq: first.seq, atMs: first.atMs }
}

/** The subject that explains the event `seq`; null if there is none. */
export function subjectAt(events: readonly Recorded[], seq: number): Subject | null {
  const event = events.find((one) => one.seq === seq)
  if (event === undefined) return null
  // A node that starts a ring takes no steps, and no earlier change explains it.
  if (event.type === 'node-state' && event.before === 'starting' && event.after === 'running') return null
  const subjects = subjectsIn(events).filter(({ atMs }) => Math.abs(event.atMs - atMs) <= MAX_SPAN_MS)
  if (event.type === 'lookup') return subjects.find((one) => one.seq === seq) ?? null
  if (event.type === 'service') {
    const raft = subjects.filter((one): one is RaftSubject => 'event' in one && event.service === 'raft')
    return (
      raft.find((one) => one.event.seq >= seq && one.seq <= seq) ?? raft.filter((one) => one.seq <= seq).at(-1) ?? null
    )
  }
  const changes = subjects.filter((one) => one.kind !== 'request' && !('event' in one))
  const isAction = event.type === 'user' || event.type === 'fault'
  const found = isAction
    ? changes.find((one) => one.seq > seq && one.atMs - event.atMs < TOGETHER_MS)
    : changes.filter((one) => one.seq <= seq).at(-1)
  if (found === undefined || events.some((one) => one.seq > found.seq && one.seq <= seq && isReset(one))) return null
  return isNodeSubject(found) ? (together(withEpisodes(events, [found])) ?? found) : found
}

/** All subjects in the episodes of `some`. A summary counts what happened, so it omits failed changes. */
export function withEpisodes(events: readonly Recorded[], some: readonly NodeSubject[]): NodeSubject[] {
  if (some.length === 0) return []
  const subjects = subjectsIn(events).filter(isNodeSubject).reverse()
  // An initial member has no subject. An earlier join of the same id must not stand in for it.
  const kinds = new Map(events.flatMap((event) => (event.type === 'node-state' ? [[event.seq, kindOf(event)]] : [])))
  const parts = episodesAfter([], events).flatMap(({ kind, members }) => {
    const found = members.flatMap(({ node, seq, state }) => {
      const subject = subjects.find((one) => one.kind === kind && one.node === node && one.seq <= seq)
      return subject === undefined || kinds.get(seq) !== kind ? [] : [{ subject, state }]
    })
    if (!found.some(({ subject }) => some.some(({ seq }) => seq === subject.seq))) return []
    return found.filter(({ state }) => state !== 'failed').map(({ subject }) => subject)
  })
  return parts.length === 0 ? [...some] : parts
}
