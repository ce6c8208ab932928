/** Folds the events of services, such as Raft, into summaries. Pure. */
import type { LabEvent, Recorded } from '../model/events'
import { SERVICE_WORDS } from '../model/services/registry'
import type { Id } from '../ring/ids'
import type { Departure } from './departure'

type ServiceEvent = Extract<LabEvent, { type: 'service' }>

/** Service events with the same description; `event` is the latest. */
export interface ServiceSummary {
  readonly kind: 'service'
  readonly seq: number
  readonly atMs: number
  readonly nodes: readonly Id[]
  readonly event: ServiceEvent
  /** If the event elects a Raft leader after the last one has crashed or hung, that node. */
  readonly replaces?: { readonly node: Id; readonly kind: 'crashed' | 'hung' }
}

/** What this fold reads of the summaries of other kinds. */
type Other =
  | { readonly kind: 'crashed' | 'hung' | 'resumed' | 'leaving'; readonly departures: readonly Departure[] }
  | { readonly kind: 'join' | 'split' | 'keys' | 'request' }
type Summary = ServiceSummary | Other

/** The same service event on several nodes within this time is one summary. */
const SIMULTANEOUS_MS = 500

const wordsOf = ({ service, what, facts }: ServiceEvent): string =>
  SERVICE_WORDS[service].describe(what, facts, (id) => id)

/** The summaries after an event of a service. */
export function withService<S extends Summary>(
  all: readonly S[],
  recorded: Recorded<ServiceEvent>
): readonly (S | ServiceSummary)[] {
  const { seq, atMs, ...event } = recorded
  const { node, what, facts } = event
  if (SERVICE_WORDS[event.service].isQuiet?.(what, facts) === true) return all
  const last: Summary | undefined = all.at(-1)
  // A vote that arrives after the majority would replace the election's result.
  if (what === 'vote' && isElectionOf(event, last) && last.event.facts.term === facts.term) return all
  const isSame =
    last?.kind === 'service' && atMs - last.atMs < SIMULTANEOUS_MS && wordsOf(last.event) === wordsOf(event)
  const nodes = isSame ? [...last.nodes.filter((one) => one !== node), node] : [node]
  const replaces = facts.role === 'leader' ? stoppedLeader(all, event) : undefined
  return [
    ...(isSame ? all.slice(0, -1) : all),
    { kind: 'service', seq, atMs, nodes, event, ...(replaces && { replaces }) }
  ]
}

/** Whether a summary names a new leader of the event's Raft group. */
function isElectionOf({ facts }: ServiceEvent, summary: Summary | undefined): summary is ServiceSummary {
  return (
    summary?.kind === 'service' && summary.event.facts.role === 'leader' && summary.event.facts.group === facts.group
  )
}

/** An election follows a leader's crash at once, so its caption has to tell of both. */
function stoppedLeader(all: readonly Summary[], event: ServiceEvent): ServiceSummary['replaces'] {
  const leader = all.filter((one) => isElectionOf(event, one)).at(-1)?.event.node
  for (const one of all) {
    if (one.kind !== 'crashed' && one.kind !== 'hung') continue
    const departure = one.departures.find(({ node, end }) => node === leader && end === null)
    if (departure !== undefined) return { node: departure.node, kind: one.kind }
  }
  return undefined
}
