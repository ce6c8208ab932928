/** A group of nodes that keeps one log by Raft: what may be ordered of a member, what it answers, and how it looks (docs/raft.md). */
import { z } from 'zod'
import { nodeName } from '../formats/condition'
import { majorityOf } from '../consistency'
import { MAX_GROUP, MAX_SETTING_BYTES } from '../limits'
import type { ServiceWords } from './words'

/** The longest time that a service stays without being named anew, ms: a day. */
export const MAX_TTL_MS = 24 * 3_600_000

const NAME = /^(config|service)\/[\w.:/-]{0,119}$/
const name = z.string().regex(NAME, 'a name begins with config/ or service/, such as config/colour')
const settingName = name.refine((text) => !text.endsWith('/'), 'a name does not end in a slash')
const nodes = z
  .array(nodeName)
  .min(1)
  .max(MAX_GROUP - 1)

export const raftOrder = z.discriminatedUnion('do', [
  /** With the node that is asked, which begins the group. */
  z.strictObject({ do: z.literal('form'), nodes }),
  z.strictObject({ do: z.literal('add'), nodes }),
  z.strictObject({ do: z.literal('remove'), nodes }),
  z.strictObject({
    do: z.literal('set'),
    name: settingName,
    value: z.string().refine((text) => new TextEncoder().encode(text).length <= MAX_SETTING_BYTES, 'too long'),
    /** Gone after this time unless it is set anew; for services alone. */
    ttlMs: z.int().min(1000).max(MAX_TTL_MS).optional()
  }),
  z.strictObject({ do: z.literal('delete'), name: settingName }),
  /** A name that ends in a slash is answered with all below it. */
  z.strictObject({ do: z.literal('get'), name }),
  /** The node forgets entries that are committed, but for what they came to. */
  z.strictObject({ do: z.literal('compact') }),
  /** The node stands for election, whoever leads. */
  z.strictObject({ do: z.literal('time-out') })
])
export type RaftOrder = z.output<typeof raftOrder>

/** What a member answers to an order. */
export type RaftAnswer = {
  /** The entry that did it, or with which the answer was read. */
  readonly index: number
  readonly found: readonly { readonly name: string; readonly value: string }[]
  /** What is to be known of it, in a sentence; empty for nothing. */
  readonly note: string
}

const id = z.string()
const whole = z.int()

const raftEntryView = z.strictObject({
  index: whole,
  term: whole,
  /** What it does, in a few words. */
  text: z.string()
})
export type RaftEntryView = z.output<typeof raftEntryView>

/** A member as observers see it. */
export const raftView = z.strictObject({
  /** Names the group: another one of the same nodes has another name. */
  group: z.string(),
  role: z.enum(['leader', 'candidate', 'follower', 'learner']),
  term: whole,
  leader: id.nullable(),
  /** Whom it voted for in this term. */
  vote: id.nullable(),
  /** Who voted for it, while it stands or leads. */
  votes: z.array(id),
  members: z.array(z.strictObject({ id, isLearner: z.boolean() })),
  commit: whole,
  /** The last entry of its log, committed or not. */
  last: whole,
  /** The end of its log. */
  entries: z.array(raftEntryView)
})
export type RaftView = z.output<typeof raftView>

export const raftWords: ServiceWords = {
  title: 'Group',
  predicates: {
    R1: 'ElectionSafety',
    R2: 'LeaderAppendOnly',
    R3: 'LogMatching',
    R4: 'LeaderCompleteness',
    R5: 'StateMachineSafety'
  },
  describe: (what, facts, short) => {
    const { term, index, text } = facts
    if (what === 'vote') return `votes for ${short(String(facts.for))} in term ${term}`
    if (what === 'commit') return `commits entry ${index} of term ${term}: ${text}`
    if (what === 'members')
      return `leads a group of ${Array.isArray(facts.members) ? facts.members.map(short).join(', ') : ''}`
    return facts.role === 'leader' ? `leads term ${term}` : `stands for election in term ${term}`
  }
}

/** What a group of so many survives, and what an even number costs. */
export function promiseOf(members: number): string {
  const majority = majorityOf(members)
  const survives = `${majority} of ${members} decide: it works on when ${members - majority} ${members - majority === 1 ? 'is' : 'are'} gone`
  return members % 2 === 0 ? `${survives}, as ${members - 1} do, which need one answer less.` : `${survives}.`
}
