/** The steps of a Raft election and of a commit, from the service's events. Older recordings give fewer steps. */
import { majorityOf } from '../ring/consistency'
import { type Id, nodeLabel } from '../ring/ids'
import type { RaftView } from '../model/services/raft'
import { plural } from '../util/words'
import { columnOf } from './close-ups'
import { code } from './pseudocode'
import { type Draft, type Script, SIMULTANEOUS_MS } from './script'
import type { Call, EventOf, RaftSubject, Scene } from './types'
import type { Arrow, Chip } from '../narration/close-up-types'
import { nodesListed, unique, verb } from '../wording/lists'

type RaftEvent = EventOf<'service'>

const MAX_CHIPS = 4
const numberOf = (event: RaftEvent, name: string): number => Number(event.facts[name] ?? 0)
const nodesOf = (event: RaftEvent, name: string): readonly Id[] =>
  Array.isArray(event.facts[name]) ? event.facts[name] : []

/** The members of a group as the steps unfold: their roles, terms and logs. */
class Group {
  readonly script: Script
  readonly leader: Id
  readonly term: number
  readonly members: readonly Id[]
  readonly #views = new Map<Id, RaftView>()
  #commit = 0

  constructor(script: Script, { event }: RaftSubject) {
    this.script = script
    this.leader = event.node
    this.term = numberOf(event, 'term')
    for (const { id, services } of script.span.states[0].nodes)
      if (services?.raft !== undefined) this.#views.set(id, services.raft)
    this.members = (this.#viewAfter(event)?.members.map(({ id }) => id) ?? [event.node]).sort()
    this.#commit = this.#views.get(this.leader)?.commit ?? 0
  }

  /** The view of the event's node in the first state that includes the event. */
  #viewAfter({ node, seq }: RaftEvent): RaftView | undefined {
    const views = this.script.span.states
      .filter((state) => state.seq >= seq)
      .map(({ nodes }) => nodes.find(({ id }) => id === node)?.services?.raft)
    return views.at(-1) === undefined ? undefined : (views[1] ?? views[0])
  }

  events(what: string, fits: (event: RaftEvent) => boolean): RaftEvent[] {
    return this.script.all(
      'service',
      (event) => event.service === 'raft' && event.what === what && this.members.includes(event.node) && fits(event)
    )
  }

  /** The leader's calls of one method that began by the last of `events`, and ended after the first. */
  calls(method: string, events: readonly RaftEvent[]): Call[] {
    const caused = events.flatMap((event) => this.script.causeOf(event)).filter((call) => call.method === method)
    const isDuring = ({ from, to, startedMs, atMs }: Call): boolean =>
      from === this.leader && events.some((event) => event.node === to && startedMs <= event.atMs && event.atMs <= atMs)
    return unique([...caused, ...this.script.calls([method], isDuring)])
  }

  apply(events: readonly RaftEvent[]): void {
    this.script.apply(events)
    for (const event of events) {
      const view = this.#views.get(event.node) ?? this.#viewAfter(event)
      if (view !== undefined) this.#views.set(event.node, this.#changed(view, event))
      if (event.what === 'commit-index' || event.what === 'commit') this.#commit = numberOf(event, 'index')
    }
  }

