/** Explains failed and wrong reads and writes. The lab sees a key only in messages, and in the counts that nodes report. */
import type { Id } from '../../../shared/ids'
import { quoted } from '../../../shared/util/text'
import { plural } from '../../../shared/util/words'
import type { Step } from '../ring'
import { callError } from '../views'
import { causeIn, requestFailure } from './calls'
import { type ClientRequest, type Evidence, type Finding, lastOf } from './evidence'
import { code, errorText, mentions, trigger } from './words'

const ROUTE_HINT = "Look up the owner of the key's id, pass the request to it, and reply when it has answered."
const MOVE_HINT =
  'A node that joins takes over the keys in (its predecessor, itself] from its successor, which keeps the others.'

const nameOf = ({ key, id }: ClientRequest): string => `${quoted(key)} (id ${id})`
const endOf = ({ call }: ClientRequest): number => (callError(call) === null ? (call.endedMs ?? Infinity) : Infinity)
const valueOf = ({ type, call }: ClientRequest): unknown =>
  type === 'write' ? call.message.body['value'] : (call.reply?.['value'] ?? null)
const keysAdded = ({ before, after }: Step): number => (after?.keys ?? 0) - (before.keys ?? 0)

/** The steps of a request up to its reply. */
const stepsOf = ({ call }: ClientRequest): Step[] => call.trace.steps.filter(({ atMs }) => atMs <= (call.endedMs ?? 0))
const reaches = (request: ClientRequest, node: Id): boolean => stepsOf(request).some((step) => step.node === node)

/** The last step that got the key in a request, which is where the request was served. */
const servedBy = (request: ClientRequest): Step | undefined =>
  lastOf(stepsOf(request), ({ received }) => received.body.in_reply_to == null && mentions(received.body, request.key))

export function failedRequest(evidence: Evidence, request: ClientRequest): Finding | null {
  const { call, type, key } = request
  if (callError(call) === null && (type === 'read' || call.reply?.type !== 'error')) return null
  const cause = requestFailure(evidence, call)
  const isUnwritten = !evidence.requests.some((one) => one.type === 'write' && one.key === key)
  const absent = isUnwritten ? 'The key was never written, so the answer must be an error with code 20.' : ''
  return {
    rule: `failed-${type}`,
    hint: ROUTE_HINT,
    nodes: [call.message.dest],
    ...cause,
    text: [`Asked to ${type} ${nameOf(request)}, node ${call.message.dest} ${errorText(call)}.`, absent || cause.text]
      .join(' ')
      .trim()
  }
}

/** Whether a message with the key was still in flight when the write was acknowledged. */
const isInFlight = (write: ClientRequest): boolean =>
  write.call.trace.calls.some(
    ({ message, arrivedMs = Infinity }) => arrivedMs > endOf(write) && mentions(message.body, write.key)
  )

const earlyReply = (write: ClientRequest): Finding => ({
  rule: 'early-reply',
  hint: ROUTE_HINT,
  nodes: [...new Set([write.call.message.dest, write.owner])],
  step: stepsOf(write).at(-1),
  text: `${write.call.message.dest} acknowledged the write of ${quoted(write.key)} before its owner, ${write.owner}, had received it.`
})

/** A write that was acknowledged although its owner had not seen it. */
export function misplacedWrite(write: ClientRequest): Finding | null {
  const { call, owner } = write
  const served = servedBy(write)
  const stored = stepsOf(write).find((step) => keysAdded(step) > 0)
  const isAtOwner = stepsOf(write).some((step) => step.node === owner && (stored === undefined || keysAdded(step) > 0))
  if (isAtOwner) return null
  const origin = call.message.dest
  if (stored === undefined && isInFlight(write)) return earlyReply(write)
  const where = stored === undefined ? `went no further than ${served?.node ?? origin}` : `was stored at ${stored.node}`
  return {
    rule: 'misplaced-key',
    hint: ROUTE_HINT,
    nodes: [...new Set([stored?.node ?? origin, owner])],
    step: stored ?? served,
    text: `${nameOf(write)}, written through ${origin}, ${where}, but belongs to ${owner}.`
  }
}

