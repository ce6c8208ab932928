/**
 * Groups membership changes into episodes, such as "50 nodes joined". Captions, walkthroughs and the timeline all group
 * by this pure fold, so they count the same nodes.
 */
import type { LabEvent, Recorded } from './events'
import type { Id } from '../ring/ids'
import { plural } from '../util/words'
import { isActionOn } from './user-actions'

type StateChange = Recorded<Extract<LabEvent, { type: 'node-state' }>>
export type EpisodeKind = 'join' | 'crash' | 'leave' | 'hang' | 'resume'

export interface EpisodeMember {
  readonly node: Id
  /** The event that made it a member. */
  readonly seq: number
  readonly state: 'underway' | 'done' | 'failed'
}

export interface Episode {
  readonly kind: EpisodeKind
  /** The first event, which identifies the episode. */
  readonly seq: number
  readonly atMs: number
  /** The time of the last change, which may be a completion. */
  readonly lastMs: number
  readonly members: readonly EpisodeMember[]
  /** It includes nodes that started the ring instead of joining it. */
  readonly hasInitialMembers: boolean
  /** Nothing extends the episode: the ring has been replaced, or the user has added to the ring that it founded. */
  readonly isClosed: boolean
}

/** Changes of one kind that follow each other within this time are one episode. */
export const TOGETHER_MS = 2000
const MAX_EPISODES = 2000

const PAST: Readonly<Record<EpisodeKind, string>> = {
  join: 'joined',
  crash: 'crashed',
  leave: 'left',
  hang: 'hung',
  resume: 'resumed'
}

/** "5 nodes joined" for a count, or "8f22 and a6b4 crashed" for names. */
export const episodeTitle = (kind: EpisodeKind, who: number | string): string =>
  `${typeof who === 'number' ? plural(who, 'node') : who} ${PAST[kind]}`

/** Whether the event replaces the ring. */
export const isReset = (event: Recorded): boolean => isActionOn(event, 'whole-ring')

/** Whether the user adds or restarts nodes with this event. */
export const isAdding = (event: Recorded): boolean => isActionOn(event, 'new-nodes')

/** The membership change that a change of state begins, if any. */
export function kindOf({ before, after }: StateChange): EpisodeKind | null {
  if (after === 'crashed') return 'crash'
  if (after === 'hung') return 'hang'
  if (before === 'hung') return after === 'running' || after === 'joining' ? 'resume' : null
  if (after === 'joining') return 'join'
  return after === 'leaving' ? 'leave' : null
}

/** Folds further events into the episodes, oldest first. Other events return the same array. */
export function episodesAfter(before: readonly Episode[], events: readonly Recorded[]): readonly Episode[] {
  return events.reduce((all, event) => {
    if (isReset(event)) return closed(all, () => true)
    // A node that the user adds is not part of the ring's start, however soon it follows.
    if (isAdding(event)) return closed(all, (one) => one.hasInitialMembers && !isUnderway(one))
    return event.type === 'node-state' ? withChange(all, event) : all
  }, before)
}

/** The newest episode of this kind that includes the node. */
export const episodeOf = (all: readonly Episode[], kind: EpisodeKind, node: Id): Episode | undefined =>
  newest(all, (one) => one.kind === kind && includes(one, node))

export const isUnderway = ({ members }: Episode): boolean => members.some(({ state }) => state === 'underway')

const includes = ({ members }: Episode, node: Id): boolean => members.some((member) => member.node === node)

const newest = (all: readonly Episode[], fits: (one: Episode) => boolean): Episode | undefined =>
  all.filter(fits).at(-1)

function closed(all: readonly Episode[], fits: (one: Episode) => boolean): readonly Episode[] {
  const closes = (one: Episode): boolean => !one.isClosed && fits(one)
  return all.some(closes) ? all.map((one) => (closes(one) ? { ...one, isClosed: true } : one)) : all
}

function withChange(before: readonly Episode[], event: StateChange): readonly Episode[] {
  const all = withOutcome(withOutcome(before, 'join', event), 'leave', event)
  const kind = event.before === 'hung' && event.after === 'leaving' ? 'resume' : kindOf(event)
  if (kind !== null) return withMember(all, kind, event, kind === 'join' || kind === 'leave' ? 'underway' : 'done')
  // An initial member, or a node that cannot start, is never in the state `joining`.
  const isStart = event.before === 'starting' || event.before === null
  if (!isStart || (event.after !== 'running' && event.after !== 'failed')) return all
  return withMember(all, 'join', event, event.after === 'running' ? 'done' : 'failed')
}

/** Ends the node's join or leave. One that a hang interrupted can still complete. */
function withOutcome(all: readonly Episode[], kind: 'join' | 'leave', event: StateChange): readonly Episode[] {
  const [during, goal] = kind === 'join' ? ['joining', 'running'] : ['leaving', 'left']
  const episode = event.before === during ? episodeOf(all, kind, event.node) : undefined
  if (episode === undefined || episode.isClosed) return all
  const state = event.after === goal ? 'done' : 'failed'
  const members = episode.members.map((one): EpisodeMember => (one.node === event.node ? { ...one, state } : one))
  return all.map((one) => (one === episode ? { ...episode, members, lastMs: event.atMs } : one))
}

function withMember(
  all: readonly Episode[],
  kind: EpisodeKind,
  { node, seq, atMs }: StateChange,
  state: EpisodeMember['state']
): readonly Episode[] {
  const member = { node, seq, state }
  const hasInitialMembers = kind === 'join' && state === 'done'
  const last = newest(all, (one) => one.kind === kind && !one.isClosed)
  const isOpen = last !== undefined && (isUnderway(last) || (last === all.at(-1) && atMs - last.lastMs < TOGETHER_MS))
  if (!isOpen || includes(last, node))
    return [...all, { kind, seq, atMs, lastMs: atMs, members: [member], hasInitialMembers, isClosed: false }].slice(
      -MAX_EPISODES
    )
  const extended = {
    ...last,
    members: [...last.members, member],
    lastMs: atMs,
    hasInitialMembers: last.hasInitialMembers || hasInitialMembers
  }
  return all.map((one) => (one === last ? extended : one))
}
