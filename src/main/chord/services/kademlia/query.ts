/**
 * Kademlia's iterative node lookup as pure functions (Maymounkov and Mazières, §2.3). It keeps three requests in flight
 * to the closest nodes seen so far, until the k closest have answered.
 */
import type { Id } from '../../../../shared/ring/ids'
import type { NodeRef } from '../../../../shared/model/types'

/** α, the number of requests in flight. */
export const AT_A_TIME = 3
/** The limit on requests per lookup, whatever the replies contain. */
const MAX_REQUESTS = 64

export interface PendingRpc {
  readonly node: NodeRef
  /** The node that returned this one, or the initiator for its own contacts. */
  readonly namedBy: Id
  /** One more than the highest round answered before this request was sent. */
  readonly round: number
  /** `slow` means no reply yet, and the lookup proceeds as if none will come. */
  readonly answer: 'open' | 'slow' | 'answered' | 'refused' | 'late' | 'gone'
  readonly tookMs: number | null
  /** The nodes in its reply. */
  readonly named: readonly Id[]
}

export interface Query {
  readonly self: Id
  /** The number of nodes to find. */
  readonly size: number
  readonly order: (a: Id, b: Id) => number
  /** All nodes seen so far, closest first. */
  readonly seen: readonly { readonly node: NodeRef; readonly namedBy: Id }[]
  /** The requests, in the order sent. */
  readonly questions: readonly PendingRpc[]
}

/** Starts a lookup. The initiator may be among the closest, and counts as having answered with its own contacts. */
export function begin(self: NodeRef, contacts: readonly NodeRef[], size: number, order: Query['order']): Query {
  const query: Query = { self: self.id, size, order, seen: [{ node: self, namedBy: self.id }], questions: [] }
  return see(query, self.id, contacts)
}

/** The next request to send; null if there is none for now. */
export function next(query: Query): PendingRpc | null {
  const { questions, size } = query
  const open = questions.filter(({ answer }) => answer === 'open')
  if (open.length >= AT_A_TIME || questions.length >= MAX_REQUESTS) return null
  const promising = query.seen.filter(({ node }) => !isPassedOver(query, node.id)).slice(0, size)
  const one = promising.find(({ node }) => stateOf(query, node.id) === 'unasked')
  if (one === undefined) return null
  const round = 1 + Math.max(0, ...questions.map((request) => (request.answer === 'answered' ? request.round : 0)))
  return { ...one, round, answer: 'open', tookMs: null, named: [] }
}

export function withPending(query: Query, request: PendingRpc): Query {
  return { ...query, questions: [...query.questions, request] }
}

/** Records the outcome of a request and the nodes that it returned. */
export function ended(
  query: Query,
  node: Id,
  { answer, tookMs }: Pick<PendingRpc, 'answer' | 'tookMs'>,
  nodes: readonly NodeRef[] = []
): Query {
  const named = nodes.map(({ id }) => id)
  const questions = query.questions.map((one) => (one.node.id === node ? { ...one, answer, tookMs, named } : one))
  return see({ ...query, questions }, node, nodes)
}

/** Marks all outstanding requests as late when the lookup times out. */
export function expired(query: Query): Query {
  const isOpen = ({ answer }: PendingRpc): boolean => answer === 'open' || answer === 'slow'
  return { ...query, questions: query.questions.map((one) => (isOpen(one) ? { ...one, answer: 'late' } : one)) }
}

/** Whether the k closest nodes have answered. Slow nodes are awaited only while there are fewer than k. */
export function isOver(query: Query): boolean {
  const { seen, size, questions } = query
  const promising = seen.filter(({ node }) => !isPassedOver(query, node.id)).slice(0, size)
  const hasAll = promising.every(({ node }) => stateOf(query, node.id) === 'answered')
  if (hasAll && promising.length === size) return true
  const isWaiting = questions.some(({ answer }) => answer === 'open' || answer === 'slow')
  return !isWaiting && (hasAll || questions.length >= MAX_REQUESTS)
}

/** The steps that mutation tests replace. */
export const QUERY_STEPS = { begin, next, ended, isOver }
export type QuerySteps = typeof QUERY_STEPS

/** The closest nodes that answered. */
export function found(query: Query): Id[] {
  const answered = query.seen.filter(({ node }) => stateOf(query, node.id) === 'answered')
  return answered.slice(0, query.size).map(({ node }) => node.id)
}

function stateOf({ self, questions }: Query, node: Id): PendingRpc['answer'] | 'unasked' {
  if (node === self) return 'answered'
  return questions.find((one) => one.node.id === node)?.answer ?? 'unasked'
}

function isPassedOver(query: Query, node: Id): boolean {
  const state = stateOf(query, node)
  return state !== 'unasked' && state !== 'open' && state !== 'answered'
}

function see(query: Query, by: Id, nodes: readonly NodeRef[]): Query {
  const seen = [...query.seen]
  for (const node of nodes) if (!seen.some((one) => one.node.id === node.id)) seen.push({ node, namedBy: by })
  return { ...query, seen: seen.sort((a, b) => query.order(a.node.id, b.node.id)) }
}