const notDeleted = (read: ClientRequest): Finding => ({
  rule: 'key-not-deleted',
  hint: 'Delete the key at its owner. A copy that another node keeps must not be served or sent back.',
  nodes: [...new Set([servedBy(read)?.node ?? read.owner, read.owner])],
  step: servedBy(read),
  text: `Read through ${read.call.message.dest}, ${nameOf(read)} is ${quoted(valueOf(read))}, although it was deleted.`
})

/** A read whose answer no order of the writes explains. */
export function wrongRead(evidence: Evidence, read: ClientRequest): Finding | null {
  if (read.type !== 'read' || callError(read.call) !== null) return null
  const writes = evidence.requests.filter(({ type, key }) => type === 'write' && key === read.key)
  const change = lastOf(
    evidence.requests,
    (one) => one.type !== 'read' && one.key === read.key && endOf(one) <= read.call.startedMs
  )
  if (change?.type === 'delete') return valueOf(read) === null ? null : notDeleted(read)
  const write = lastOf(writes, (one) => endOf(one) <= read.call.startedMs)
  const value = valueOf(read)
  const sources = writes.filter((one) => valueOf(one) === value)
  if (value === null ? write === undefined : sources.some((one) => endOf(one) >= (write?.call.startedMs ?? 0)))
    return null
  const origin = read.call.message.dest
  const step = servedBy(read)
  const opening = `Read through ${origin}, ${nameOf(read)} ${value === null ? 'is absent' : `is ${quoted(value)}`}`
  const found = { rule: 'wrong-read', step, nodes: [...new Set([step?.node ?? origin, read.owner])] }
  const other = evidence.requests.find((one) => one.type === 'write' && one.key !== read.key && valueOf(one) === value)
  if (value !== null && sources.length === 0 && other !== undefined)
    return {
      ...found,
      text: `${opening}, which is the value of ${nameOf(other)}.`,
      hint: 'Different keys can have the same id, and several requests can be in progress at once.'
    }
  if (write === undefined)
    return { ...found, text: `${opening}, but it was never written.`, hint: 'An absent key is an error with code 20.' }
  const wrote =
    value === null
      ? 'although it was written'
      : `although ${quoted(valueOf(write))} was written${sources.length > 0 ? ' later' : ''}`
  const cause = causeOf(evidence, read, write)
  return { ...found, ...cause, text: `${opening}, ${wrote}. ${cause.text}` }
}

const moved = (step: Step): string => `${step.received.src} sent it to ${step.node} in ${code(step.received.body.type)}`

type KeyCause = Pick<Finding, 'text' | 'hint'> & Partial<Finding>

/** `between` are the steps of maintenance between the write and the read. */
function notHandedOver(evidence: Evidence, read: ClientRequest, holder: Id, between: readonly Step[]): KeyCause {
  const { owner, key } = read
  const move = lastOf(between, ({ received }) => mentions(received.body, key))
  const { startedAtMs } = evidence.node(owner)
  const handOff = between.find((step) => step.node === owner && keysAdded(step) > 0)
  const loss = between.find((step) => step.node === holder && step.atMs >= startedAtMs && keysAdded(step) < 0)
  const edge = read.id === owner ? " Its id equals the new owner's." : ''
  const fate =
    move !== undefined
      ? `${moved(move)} instead`
      : handOff === undefined
        ? 'it was not handed over'
        : `it was not among the ${plural(keysAdded(handOff), 'key')} handed over`
  const step =
    move ?? handOff ?? loss ?? between.find(({ node, before }) => node === owner && before.successors.length === 0)
  return {
    rule: 'key-not-moved',
    step,
    nodes: [holder, owner],
    hint: MOVE_HINT,
    text: `It was written at ${holder} and belongs to ${owner}, which joined ${evidence.ago(startedAtMs)}, but ${fate}.${edge}`
  }
}

