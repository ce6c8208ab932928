/**
 * The rules for where keys are. The count that a node reports is optional and may count anything, so the evidence is
 * what messages carry and what reads return. A program may encode its keys, so their absence from messages proves nothing.
 */
import { type Id, inArc } from '../../../shared/ring/ids'
import type { Step } from '../ring'
import { type ClientRequest, type Evidence, lastOf } from './evidence'
import { judgeRead } from './keys'
import { arrivalsOf } from './replicas'
import { endOf, isChange, mentions, reaches, valueOf } from './requests'
import type { Violation } from './violation'

/** The acknowledged writes that no later write, delete or crash may have undone. */
function currentWrites({ requests, ring }: Evidence): ClientRequest[] {
  const crashes = [...ring.nodes.values()].filter(({ state }) => state === 'crashed')
  const crashedMs = Math.max(-1, ...crashes.map(({ sinceMs }) => sinceMs))
  const latest = new Map(requests.filter(isChange).map((one) => [one.key, one]))
  return [...latest.values()].filter(
    (one) => one.type === 'write' && endOf(one) < Infinity && one.call.startedMs > crashedMs
  )
}

/** The writes whose key has a new owner that was not seen to receive the value. A read must show where they are. */
export function unseenHandOvers(evidence: Evidence): ClientRequest[] {
  const live = evidence.liveIds()
  const moved = currentWrites(evidence).filter(({ id, owner }) => evidence.ownerOf(id, live) !== owner)
  const arrivals = arrivalsOf(evidence, moved)
  return moved.filter(({ id }, i) => arrivals[i]?.has(evidence.ownerOf(id, live)) !== true)
}

/** Requires that an owner answers a client's read from its own store, and does not fetch the value from a peer. */
export function judgeOwnersRead(read: ClientRequest): Violation | null {
  const value = valueOf(read)
  // Any message may hold an empty string.
  if (typeof value !== 'string' || value === '') return null
  const step = read.steps.find(({ sent }) => sent.some(({ body }) => mentions(body, value)))
  return step === undefined || step.node === read.owner ? null : { kind: 'key-not-at-owner', read, step }
}

/** Requires that a key of a node that has just left can be read at its successor. */
export const judgeReadAfterLeave = (evidence: Evidence, read: ClientRequest): Violation | null =>
  reaches(read, read.owner) ? judgeRead(evidence, read) : null

/** Requires that a key does not travel to its new owner by way of other nodes' stores. It can still arrive in time. */
export function judgeHandOvers(evidence: Evidence): Violation | null {
  // Only traces tell a hand-over from a client's request, and a detour from a route.
  if (evidence.ring.hasDeferredWork) return null
  const live = evidence.liveIds()
  const steps = evidence.steps.filter(({ trace }) => trace.kind !== 'request')
  const texts = new Map(steps.map((step) => [step, JSON.stringify(step.received.body)]))
  for (const write of currentWrites(evidence)) {
    const owner = evidence.ownerOf(write.id, live)
    if (owner === write.owner || !write.wasIdeal) continue
    // Joins move a key backwards, so all of its owners lie on this arc.
    const mayHaveOwned = (node: Id): boolean => inArc(owner, node, write.owner)
    const key = JSON.stringify(write.key)
    const moves = steps.filter((step) => step.atMs >= endOf(write) && texts.get(step)?.includes(key))
    const arrivals = moves.filter(({ node, received }) => node === owner && received.src !== owner)
    const [first] = arrivals
    if (first === undefined || arrivals.some(({ received }) => mayHaveOwned(received.src))) continue
    // A hand-over may be routed like a write, and pass other nodes within one trace.
    if (moves.some(({ trace, received }) => trace === first.trace && mayHaveOwned(received.src))) continue
    const isDetour = ({ number, node, received }: Step): boolean =>
      number < first.number && mayHaveOwned(received.src) && !mayHaveOwned(node)
    const step = lastOf(moves, isDetour)
    if (step !== undefined) return { kind: 'misdirected-key', step, write, owner }
  }
  return null
}
