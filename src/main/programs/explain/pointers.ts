/** Explains a ring that did not become ideal. The rules go from causes to symptoms. */
import { between, type Id } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import { type Evidence, hasFailed, lastOf } from '../judge/evidence'
import { mentions } from '../judge/requests'
import { isReply } from '../protocol'
import type { ProgramNode, Step } from '../ring'
import { isSameList } from '../views'
import { causeIn, recurringFailure } from './calls'
import { ago, fate, type Finding } from './finding'
import { CREATE_HINT } from './start'
import { capitalized, code, fieldsText, listText, trigger } from './words'

const RECENT_ROUNDS = 4

export function wrongPointer(evidence: Evidence): Finding | null {
  for (const rule of [notJoined, deadNeighbor, ignoredSuccessor, ignoredPredecessor, splitRing, wrongList]) {
    const finding = rule(evidence)
    if (finding !== null) return finding
  }
  return null
}

const successorOf = ({ id, reported }: ProgramNode): Id => reported.successors[0] ?? id

type Pointer = 'predecessor' | 'successor'

const pointerIn = (state: Step['after'], kind: Pointer): Id | null =>
  (kind === 'predecessor' ? state?.predecessor : state?.successors[0]) ?? null

const changes = ({ before, after }: Step, kind: Pointer): boolean => pointerIn(before, kind) !== pointerIn(after, kind)

/** The steps since two nodes that disagree last changed the pointers between them. */
function stepsSince(evidence: Evidence, from: Id, to: Id): Step[] {
  const { steps } = evidence
  const last = lastOf(
    steps,
    (step) => (step.node === from && changes(step, 'successor')) || (step.node === to && changes(step, 'predecessor'))
  )
  return steps.filter(({ number }) => number > (last?.number ?? 0))
}

const firstTick = (steps: readonly Step[], id: Id): Step | undefined =>
  steps.find(({ node, call }) => node === id && call === null)

/** Of the steps that made the same change, the first since the ring's members last changed, or else the latest. */
const firstOnFinalRing = (evidence: Evidence, steps: readonly Step[]): Step | undefined =>
  steps.find(({ atMs }) => atMs > evidence.changedAtMs()) ?? steps.at(-1)

function notJoined(evidence: Evidence): Finding | null {
  const node = evidence.live().find(({ reported }) => reported.successors.length === 0)
  if (node === undefined) return null
  const { id, contact, startedAtMs } = node
  const steps = evidence.stepsOf(id)
  const opening = `${id} started ${ago(evidence, startedAtMs)} and still reports no successor.`
  const hint = 'To join, ask the contact for the owner of your own id, and make that node your successor.'
  const found = { rule: 'not-joined', nodes: contact === null ? [id] : [id, contact], hint, step: steps[0] }
  if (contact === null)
    return {
      ...found,
      text: `${opening} It has no contact, so it must create the ring.`,
      hint: CREATE_HINT
    }
  const [call] = evidence.callsOf(id)
  if (call === undefined) return { ...found, text: `${opening} It has sent nothing to its contact, ${contact}.` }
  const cause = causeIn(evidence, call.trace)
  const isOnlyTry = evidence.callsOf(id).every(({ trace }) => trace === call.trace)
  if (cause !== null && isOnlyTry && evidence.live().length < evidence.ring.nodes.size)
    return {
      ...found,
      step: lastOf(call.trace.steps, (one) => one.node === id),
      text: `${opening} ${cause.text} It never tried to join again.`,
      hint: 'A join can fail like any lookup. Try again on every tick until the node has a successor.'
    }
  if (cause !== null) return { ...found, ...cause, text: `${opening} ${cause.text}` }
  const step = lastOf(call.trace.steps, (one) => one.node === id && one.received.src !== id)
  if (step === undefined || step === steps[0])
    return {
      ...found,
      text: `${opening} It sent ${code(call.message.body.type)} to ${call.message.dest}, and got nothing back.`
    }
  return {
    ...found,
    step,
    text: `${opening} ${capitalized(trigger(step))}, it got ${fieldsText(step.received.body)} but did not join.`
  }
}

