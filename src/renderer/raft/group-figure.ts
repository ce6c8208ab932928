/** A group of nodes that keeps one log, as its panel and the ring show it. Pure. */
import { majorityOf } from '../../shared/consistency'
import { type Id, shortId } from '../../shared/ids'
import { LIVE_STATES, type NodeState, type NodeView } from '../../shared/model'
import type { RaftEntryView, RaftView } from '../../shared/services/raft'
import { plural } from '../../shared/util/words'
import { firstMember } from '../../shared/services/raft-members'

/** Entries that the panel has room for. */
const SHOWN = 8

export interface GroupMember {
  readonly id: Id
  readonly isLearner: boolean
  readonly state: NodeState
  readonly sinceMs: number
  /** What it shows; null while it is down. */
  readonly raft: RaftView | null
  /** The same, or what it last showed before it went down: its log is as it was when it comes back. */
  readonly log: RaftView | null
}

export interface GroupFigure {
  /** The leader first. */
  readonly members: readonly GroupMember[]
  /** Who must agree. */
  readonly majority: number
  readonly term: number
  /** Who leads the term, or stands for election in it, and who voted for it. */
  readonly first: GroupMember | null
  readonly votes: readonly Id[]
  /** The last entry that any member knows to be committed. */
  readonly commit: number
  /** The entries that are shown. */
  readonly indexes: readonly number[]
}

/** The group of the ring: one that has a leader, and of the highest term, should there be several. Null for none. */
export function groupFigure(nodes: readonly NodeView[]): GroupFigure | null {
  const up = nodes.filter(({ state }) => LIVE_STATES.includes(state))
  const newest = (firstMember(up) ?? firstMember(nodes))?.raft
  if (newest === undefined) return null
  const members = newest.members.map(({ id, isLearner }): GroupMember => {
    const node = nodes.find((one) => one.id === id)
    const { state = 'left', sinceMs = 0, services } = node ?? {}
    const log = services?.raft?.group === newest.group ? services.raft : null
    return { id, isLearner, state, sinceMs, raft: LIVE_STATES.includes(state) ? log : null, log }
  })
  const isFirst = ({ raft }: GroupMember): boolean => raft === newest && newest.role !== 'follower'
  const first = members.find(isFirst) ?? null
  const ours = members.flatMap(({ log }) => log ?? [])
  const last = Math.max(...ours.map((one) => one.last))
  const from = Math.max(1, last - SHOWN + 1)
  return {
    members: [...members].sort((a, b) => Number(isFirst(b)) - Number(isFirst(a))),
    majority: majorityOf(members.filter((one) => !one.isLearner).length),
    term: newest.term,
    first,
    votes: first === null ? [] : newest.votes,
    commit: Math.max(...ours.map((one) => one.commit)),
    indexes: Array.from({ length: last - from + 1 }, (_, i) => from + i)
  }
}

export function entryAt({ log }: Pick<GroupMember, 'log'>, index: number): RaftEntryView | undefined {
  return log?.entries.find((one) => one.index === index)
}

/** How the group is doing, in a sentence. */
export function groupSummary({ first, members, majority, term }: GroupFigure): string {
  const up = members.filter(({ state }) => LIVE_STATES.includes(state)).length
  const down = members.length - up
  const who = first?.raft?.role === 'leader' ? `${shortId(first.id)} leads term ${term}` : `Nobody leads term ${term}`
  if (up < majority) return `${who}; ${up} of ${members.length} are up, and ${majority} decide`
  return down === 0 ? who : `${who}; ${plural(down, 'member')} down`
}

/** How an election stands: "3 of 5 votes: elected". */
export function votesSummary({ first, votes, members, majority }: GroupFigure): string {
  if (first === null) return 'waiting for a leader'
  const voters = members.filter((one) => !one.isLearner).length
  // A founder elects itself before the others are members.
  if (first.raft?.role === 'leader' && votes.length < majority) return 'elected before the others joined'
  return `${votes.length} of ${voters} votes${first.raft?.role === 'leader' ? ': elected' : ' so far'}`
}

/** What a member does, in a few words. */
export function memberWords({ id, state, isLearner, raft }: GroupMember, { first, votes }: GroupFigure): string {
  if (raft === null) return state === 'running' ? 'keeps another log' : state
  if (raft.role === 'leader') return 'leader'
  if (raft.role === 'candidate') return 'stands for election'
  if (isLearner) return 'learns, no vote yet'
  if (first !== null && votes.includes(id)) return `voted for ${shortId(first.id)}`
  return 'follows'
}

/** How far it is behind what the group has committed. */
export function behindWords({ raft }: GroupMember, { commit }: GroupFigure): string {
  if (raft === null) return ''
  // Entries beyond that may be others than those of the group.
  const behind = commit - raft.commit
  return behind === 0 ? 'up to date' : `${behind === 1 ? '1 entry' : `${behind} entries`} behind`
}

/** What is to be known of an entry: what it does, who has it, and why it is committed or not. */
export function entryWords(figure: GroupFigure, index: number): string {
  const { members, commit, majority, first, term } = figure
  const holders = members.filter((one) => entryAt(one, index) !== undefined)
  const isDone = (one: GroupMember): boolean => index <= (one.log?.commit ?? 0)
  const best = holders.find(isDone) ?? holders.find((one) => one === first) ?? holders[0]
  const own = best === undefined ? undefined : entryAt(best, index)
  if (own === undefined) return 'No member shows it any more.'
  const same = holders.filter((one) => entryAt(one, index)?.term === own.term)
  const others = holders.filter((one) => !same.includes(one))
  const what = `${own.text}. ${same.length} of ${members.length} have it`
  const replaced =
    others.length === 0
      ? ''
      : ` ${others.map(({ id }) => shortId(id)).join(', ')} ${others.length === 1 ? 'has' : 'have'} another one there, which is replaced.`
  if (index <= commit) return `${what}: it is committed, and stays.${replaced}`
  if (own.term === term) return `${what}; it is committed when ${majority} do.${replaced}`
  return `${what}. It is of term ${own.term}: only an entry of term ${term} behind it can commit it.${replaced}`
}
