/** Mutants of Kademlia, each a small bug in one step, with the predicate that it violates. */
import { type Id, toNumber } from '../../../../shared/ring/ids'
import { KADEMLIA_STEPS } from '../../../chord/services/kademlia/kademlia'

export interface KademliaMutant {
  /** A one-line description of the bug. */
  readonly fault: string
  readonly breaks: 'B1' | 'B2' | 'B3'
  readonly steps: typeof KADEMLIA_STEPS
}

const { begin, withContact, ended, isOver } = KADEMLIA_STEPS

const mutant = (
  name: string,
  breaks: KademliaMutant['breaks'],
  fault: string,
  steps: Partial<typeof KADEMLIA_STEPS>
): [string, KademliaMutant] => [name, { fault, breaks, steps: { ...KADEMLIA_STEPS, ...steps } }]

function difference(a: Id, b: Id): bigint {
  const less = toNumber(a) - toNumber(b)
  return less < 0n ? -less : less
}

export const KADEMLIA_MUTANTS: ReadonlyMap<string, KademliaMutant> = new Map([
  mutant('difference', 'B3', 'the distance of two ids is their difference', {
    nearestTo: (target) => (a, b) => (difference(a, target) < difference(b, target) ? -1 : 1)
  }),
  mutant('early-end', 'B3', 'a search ends when a round finds no closer node', {
    isOver: (query) => {
      const nearest = query.seen[0]?.node.id
      const hasAnswered = query.questions.some(({ node, answer }) => node.id === nearest && answer === 'answered')
      return hasAnswered || isOver(query)
    }
  }),
  mutant('nearer-only', 'B3', 'a contact that is no closer than its source is not queried', {
    begin: (self, contacts, size, order) => {
      return begin(
        self,
        contacts.filter(({ id }) => order(id, self.id) < 0),
        size,
        order
      )
    },
    ended: (query, node, end, nodes = []) => {
      return ended(
        query,
        node,
        end,
        nodes.filter(({ id }) => query.order(id, node) < 0)
      )
    }
  }),
  mutant('old-dropped', 'B2', 'an old contact is evicted without a ping', {
    withContact: (bucket, node, size) => {
      const [, ...others] = bucket.contacts
      const isNew = bucket.contacts.length === size && !bucket.contacts.some(({ id }) => id === node.id)
      return withContact(isNew ? { ...bucket, contacts: others } : bucket, node, size)
    }
  }),
  mutant('one-too-many', 'B1', 'a bucket takes one contact more than it may', {
    withContact: (bucket, node, size) => withContact(bucket, node, size + 1)
  })
])