/** A dead predecessor comes first, because its node passes it on to others. */
function deadNeighbor(evidence: Evidence): Finding | null {
  for (const kind of ['predecessor', 'successor'] as const)
    for (const node of evidence.live()) {
      const { id } = node
      const dead = pointerIn(node.reported, kind)
      if (dead === null || evidence.isLive(dead)) continue
      const { sinceMs } = evidence.node(dead)
      const steps = evidence.stepsOf(id, sinceMs)
      const { predecessor, successors } = evidence.ideal(id)
      const expected = kind === 'predecessor' ? predecessor : (successors[0] as Id)
      const found = { rule: `dead-${kind}`, nodes: [id, dead], pointer: { kind, actual: dead, expected } }
      const opening = `${id} still names ${dead} as its ${kind}, which ${fate(evidence, dead)}.`
      const returns = steps.filter((step) => changes(step, kind) && pointerIn(step.after, kind) === dead)
      const [back] = returns
      if (back !== undefined && returns.some(({ atMs }) => atMs > evidence.atMs() - RECENT_ROUNDS * evidence.roundMs)) {
        const hint = 'A node that has failed must not come back from an old copy: your own, or that of a peer.'
        return { ...found, step: back, hint, text: `${opening} It keeps returning to it, first ${trigger(back)}.` }
      }
      const sinceReturn = steps.filter(({ number }) => number > (returns.at(-1)?.number ?? 0))
      const failed = sinceReturn.filter(
        ({ call, received }) => received.src === dead && call !== null && hasFailed(call)
      )
      const hint =
        kind === 'predecessor'
          ? 'Call the predecessor in every round, and forget it when the call fails.'
          : 'When a call to the successor fails, continue with the next entry of the successor list. If none is left, the node is its own successor.'
      const evidenceText =
        failed.length > 0
          ? `${plural(failed.length, 'request')} to it timed out, and changed nothing.`
          : `It has sent it no request since${back === undefined ? '' : ' it took it'}, so it cannot notice.`
      const step = failed[0] ?? firstTick(sinceReturn, id)
      return { ...found, step, hint, text: `${opening} ${evidenceText}` }
    }
  return null
}

/** An open interval, and a node in it that was not taken. */
type Ignored = readonly [from: Id, node: Id, to: Id]

/** Names the wrap past zero if the program takes closer nodes in other intervals, but never in one like these. */
function wrapNote({ steps }: Evidence, kind: Pointer, ignored: readonly Ignored[]): string {
  const [[from, closer, to] = ['', '', '']] = ignored
  if (from === to) return ` The interval (${from}, ${to}) is the whole ring.`
  const taken = steps.flatMap((step): Ignored[] => {
    const [old, next] = [pointerIn(step.before, kind), pointerIn(step.after, kind)]
    if (old === null || next === null || old === step.node) return []
    const [a, b] = kind === 'successor' ? [step.node, old] : [old, step.node]
    return between(a, next, b) ? [[a, next, b]] : []
  })
  const isCause =
    ignored.every(([a, , b]) => a >= b) &&
    taken.some(([a, , b]) => a < b) &&
    !taken.some(([a, node, b]) => a > b && node > a === closer > from)
  return isCause ? ` The interval (${from}, ${to}) wraps past zero.` : ''
}

