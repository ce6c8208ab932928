/**
 * A search by XOR as plain data: whom to ask next, and when it is over (Maymounkov and Mazières, §2.3). Three questions are under
 * way at a time, to the nearest nodes that were seen, until the nearest of them have answered.
 */
import type { Id } from '../../../../shared/ids'
import type { NodeRef } from '../../../../shared/model'

/** Questions under way at a time: α. */
export const AT_A_TIME = 3
/** No search asks more, whatever it is told. */
const MAX_QUESTIONS = 64

export interface PendingRpc {
  readonly node: NodeRef
  /** Who named the node; whoever searches, for its own contacts. */
  readonly namedBy: Id
  /** One more than that of the answers that came before. */
  readonly round: number
  /** `slow`: no answer yet, and the search goes on as if there came none. */
  readonly answer: 'open' | 'slow' | 'answered' | 'refused' | 'late' | 'gone'
  readonly tookMs: number | null
  /** Whom it named. */
  readonly named: readonly Id[]
}

export interface Query {
  readonly self: Id
  /** How many nodes are looked for. */
  readonly size: number
  readonly order: (a: Id, b: Id) => number
  /** Everybody who was named, the nearest first. */
  readonly seen: readonly { readonly node: NodeRef; readonly namedBy: Id }[]
  /** In the order in which they were asked. */
  readonly questions: readonly PendingRpc[]
}

/** Whoever searches may be one of the nearest itself: it has answered with its own contacts. */
export function begin(self: NodeRef, contacts: readonly NodeRef[], size: number, order: Query['order']): Query {
  const query: Query = { self: self.id, size, order, seen: [{ node: self, namedBy: self.id }], questions: [] }
  return see(query, self.id, contacts)
}

/** The question to ask now; null while there is none. */
export function next(query: Query): PendingRpc | null {
  const { questions, size } = query
  const open = questions.filter(({ answer }) => answer === 'open')
  if (open.length >= AT_A_TIME || questions.length >= MAX_QUESTIONS) return null
  const promising = query.seen.filter(({ node }) => !isPassedOver(query, node.id)).slice(0, size)
  const one = promising.find(({ node }) => stateOf(query, node.id) === 'unasked')
  if (one === undefined) return null
  const round = 1 + Math.max(0, ...questions.map((question) => (question.answer === 'answered' ? question.round : 0)))
  return { ...one, round, answer: 'open', tookMs: null, named: [] }
}

export function withPending(query: Query, question: PendingRpc): Query {
  return { ...query, questions: [...query.questions, question] }
}

/** What came of a question, and whom the node named. */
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

/** The time is up: whoever has not answered is late. */
export function expired(query: Query): Query {
  const isOpen = ({ answer }: PendingRpc): boolean => answer === 'open' || answer === 'slow'
  return { ...query, questions: query.questions.map((one) => (isOpen(one) ? { ...one, answer: 'late' } : one)) }
}

/** Whether the nearest have answered. Others than them are waited for only while there are too few. */
export function isOver(query: Query): boolean {
  const { seen, size, questions } = query
  const promising = seen.filter(({ node }) => !isPassedOver(query, node.id)).slice(0, size)
  const hasAll = promising.every(({ node }) => stateOf(query, node.id) === 'answered')
  if (hasAll && promising.length === size) return true
  const isWaiting = questions.some(({ answer }) => answer === 'open' || answer === 'slow')
  return !isWaiting && (hasAll || questions.length >= MAX_QUESTIONS)
}

/** The steps that can be wrong: mutants have others. */
export const QUERY_STEPS = { begin, next, ended, isOver }
export type QuerySteps = typeof QUERY_STEPS

/** The nearest nodes that answered. */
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
