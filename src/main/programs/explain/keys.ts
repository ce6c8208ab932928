/** Explains failed and wrong reads and writes. */
import type { Id } from '../../../shared/ring/ids'
import { quoted } from '../../../shared/util/text'
import { type ClientRequest, type Evidence, hasFailed, lastOf, senderOf } from '../judge/evidence'
import { changeBefore, endOf, mentions, reaches, servedBy, valueOf } from '../judge/requests'
import type { ViolationOf } from '../judge/violation'
import { isForKey } from '../hold'
import type { Call, Step } from '../ring'
import { causeIn, firstAttempt, requestFailure } from './calls'
import { historyOf, historyText, type KeyHistory, periodOf } from './key-history'
import { CLEAN_UP_HINT, MOVE_HINT, moved, movesOf, notHandedOver } from './hand-overs'
import { handlersOf } from './handlers'
import { deniedKey, droppedKey, ignoredChange, KEEP_HINT } from './lost-keys'
import { failedChange, lostWithOwner } from './replicas'
import { ago, type Finding, type KeyCause, keysAdded } from './finding'
import { code, errorText } from './words'

const ROUTE_HINT = "Look up the owner of the key's id, pass the request to it, and reply when it has answered."
const ALONE_HINT = 'A node alone owns every key, and serves it from its own store.'

const OWNERSHIP_HINT = 'A node should serve a key only while it knows that it owns it.'
const TOMBSTONE_HINT = 'If nodes remember which keys were deleted, a later write must remove that record.'
const OWN_COPY_HINT =
  'On a small ring, a node is in its own successor list. A copy that it sends to itself can undo a later change.'
const ABSENT_HINT = 'The starters name that code `KEY_ABSENT`, or `KeyAbsent` in Go.'
const CONCURRENCY_HINT = 'A node serves several requests at once. Keep the state of each apart.'

export const nameOf = ({ key, id }: ClientRequest): string => `${quoted(key)} (id ${id})`

/** Names an earlier request of the same kind at the same node that met a crashed node. Empty if there is none. */
function earlierFailure(evidence: Evidence, { message: { dest, body }, startedMs }: Call): string {
  const earlier = lastOf(
    evidence.requests,
    ({ type, key, call }) =>
      type === body.type &&
      key === body['key'] &&
      call.message.dest === dest &&
      call.startedMs < startedMs &&
      hasFailed(call) &&
      call.trace.calls.some(({ message }) => !evidence.isLive(message.dest))
  )
  if (earlier === undefined) return ''
  return `The same ${body.type} had failed there ${ago(evidence, earlier.call.startedMs)}, when it met a crashed node.`
}

export function failedRequest(evidence: Evidence, request: ClientRequest): Finding {
  const { call, type, key } = firstAttempt(evidence, request)
  const cause = requestFailure(evidence, call)
  const isUnwritten = type === 'read' && !evidence.requests.some((one) => one.type === 'write' && one.key === key)
  const absent = isUnwritten ? 'The key was never written, so the answer must be an error with code 20.' : ''
  const isAlone = evidence.ring.nodes.size === 1
  const routeHint = isAlone ? ALONE_HINT : reaches(request, request.owner) ? '' : ROUTE_HINT
  const earlier = cause.text === '' ? earlierFailure(evidence, call) : ''
  return {
    rule: `failed-${type}`,
    hint: isUnwritten ? ABSENT_HINT : earlier !== '' ? CLEAN_UP_HINT : routeHint,
    nodes: [call.message.dest],
    ...cause,
    text: [
      `Asked to ${type} ${nameOf(request)}, node ${call.message.dest} ${errorText(call)}.`,
      absent || cause.text || earlier
    ]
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
  step: write.steps.at(-1),
  text: `${write.call.message.dest} acknowledged the ${write.type} of ${quoted(write.key)} before its owner, ${write.owner}, had received it.`
})