function ignoredSuccessor(evidence: Evidence): Finding | null {
  const cases = evidence.live().flatMap((node) => {
    const successor = successorOf(node)
    const closer = evidence.node(successor).reported.predecessor
    return closer !== null && between(node.id, closer, successor) ? [{ id: node.id, successor, closer }] : []
  })
  if (cases[0] === undefined) return null
  const { id, successor, closer } = cases[0]
  const found = {
    rule: 'ignored-successor',
    nodes: [...new Set([id, successor, closer])],
    pointer: { kind: 'successor' as const, actual: successor, expected: closer },
    hint: 'Stabilize in every round: ask the successor for its predecessor, and take that node if it lies between you and the successor. This also applies to a node that is its own successor.'
  }
  const note = wrapNote(
    evidence,
    'successor',
    cases.map((one) => [one.id, one.closer, one.successor])
  )
  const opening =
    successor === id
      ? `${id} is still its own successor, although it knows ${closer} as its predecessor.`
      : `${id} keeps ${successor} as its successor, although ${successor}'s predecessor ${closer} lies between them.`
  const steps = stepsSince(evidence, id, successor).filter(({ node }) => node === id)
  const step = steps.find(({ received }) => received.src === successor && mentions(received.body, closer))
  if (step !== undefined)
    return { ...found, step, text: `${opening} It learned of ${closer} ${trigger(step)}, and did not take it.${note}` }
  const cause = recurringFailure(evidence, id, successor)
  if (cause !== null) return { ...found, ...cause, text: `${opening} ${cause.text}` }
  const tick = firstTick(steps, id)
  const reply = steps.find(
    ({ received, trace }) =>
      received.src === successor && isReply(received) && trace.root.dest === id && trace.kind === 'maintenance'
  )
  if (successor === id) return { ...found, step: tick, text: `${opening} Its ticks do not change that.${note}` }
  const detail =
    reply === undefined
      ? `On a tick, it does not ask ${successor} for anything.`
      : `${successor} does not name ${closer}: it answers ${code(reply.call?.message.body.type ?? '')} with ${fieldsText(reply.received.body)}.`
  return { ...found, step: reply ?? tick, text: `${opening} ${detail}` }
}

function ignoredPredecessor(evidence: Evidence): Finding | null {
  const cases = evidence.live().flatMap((node) => {
    const id = successorOf(node)
    const actual = evidence.node(id).reported.predecessor
    return id !== node.id && between(actual ?? id, node.id, id) ? [{ id, actual, closer: node.id }] : []
  })
  if (cases[0] === undefined) return null
  const { id, actual, closer } = cases[0]
  const found = {
    rule: 'ignored-predecessor',
    nodes: [id, closer],
    pointer: { kind: 'predecessor' as const, actual, expected: closer },
    hint: 'In every round, a node notifies its successor. The successor takes the sender as its predecessor if it has none, or if the sender lies between the current one and itself.'
  }
  const has = actual === null ? 'has no predecessor' : `keeps ${actual === id ? 'itself' : actual} as its predecessor`
  const opening = `${id} ${has}, although ${closer} ${actual === null ? '' : 'is closer and '}has it as its successor.`
  const steps = stepsSince(evidence, closer, id)
  const received = steps.filter((step) => step.node === id && step.received.src === closer && !isReply(step.received))
  const types = [...new Set(received.map((step) => code(step.received.body.type)))]
  const cause = recurringFailure(evidence, closer, id)
  if (cause !== null) return { ...found, ...cause, text: `${opening} ${cause.text}` }
  if (types.length === 0)
    return { ...found, step: firstTick(steps, closer), text: `${opening} On a tick, ${closer} sends it nothing.` }
  // A notification is the message that has set a predecessor elsewhere, or else one that needs no answer.
  const setters = new Set(
    evidence.steps.filter((one) => changes(one, 'predecessor')).map((one) => one.received.body.type)
  )
  const step =
    received.find((one) => setters.has(one.received.body.type)) ??
    received.find((one) => one.received.body.msg_id == null)
  const note =
    actual === null
      ? ''
      : wrapNote(
          evidence,
          'predecessor',
          cases.map((one) => [one.actual ?? one.id, one.closer, one.id])
        )
  if (step !== undefined) return { ...found, step, text: `${opening} It changed nothing ${trigger(step)}.${note}` }
  const text = `${opening} ${closer} sends it only ${types.join(' and ')}, and none of that changes its predecessor.`
  return { ...found, step: received[0], text }
}

const firstSuccessor = (evidence: Evidence, id: Id): Id | undefined =>
  evidence.stepsOf(id).find(({ after }) => after?.successors[0] !== undefined)?.after?.successors[0]

/** A live node that a step removed from the successor list when a call to another node had failed. */
function discardedSuccessor(evidence: Evidence, { node, call, received, before, after }: Step): Id | undefined {
  if (call === null || !isReply(received) || !hasFailed(call)) return undefined
  return before.successors.find(
    (one) => one !== node && one !== received.src && evidence.isLive(one) && after?.successors.includes(one) === false
  )
}

