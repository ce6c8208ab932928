/**
 * Turns events into Raft's labelled messages in flight. Real messages take a millisecond, so they are replayed at
 * reading speed, and each leaves after the message that caused it has arrived. Pure.
 */
import type { Recorded } from '../../../shared/events'
import type { Id } from '../../../shared/ids'

/** The time that a message takes on screen. */
export const FLIGHT_MS = 800
/** A message that would start later than this is omitted, so that the picture keeps up with the group. */
const MAX_LAG_MS = 5 * FLIGHT_MS

interface Message {
  readonly from: Id
  readonly to: Id
  readonly label: string
  /** A `call` is known only by its method. It is shown only while nothing else is. */
  readonly kind: 'request' | 'granted' | 'refused' | 'call' | 'lost'
}

export interface Flight extends Message {
  readonly key: string
  readonly startMs: number
}

const CALLS: Readonly<Record<string, string>> = {
  raftAppend: 'AppendEntries',
  raftSnapshot: 'InstallSnapshot',
  raftChunk: 'InstallSnapshot',
  raftAsk: 'client request'
}

function messagesOf(event: Recorded): Message[] {
  if (event.type === 'rpc') {
    const label = CALLS[event.method]
    return label === undefined ? [] : [{ from: event.from, to: event.to, label, kind: event.ok ? 'call' : 'lost' }]
  }
  if (event.type !== 'service' || event.service !== 'raft') return []
  const { node: from, what, facts } = event
  const requests = (label: string): Message[] =>
    (Array.isArray(facts.to) ? facts.to : []).map((to: Id) => ({ from, to, label, kind: 'request' }))
  const reply = (label: string, kind: Message['kind']): Message[] => [{ from, to: String(facts.for), label, kind }]
  switch (what) {
    case 'pre-vote-requested':
      return requests(`PreVote ${facts.term}`)
    case 'vote-requested':
      return requests(`RequestVote ${facts.term}`)
    case 'pre-vote':
      return reply('pre-vote', 'granted')
    case 'vote':
      return reply('vote', 'granted')
    case 'pre-vote-refused':
    case 'vote-refused':
      return reply('refused', 'refused')
    case 'stored': {
      const leader = String(facts.leader)
      const entries = facts.first === facts.index ? facts.index : `${facts.first}–${facts.index}`
      return [
        { from: leader, to: from, label: `AppendEntries ${entries}`, kind: 'request' },
        { from, to: leader, label: `stored ${entries}`, kind: 'granted' }
      ]
    }
    default:
      return []
  }
}

const isCall = ({ kind }: Message): boolean => kind === 'call' || kind === 'lost'

/** The flights at `nowMs`, with those of new events between `members`. The same array if nothing has changed. */
export function flightsAfter(
  before: readonly Flight[],
  events: readonly Recorded[],
  members: readonly Id[],
  nowMs: number
): readonly Flight[] {
  let flights = before.filter(({ startMs }) => startMs + FLIGHT_MS > nowMs)
  for (const event of events) {
    for (const [i, message] of messagesOf(event).entries()) {
      const { from, to } = message
      if (!members.includes(from) || !members.includes(to)) continue
      const isOnLink = (one: Flight): boolean => [from, to].every((id) => id === one.from || id === one.to)
      if (isCall(message) && flights.some((one) => !isCall(one) || isOnLink(one))) continue
      if (!isCall(message)) flights = flights.filter((one) => !isCall(one))
      // A request also waits for the replies that made its sender a candidate or the leader.
      const causes = flights.filter((one) => isOnLink(one) || (one.to === from && one.label.endsWith('vote')))
      const startMs = Math.max(nowMs, ...causes.map((one) => one.startMs + FLIGHT_MS))
      if (startMs - nowMs <= MAX_LAG_MS) flights.push({ ...message, key: `${event.seq} ${i}`, startMs })
    }
  }
  return flights.length === before.length && flights.every((one, i) => one === before[i]) ? before : flights
}