export function misplacedWrite(write: ClientRequest): Finding {
  const { call, owner } = write
  const served = servedBy(write)
  const stored = write.steps.find((step) => keysAdded(step) > 0)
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

export function misplacedDelete(deletion: ClientRequest): Finding {
  if (isInFlight(deletion)) return earlyReply(deletion)
  const origin = deletion.call.message.dest
  return {
    rule: 'key-not-deleted',
    hint: ROUTE_HINT,
    nodes: [origin, deletion.owner],
    step: deletion.steps.at(-1),
    text: `${origin} acknowledged the delete of ${nameOf(deletion)}, which had not reached its owner, ${deletion.owner}.`
  }
}

function notDeleted(evidence: Evidence, read: ClientRequest, deletion: ClientRequest): Finding {
  const { key, owner } = read
  const server = servedBy(read)?.node ?? owner
  const opening = `Read through ${read.call.message.dest}, ${nameOf(read)} is ${quoted(valueOf(read))}, although it was deleted.`
  const history = historyOf(evidence, read, deletion)
  const found = { rule: 'key-not-deleted', nodes: [...new Set([server, owner])], period: periodOf(history, read) }
  const mixUp = otherKeyIn(evidence, deletion)
  if (mixUp !== null) return { ...found, step: undefined, ...mixUp, text: `${opening} ${mixUp.text}` }
  if (!reaches(deletion, deletion.owner))
    return {
      ...found,
      step: deletion.steps.at(-1),
      hint: ROUTE_HINT,
      text: `${opening} ${deletion.call.message.dest} acknowledged the delete, which had not reached its owner, ${deletion.owner}.`
    }
  const back = movesOf(evidence.steps, key).find(
    ({ node, atMs, trace }) => node === server && atMs >= endOf(deletion) && !isForKey(trace)
  )
  if (back === undefined && history.changes.some(({ isJoin }) => !isJoin))
    return {
      ...found,
      step: servedBy(read),
      hint: 'A delete must also remove the copies that other nodes keep.',
      text: `${opening} ${historyText(evidence, history)} ${server} still had a copy.`
    }
  const isLocal = back === undefined && server === deletion.owner
  const ignored = isLocal ? ignoredChange(evidence, deletion, read) : null
  if (ignored !== null) return { ...found, step: undefined, ...ignored, text: `${opening} ${ignored.text}` }
  return {
    ...found,
    step: back ?? servedBy(deletion),
    hint: isLocal
      ? 'Remove the key from the store, whatever its value.'
      : back !== undefined && back.received.src === back.node
        ? OWN_COPY_HINT
        : 'Delete the key at its owner. A copy that another node keeps must not be served or sent back.',
    text: `${opening} ${back === undefined ? `The delete reached ${deletion.owner}, and the read was served by ${server}` : `After the delete, ${moved(back)}`}.`
  }
}

export function wrongRead(evidence: Evidence, read: ClientRequest): Finding {
  const write = changeBefore(evidence, read)
  if (write?.type === 'delete') return notDeleted(evidence, read, write)
  const value = valueOf(read)
  const sources = evidence.requests.filter(
    (one) => one.type === 'write' && one.key === read.key && valueOf(one) === value
  )
  const origin = read.call.message.dest
  const step = servedBy(firstAttempt(evidence, read))
  const opening = `Read through ${origin}, ${nameOf(read)} ${value === null ? 'is absent' : `is ${quoted(value)}`}`
  const found = { rule: 'wrong-read', step, nodes: [...new Set([step?.node ?? origin, read.owner])] }
  const other = evidence.requests.find((one) => one.type === 'write' && one.key !== read.key && valueOf(one) === value)
  const misrouted = write === undefined ? null : misroutedWrite(evidence, write)
  if (value !== null && sources.length === 0 && other !== undefined && misrouted === null)
    return {
      ...found,
      text: `${opening}, which is the value of ${nameOf(other)}.`,
      handlers: handlersOfKey(other, read),
      hint:
        other.id === read.id
          ? 'Different keys can have the same id.'
          : withConcurrency('Store each value under its exact key.', evidence, other, read)
    }
  if (write === undefined)
    return { ...found, text: `${opening}, but it was never written.`, hint: 'An absent key is an error with code 20.' }
  const history = historyOf(evidence, read, write)
  const isBuried = value === null && history.isRewritten
  const wrote =
    value === null
      ? `although it was ${isBuried ? 'deleted and then written again' : 'written'}`
      : `although ${quoted(valueOf(write))} was written${sources.length > 0 ? ' later' : ''}`
  const ofRequests = mistakenRequest(evidence, read, write)
  const cause = ofRequests ?? causeOf(evidence, read, write, history)
  // The account of a single hand-over names its nodes itself.
  const isSelfContained =
    ofRequests !== null || (history.changes.length <= 1 && history.changes.every(({ isJoin }) => isJoin))
  const text = [`${opening}, ${wrote}.`, ...(isSelfContained ? [] : [historyText(evidence, history)]), cause.text].join(
    ' '
  )
  const hint = isBuried && ofRequests === null ? `${TOMBSTONE_HINT} ${cause.hint}`.trim() : cause.hint
  return { ...found, ...cause, text: text.trim(), hint, period: periodOf(history, read) }
}

/** Adds the hint about concurrency if one of these requests ran at the same time as another. */
function withConcurrency(hint: string, { requests }: Evidence, ...suspects: ClientRequest[]): string {
  const overlap = ({ call: a }: ClientRequest, { call: b }: ClientRequest): boolean =>
    a !== b && a.startedMs < (b.endedMs ?? 0) && b.startedMs < (a.endedMs ?? 0)
  return suspects.some((one) => requests.some((other) => overlap(one, other))) ? `${hint} ${CONCURRENCY_HINT}` : hint
}

/** A wrong value may be the fault of the write or of the read. */
const handlersOfKey = (...requests: ClientRequest[]): string[] =>
  requests.flatMap((request) => [request.type, ...handlersOf(servedBy(request))])

/** A request whose messages name another key, and never its own. */
function otherKeyIn({ requests }: Evidence, request: ClientRequest): KeyCause | null {
  const { calls } = request.call.trace
  if (!request.isTraced || calls.some(({ message }) => mentions(message.body, request.key))) return null
  for (const call of calls) {
    const { src, dest, body } = call.message
    const other = requests.find(({ type, key }) => type !== 'lookup' && Object.values(body).includes(key))
    if (other === undefined) continue
    const text =
      request.type === 'read'
        ? `For that read, ${src} asked ${dest} for ${quoted(other.key)}.`
        : `For that ${request.type}, ${src} sent ${code(body.type)} to ${dest} with the key ${quoted(other.key)} instead.`
    return {
      rule: 'requests-mixed',
      step: senderOf(call),
      nodes: [...new Set([src, dest])],
      text,
      hint: CONCURRENCY_HINT
    }
  }
  return null
}

/** A write that was sent under another key, with another value, or to another node than the owner. */
function misroutedWrite(evidence: Evidence, write: ClientRequest): KeyCause | null {
  const served = servedBy(write)
  const mixUp = otherKeyIn(evidence, write)
  if (mixUp !== null || served === undefined || !write.isTraced) return mixUp
  const { node, received, call } = served
  const found = { step: (call && senderOf(call)) ?? served, nodes: [...new Set([write.call.message.dest, node])] }
  const carries = (one: ClientRequest): boolean => mentions(received.body, String(valueOf(one)))
  const other = carries(write) ? undefined : evidence.requests.find((one) => one.type === 'write' && carries(one))
  if (other !== undefined && valueOf(other) !== '')
    return {
      ...found,
      text: `For that write, ${received.src} sent ${node} the value ${quoted(valueOf(other))} instead.`,
      hint: CONCURRENCY_HINT
    }
  // The owner may have passed the write on to its replicas, and a program may encode its keys.
  const hasStored = (step: Step): boolean =>
    keysAdded(step) > 0 || call === write.call || (step.call !== write.call && mentions(step.received.body, write.key))
  if (write.steps.some((step) => step.node === write.owner && hasStored(step))) return null
  return {
    ...found,
    rule: 'misplaced-key',
    text: `That write went to ${node}, but the key belonged to ${write.owner}.`,
    hint: write.wasIdeal ? withConcurrency(ROUTE_HINT, evidence, write) : OWNERSHIP_HINT
  }
}

/** The node whose message with the key had not reached the owner when a read was served. */
function senderOfLateKey({ steps }: Evidence, read: ClientRequest): Id | undefined {
  const served = servedBy(read)?.number ?? 0
  const earlier = steps.filter(({ number, trace }) => number < served && trace.kind !== 'request')
  const arrived = new Set(earlier.map(({ received }) => received.body))
  return earlier.find(({ sent }) =>
    sent.some(({ dest, body }) => dest === read.owner && !arrived.has(body) && mentions(body, read.key))
  )?.node
}

/** A mistake in the handling of the read, of the write, or of the delete of another key; null if there is none. */
function mistakenRequest(evidence: Evidence, read: ClientRequest, write: ClientRequest): KeyCause | null {
  const { key } = read
  const failure = causeIn(evidence, read.call.trace)
  if (failure !== null && read.isTraced && valueOf(read) === null)
    return {
      ...failure,
      hint: 'A call that failed says nothing about the key. Reply with code 20 only if the owner lacks it.'
    }
  const deletion = lastOf(evidence.requests, ({ type, id }) => type === 'delete' && id === read.id)
  if (deletion !== undefined && deletion.key !== key && endOf(deletion) > endOf(write) && valueOf(read) === null)
    return {
      step: servedBy(deletion),
      hint: 'Different keys can have the same id, so delete by key.',
      text: `Since then, ${quoted(deletion.key)} was deleted, which has the same id.`
    }
  return otherKeyIn(evidence, read) ?? misroutedWrite(evidence, write)
}

/** The hint for an owner that got both the write and the read; empty if their values suggest none. */
function storeHint({ requests }: Evidence, read: ClientRequest, write: ClientRequest): string {
  const reads = requests.filter((one) => one.type === 'read' && valueOf(one) !== null)
  if (reads.length === 0) return 'Store each value under its key, and read it under the same key.'
  if (valueOf(write) === '' && !reads.some((one) => valueOf(one) === ''))
    return 'An empty string is a value too. Test whether the store has the key, and not whether the value is true.'
  const isOld = requests.some((one) => one.type === 'write' && one.key === read.key && valueOf(one) === valueOf(read))
  return isOld ? 'A read must return the value of the latest write that was acknowledged.' : ''
}

/** Whether the last message with the key is the request's own. After deferred work, it may be another's, or a copy. */
const hasKnownServer = (request: ClientRequest): boolean => servedBy(request)?.trace === request.call.trace

/** Follows a key from the last time that it was right to a read that missed it. */
function causeOf(evidence: Evidence, read: ClientRequest, write: ClientRequest, history: KeyHistory): KeyCause {
  const unknown = { text: '', hint: '', step: read.steps[0], handlers: [write.type, read.type] }
  if (!hasKnownServer(read)) return unknown
  const { owner, key } = read
  const { lastRight, changes } = history
  const holder = servedBy(lastRight)?.node ?? lastRight.owner
  const server = servedBy(read)?.node ?? read.call.message.dest
  const change = failedChange(evidence, write, changes)
  if (change?.isJoin === false && reaches(read, owner)) return lostWithOwner(evidence, write, change)
  if (isInFlight(write) && !write.steps.some((step) => keysAdded(step) > 0)) return earlyReply(write)
  const between = evidence.steps.filter(
    ({ atMs, trace }) => atMs >= endOf(lastRight) && atMs <= endOf(read) && trace.kind !== 'request'
  )
  const moves = movesOf(between, key)
  const arrival = moves.find(({ node }) => node === owner)
  const last = moves.at(-1)
  const move = moves.find(({ node, received }) => node === last?.node && received.src === last.received.src)
  if (server !== owner)
    return {
      text: `The read was served by ${server}, but the key belongs to ${owner}.`,
      hint: evidence.isCalm() ? ROUTE_HINT : OWNERSHIP_HINT
    }
  const sender = senderOfLateKey(evidence, read)
  if (sender !== undefined)
    return {
      rule: 'key-in-flight',
      hint: 'A node that has joined must not answer for its keys until it has received them.',
      text: `${sender} had sent it to its new owner, ${owner}, which answered before it arrived.`
    }
  const hasJoinedSince = evidence.node(owner).startedAtMs > lastRight.call.startedMs || !lastRight.wasIdeal
  if (hasJoinedSince && holder !== owner && arrival === undefined)
    return notHandedOver(evidence, read, write, change?.to === owner ? change.from : holder, between)
  const value = valueOf(read)
  const own = moves.find(
    ({ node, received }) =>
      node === owner && received.src === owner && typeof value === 'string' && mentions(received.body, value)
  )
  if (own !== undefined) return { step: own, hint: OWN_COPY_HINT, text: `With the old value, ${moved(own)}.` }
  if (move !== undefined && move.node !== owner)
    return { rule: 'key-moved-away', step: move, hint: KEEP_HINT, text: `It belongs to ${owner}, but ${moved(move)}.` }
  const mayBeDropped = value === null || move === undefined
  const dropped = mayBeDropped ? droppedKey(evidence, write, read, arrival?.atMs ?? endOf(lastRight)) : null
  if (dropped !== null) return dropped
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
  if (!hasKnownServer(write)) return unknown
  const denied = valueOf(read) === null ? deniedKey(evidence, read, lastRight) : null
  const unserved = denied ?? (lastRight === write ? ignoredChange(evidence, write, read) : null)
  if (unserved !== null) return unserved
  return {
    ...(valueOf(read) === null ? {} : { step: servedBy(write) }),
    handlers: handlersOfKey(write, read),
    hint: storeHint(evidence, read, write),
    text: `Both the write and the read were served by its owner, ${owner}.`
  }
}

export function keyNotAtOwner({ read, step }: ViolationOf<'key-not-at-owner'>): Finding {
  return {
    rule: 'key-not-moved',
    text: `${nameOf(read)} can be read, but was not handed over: its owner, ${read.owner}, still fetches the value from ${step.node}.`,
    hint: MOVE_HINT,
    step,
    nodes: [step.node, read.owner]
  }
}

export function misdirectedKey({ step, write, owner }: ViolationOf<'misdirected-key'>): Finding {
  const { src } = step.received
  const isPredecessor = step.call !== null && senderOf(step.call)?.after?.predecessor === owner
  const role = isPredecessor ? `, the predecessor of ${src}` : ''
  const text = `${nameOf(write)} belongs to ${owner}${role}, but ${moved(step)}.`
  return { rule: 'key-misdirected', text, hint: MOVE_HINT, step, nodes: [src, owner, step.node] }
}