/** Every node agrees with its neighbors, but the successors do not form one ordered ring. */
function splitRing(evidence: Evidence): Finding | null {
  const wrong = evidence.live().filter((node) => successorOf(node) !== evidence.ideal(node.id).successors[0])
  const node = wrong.find((one) => successorOf(one) === one.id && one.contact !== null) ?? wrong[0]
  if (node === undefined) return null
  const { id, contact } = node
  const [actual, expected] = [successorOf(node), evidence.ideal(id).successors[0] as Id]
  const step = firstOnFinalRing(
    evidence,
    evidence.stepsOf(id).filter((one) => changes(one, 'successor') && pointerIn(one.after, 'successor') === actual)
  )
  const when = step === undefined ? '' : ` ${trigger(step)}`
  const [call] = evidence.callsOf(id)
  const cause = call === undefined || actual !== id ? null : causeIn(evidence, call.trace)
  const given = firstSuccessor(evidence, id) ?? id
  const pointer = { kind: 'successor' as const, actual, expected }
  const found = { rule: 'split-ring', step, nodes: [id, expected], pointer }
  if (actual === id && !evidence.isLive(given))
    return {
      ...found,
      text: `${id} is a ring of its own: it joined with ${given} as its only successor, which ${fate(evidence, given)}, and made itself its successor${when}.`,
      hint: 'A lookup can name a node that has crashed. Join only once the successor has answered with its list, and otherwise try again.'
    }
  const text =
    actual === id && contact !== null
      ? `${id} is a ring of its own: it made itself its successor${when}, although it was to join through ${contact}.`
      : `The successors do not form one ring in the order of the ids: ${id} took ${actual}${when}, but ${expected} comes first.`
  const hasCreated = evidence.live().some((one) => one.contact !== null && firstSuccessor(evidence, one.id) === one.id)
  if (hasCreated) {
    const hint = 'Only the first node creates a ring. Any other asks its contact for the owner of its own id.'
    return { ...found, hint, text: cause === null ? text : `${text} ${cause.text}` }
  }
  const loss = evidence.steps.find((one) => discardedSuccessor(evidence, one) !== undefined)
  if (loss === undefined) return { ...found, hint: '', text }
  return {
    ...found,
    step: loss,
    text: `${text} Earlier, ${trigger(loss)}, ${loss.node} removed ${discardedSuccessor(evidence, loss)} from its successor list, although that node is alive.`,
    hint: 'When a call fails, remove only the node that it went to. The rest of the list keeps the ring together.'
  }
}

/** Reports the list whose error is nearest to its head, since the others copy it. */
function wrongList(evidence: Evidence): Finding | null {
  const lists = evidence.live().flatMap(({ id, reported: { successors: actual } }) => {
    const expected = evidence.ideal(id).successors
    const at = expected.findIndex((one, i) => one !== actual[i])
    return isSameList(actual, expected) ? [] : [{ id, actual, expected, at: at === -1 ? expected.length : at }]
  })
  const [list] = lists.sort((a, b) => a.at - b.at)
  if (list === undefined) return null
  const { id, actual, expected, at } = list
  const entry = actual[at]
  const steps = evidence.stepsOf(id)
  const change = firstOnFinalRing(
    evidence,
    steps.filter(
      ({ before, after }) => !isSameList(before.successors, actual) && isSameList(after?.successors ?? [], actual)
    )
  )
  const source = change === undefined ? '' : `, ${trigger(change)}: ${fieldsText(change.received.body)}`
  const detail =
    entry === undefined
      ? `\`init\` asked for ${plural(evidence.ring.settings.successors, 'entry', 'entries')}, and it lists only ${plural(actual.length, 'distinct node')}.`
      : evidence.isLive(entry)
        ? `It made that list ${ago(evidence, change?.atMs ?? 0)}${source}.`
        : `${entry} ${fate(evidence, entry)}.`
  return {
    rule: entry === undefined ? 'short-list' : 'wrong-list',
    text: `${id}'s successor list is ${listText(actual)}, but should be ${listText(expected)}. ${detail}`,
    hint: "In every round, rebuild the list: the successor, then the successor's own list, cut to the requested length.",
    step: change,
    nodes: [id, ...expected]
  }
}