/** Follows a key from its write to a read that missed it. */
function causeOf(evidence: Evidence, read: ClientRequest, write: ClientRequest): KeyCause {
  const { owner, key } = read
  const failure = causeIn(evidence, read.call.trace)
  if (failure !== null && valueOf(read) === null)
    return {
      ...failure,
      hint: 'A call that failed says nothing about the key. Reply with code 20 only if the owner lacks it.'
    }
  const holder = servedBy(write)?.node ?? write.owner
  const server = servedBy(read)?.node ?? read.call.message.dest
  if (!evidence.isLive(holder))
    return {
      text: `It was stored at ${holder}, which ${evidence.fate(holder)}.`,
      hint:
        evidence.node(holder).state === 'left'
          ? 'A node gives its keys to its successor before it answers `leave`.'
          : 'Only a replica survives a crash. Copy each key to the next two successors, and again when they change.'
    }
  if (isInFlight(write) && !stepsOf(write).some((step) => keysAdded(step) > 0)) return earlyReply(write)
  const between = evidence.steps.filter(
    ({ atMs, trace }) => atMs >= endOf(write) && atMs <= endOf(read) && trace.kind !== 'request'
  )
  const moves = between.filter(({ received }) => mentions(received.body, key))
  const arrival = moves.find(({ node }) => node === owner)
  const move = moves.at(-1)
  if (!reaches(read, owner) || server !== owner)
    return {
      text: `The read was served by ${server}, but the key belongs to ${owner}.`,
      hint: evidence.isCalm() ? ROUTE_HINT : 'A node should serve a key only while it knows that it owns it.'
    }
  if (holder !== owner && arrival === undefined) return notHandedOver(evidence, read, holder, between)
  if (move !== undefined && move.node !== owner)
    return { rule: 'key-moved-away', step: move, hint: MOVE_HINT, text: `It belongs to ${owner}, but ${moved(move)}.` }
  const drop = between.find((step) => step.node === owner && step.atMs >= (arrival?.atMs ?? 0) && keysAdded(step) < 0)
  if (drop !== undefined && valueOf(read) === null)
    return {
      rule: 'key-dropped',
      step: drop,
      hint: MOVE_HINT,
      text: `Its owner, ${owner}, deleted ${plural(-keysAdded(drop), 'key')} ${trigger(drop)}.`
    }
  if (move !== undefined && holder === owner)
    return {
      step: move,
      hint: 'A key that is handed over must not replace a newer value.',
      text: `After that write, ${moved(move)}.`
    }
  if (move !== undefined)
    return {
      step: move,
      hint: 'Store the keys that are handed over as you store those that are written.',
      text: `${moved(move)}, but ${owner} does not return it.`
    }
  return {
    step: valueOf(read) === null ? servedBy(read) : servedBy(write),
    hint: 'Store each value, even an empty one, under its key, replacing any earlier value.',
    text: `Both the write and the read reached its owner, ${owner}.`
  }
}

/** An owner that reports fewer keys than it owns, although all can be read. */
export function missingKeys(evidence: Evidence): Finding | null {
  const live = evidence.live()
  if (live.every(({ reported }) => !reported.keys)) return null
  const written = new Map<string, Id>()
  for (const one of evidence.requests)
    if (one.type === 'delete') written.delete(one.key)
    else if (one.type === 'write' && endOf(one) < Infinity) written.set(one.key, one.id)
  for (const { id, reported, lastStep } of live) {
    const owned = [...written.values()].filter((keyId) => evidence.ownerOf(keyId) === id).length
    if (reported.keys === null || reported.keys >= owned) continue
    const text = `${id} owns ${plural(owned, 'key')}, but reports that it stores ${reported.keys}. The keys can be read, but were not handed over.`
    return { rule: 'key-not-moved', text, hint: MOVE_HINT, step: lastStep ?? undefined, nodes: [id] }
  }
  return null
}

/** A key that a node handed to a third node although its own predecessor owns it. Such a key can still arrive in time. */
export function misdirectedKey(evidence: Evidence): Finding | null {
  const writes = evidence.requests.filter(({ type }) => type === 'write')
  for (const step of evidence.steps) {
    const { node, received, trace, atMs } = step
    if (trace.kind === 'request' || keysAdded(step) <= 0) continue
    const owner = trace.steps.find((one) => one.node === received.src && keysAdded(one) < 0)?.before.predecessor
    if (owner == null || trace.steps.some((one) => one.node === owner && keysAdded(one) > 0)) continue
    const started = evidence.liveIds().filter((id) => evidence.node(id).startedAtMs <= atMs)
    const write = writes.find(({ key, id }) => evidence.ownerOf(id, started) === owner && mentions(received.body, key))
    if (write === undefined) continue
    const text = `${nameOf(write)} belongs to ${owner}, the predecessor of ${received.src}, but ${moved(step)}.`
    return { rule: 'key-misdirected', text, hint: MOVE_HINT, step, nodes: [received.src, owner, node] }
  }
  return null
}
