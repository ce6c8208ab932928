/** Kademlia beside the ring: what can be ordered, what is shown, and its words. */
import { z } from 'zod'
import type { Id } from '../ids'
import { MAX_KEY_BYTES } from '../limits'
import { plural } from '../util/words'
import type { ServiceWords } from './words'

const id = z.string()
const ms = z.number()

export const kademliaOrder = z.discriminatedUnion('do', [
  /** Finds the nodes nearest to a key, or to an id. */
  z
    .strictObject({
      do: z.literal('find'),
      key: z.string().min(1).max(MAX_KEY_BYTES).optional(),
      id: z
        .string()
        .regex(/^[0-9a-f]{1,40}$/, 'an id has up to 40 hex digits')
        .optional()
    })
    .refine(
      ({ key, id: target }) => (key === undefined) !== (target === undefined),
      'either a key or an id is looked for'
    )
])

/** Somebody who was asked in a search. */
const question = z.strictObject({
  node: id,
  /** Who named the node; whoever searches, for its own contacts. */
  namedBy: id,
  /** One more than that of the answers that came before. */
  round: z.int(),
  /** As in AskedView. */
  answer: z.enum(['answered', 'refused', 'late', 'gone', 'open']),
  tookMs: ms.nullable(),
  /** Whom it named. */
  named: z.array(id)
})

/** What a search did, and what it found. */
const search = z.strictObject({
  id,
  /** The nodes that are nearest to the id, the nearest first, with their distances by XOR. */
  nearest: z.array(z.strictObject({ node: id, distance: id })),
  /** In the order in which they were asked. */
  questions: z.array(question),
  tookMs: ms
})
export type SearchView = z.output<typeof search>

export const kademliaView = z.strictObject({
  /** The last round of questions brought nothing new. */
  settled: z.boolean(),
  /** Nodes in all buckets. */
  contacts: z.int(),
  /** Contacts by the first bits that they share with the node; whoever was heard of longest ago comes first. */
  buckets: z.array(z.strictObject({ bits: z.int(), nodes: z.array(id) })),
  /** The last search of this node. */
  search: search.nullable()
})
export type KademliaView = z.output<typeof kademliaView>

/** Rounds of questions that a search took. */
export function roundsOf({ questions }: SearchView): number {
  return Math.max(0, ...questions.map(({ round }) => round))
}

export const kademliaWords: ServiceWords = {
  title: 'Kademlia',
  predicates: { B1: 'RightBucket', B2: 'WhoAnswersStays', B3: 'NearestFound' },
  quiet: ['contacts', 'search'],
  describe: (what, facts, short) => {
    const list = (name: string): string => {
      const nodes = facts[name]
      return Array.isArray(nodes) ? nodes.map(short).join(', ') : ''
    }
    const target = short(String(facts['id'] ?? '') as Id)
    if (what === 'search') return `looks for ${target} by XOR`
    if (what === 'found')
      return `found ${list('nearest')} nearest to ${target}, and asked ${plural(Number(facts['asked']), 'node')}`
    const came = list('in') === '' ? [] : [`took in ${list('in')}`]
    const went = list('out') === '' ? [] : [`dropped ${list('out')}`]
    return [...came, ...went].join(', ')
  }
}