  #changed(view: RaftView, event: RaftEvent): RaftView {
    const [term, first, index] = ['term', 'first', 'index'].map((name) => numberOf(event, name)) as [
      number,
      number,
      number
    ]
    if (event.what === 'role') return { ...view, term, role: event.facts['role'] as RaftView['role'] }
    if (event.what === 'vote') return { ...view, term, role: 'follower' }
    if (event.what !== 'appended' && event.what !== 'stored') return view
    const last = { index, term: numberOf(event, 'entryTerm'), text: String(event.facts['text']) }
    const between = (this.#viewAfter(event)?.entries ?? []).filter(
      (entry) => entry.index >= first && entry.index < index
    )
    const role = event.what === 'stored' && view.role !== 'learner' ? 'follower' : view.role
    return { ...view, term, role, entries: [...view.entries.filter((entry) => entry.index < first), ...between, last] }
  }

  /** The members with their logs, and a message between the leader and each of `peers`. */
  scene(
    message: Pick<Arrow, 'label' | 'state'> | null,
    peers: readonly Id[] = [],
    changes: readonly RaftEvent[] = []
  ): Scene {
    const at = this.members.indexOf(this.leader)
    const isReply = message?.state === 'reply'
    const arrows = unique(peers)
      .filter((id) => id !== this.leader && this.members.includes(id))
      .flatMap((id): Arrow[] => {
        const peer = this.members.indexOf(id)
        return message === null
          ? []
          : [{ ...message, side: 'above', from: isReply ? peer : at, to: isReply ? at : peer }]
      })
    const lastIndex = Math.max(0, ...this.members.map((id) => this.#views.get(id)?.entries.at(-1)?.index ?? 0))
    const indexes = Array.from(
      { length: Math.min(MAX_CHIPS, lastIndex) },
      (_, i) => Math.max(1, lastIndex - MAX_CHIPS + 1) + i
    )
    const columns = this.members.map((id) => {
      const view = this.#views.get(id)
      const change = changes.find(({ node }) => node === id)
      const chips = indexes.map((index): Chip => {
        const entry = view?.entries.find((one) => one.index === index)
        if (entry === undefined) return { text: '', state: 'absent' }
        const text = `${index}: term ${entry.term}`
        if (change !== undefined && index >= numberOf(change, 'first'))
          return change.what === 'overwritten' ? { text, state: 'dropped' } : { text, state: 'arriving', from: at }
        const isLeaders =
          this.#views.get(this.leader)?.entries.some((one) => one.index === index && one.term === entry.term) === true
        return { text, state: index <= this.#commit && isLeaders ? 'owned' : 'held' }
      })
      return { ...columnOf(this.script, id, this.leader, view?.role ?? ''), chips }
    })
    const term = this.#views.get(this.leader)?.term ?? this.term
    return { marked: this.members, closeUp: { heading: `Term ${term}`, columns, arrows } }
  }

  /** Adds a step for these events, unless there are none. */
  step(events: readonly RaftEvent[], draft: (first: RaftEvent) => Draft): void {
    const [first] = events
    if (first === undefined) return
    this.apply(events)
    this.script.add(draft(first))
  }
}

/** Adds the steps of an election or a commit. */
export function raftSteps(script: Script, subject: RaftSubject): void {
  const group = new Group(script, subject)
  if (subject.kind === 'election') electionSteps(group, subject.event)
  const isOwn = (event: RaftEvent): boolean => event.node === group.leader && numberOf(event, 'term') === group.term
  const index =
    subject.kind === 'commit'
      ? numberOf(subject.event, 'index')
      : group.events('appended', isOwn).map((event) => numberOf(event, 'index'))[0]
  if (index !== undefined) commitSteps(group, index, subject)
}

/** The RequestVote calls of the election that the leader `won`. */
function voteRequests(group: Group, votes: readonly RaftEvent[], won: RaftEvent): Call[] {
  const { leader } = group
  const [sent] = group.events('vote-requested', ({ node, seq }) => node === leader && seq <= won.seq).slice(-1)
  // Pre-votes use the same method. A request that is still unanswered is not in the recording.
  return unique([
    ...group.calls('raftVote', votes),
    ...group.script.calls(
      ['raftVote'],
      ({ from, startedMs }) => from === leader && startedMs >= (sent?.atMs ?? Infinity) && startedMs <= won.atMs
    )
  ])
}

function electionSteps(group: Group, won: RaftEvent): void {
  const { leader, term, members } = group
  const me = nodeLabel(leader)
  const isFor = (event: RaftEvent): boolean => event.facts['for'] === leader && numberOf(event, 'term') === term
  const isOwn = (event: RaftEvent): boolean => event.node === leader && event.seq <= won.seq
  group.step(group.events('timeout', isOwn).slice(-1), ({ facts }) => ({
    id: 'timeout',
    title: 'Election timeout',
    what:
      facts['isForced'] === true
        ? `${me} is told to time out.`
        : `${me} has not heard from ${facts['leader'] === '' ? 'a leader' : `its leader, ${nodeLabel(String(facts['leader']))},`} in time.`,
    why: 'Timeouts are random, so one member usually starts an election before the others.',
    scene: group.scene(null),
    code: code('election', leader, ['timeout'])
  }))
  const promises = group.events('pre-vote', (event) => isFor(event) && event.seq < won.seq)
  const backers = unique(promises.map(({ node }) => node))
  group.step(promises, () => ({
    id: 'pre-vote',
    title: 'Pre-vote',
    what: `${nodesListed(backers)} would vote for ${me} in term ${term}.`,
    why: 'A pre-vote changes no term, so a member that cannot win does not disrupt the group.',
    scene: group.scene({ label: 'pre-vote', state: 'reply' }, backers),
    code: code('election', leader, ['pre-vote']),
    calls: group.calls('raftVote', promises)
  }))
  const votes = group.events('vote', (event) => isFor(event) && event.node !== leader)
  const requests = voteRequests(group, votes, won)
  group.step(
    group.events(
      'role',
      (event) => isOwn(event) && event.facts['role'] === 'candidate' && numberOf(event, 'term') === term
    ),
    () => ({
      id: 'request-vote',
      title: 'RequestVote',
      what: `${me} becomes a candidate in term ${term}, and asks for votes.`,
      why: 'A member votes once per term, and only for a log that is at least as up to date as its own.',
      scene: group.scene(
        { label: 'RequestVote', state: 'message' },
        requests.map(({ to }) => to)
      ),
      code: code('election', leader, ['request']),
      calls: requests
    })
  )
  const voters = unique([
    leader,
    ...(nodesOf(won, 'voters').length > 0
      ? nodesOf(won, 'voters')
      : votes.filter(({ seq }) => seq < won.seq).map(({ node }) => node))
  ])
  group.step([...votes.filter(({ node }) => voters.includes(node)), won], () => ({
    id: 'majority',
    title: 'A majority',
    tally: plural(voters.length, 'vote'),
    what: `${me} is the leader of term ${term}, with ${voters.length} of ${plural(members.length, 'vote')}.`,
    why: 'Any two majorities share a member, so a term cannot have two leaders.',
    scene: group.scene({ label: 'vote', state: 'reply' }, voters),
    code: code('election', leader, ['leader']),
    calls: group.calls('raftVote', votes).filter(({ to }) => voters.includes(to))
  }))
}

function commitSteps(group: Group, index: number, subject: RaftSubject): void {
  const { leader, term, members } = group
  const me = nodeLabel(leader)
  const isInTerm = (event: RaftEvent): boolean => numberOf(event, 'term') === term
  const covers = (event: RaftEvent): boolean =>
    isInTerm(event) && numberOf(event, 'first') <= index && index <= numberOf(event, 'index')
  const appended = group.events('appended', covers).slice(0, 1)
  group.step(appended, ({ facts }) => ({
    id: 'append',
    title: 'The leader appends',
    what: `${me} appends entry ${index} to its log${subject.kind === 'election' ? '' : `: ${String(facts['text'])}`}.`,
    why:
      subject.kind === 'election'
        ? 'A new leader begins with an empty entry, because older entries commit only with one of its term.'
        : 'The entry is not committed yet. Another leader could still overwrite it.',
    scene: group.scene(null, [], appended),
    code: code('append', leader, ['append'])
  }))
  const conflicts = group.events('overwritten', (event) => isInTerm(event) && numberOf(event, 'first') <= index)
  const stored = group.events('stored', covers)
  const advanced = group.events('commit-index', covers).slice(0, 1)
  // A slow or isolated follower gets the entry only after the commit.
  const isLate = ({ atMs }: RaftEvent): boolean => atMs > (advanced[0]?.atMs ?? Infinity) + SIMULTANEOUS_MS
  const followed = [...conflicts, ...stored]
  followerSteps(
    group,
    index,
    followed.filter((event) => !isLate(event)),
    ''
  )
  group.step(advanced.length === 0 && subject.kind === 'commit' ? [subject.event] : advanced, (first) => {
    const holders = nodesOf(first, 'holders')
    const voters = nodesOf(first, 'voters').length || members.length
    return {
      id: 'commit',
      title: 'The commit index advances',
      what: `${me} commits entry ${index}${holders.length < 2 ? '' : `, knowing that ${holders.length} of ${voters} members have it`}.`,
      why: `A majority is ${majorityOf(voters)}. Every later leader will have this entry.`,
      scene: group.scene({ label: 'stored', state: 'reply' }, holders),
      code: code('append', leader, ['commit']),
      calls: group.calls('raftAppend', stored).filter(({ to }) => holders.includes(to))
    }
  })
  followerSteps(group, index, followed.filter(isLate), 'late-')
}

/** Followers discard the entries that conflict with entry `index`, and store it. */
function followerSteps(group: Group, index: number, events: readonly RaftEvent[], idPrefix: string): void {
  const me = nodeLabel(group.leader)
  const conflicts = events.filter(({ what }) => what === 'overwritten')
  group.step(conflicts, (first) => ({
    id: `${idPrefix}overwrite`,
    title: 'A conflict is overwritten',
    what: `${nodeLabel(first.node)} discards entry ${numberOf(first, 'first')} of term ${numberOf(first, 'entryTerm')}, which conflicts with the log of ${me}.`,
    why: 'That entry was never committed, so no client was told that it succeeded.',
    scene: group.scene(
      { label: 'AppendEntries', state: 'message' },
      conflicts.map(({ node }) => node),
      conflicts
    ),
    code: code('follow', first.node, ['conflict']),
    calls: group.calls('raftAppend', conflicts)
  }))
  const stored = events.filter(({ what }) => what === 'stored')
  const followers = unique(stored.map(({ node }) => node))
  group.step(stored, (first) => ({
    id: `${idPrefix}replicate`,
    title: 'AppendEntries',
    what: `${nodesListed(followers)} ${verb(followers.length, 'store')} entry ${index}.`,
    why: 'A follower accepts an entry only if its log matches the leader’s up to there.',
    scene: group.scene({ label: 'AppendEntries', state: 'message' }, followers, stored),
    code: code('follow', first.node, ['store']),
    calls: group.calls('raftAppend', stored)
  }))
}
