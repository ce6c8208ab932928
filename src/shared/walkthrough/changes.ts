/** Explains single changes, for stepping through a live ring. Pointer changes get the steps of the walkthroughs. */
import type { HeldView } from '../api/held-messages'
import type { Batch } from '../api/stream'
import type { Recorded } from '../events'
import { arcLabel, between, type Id, nodeLabel } from '../ids'
import type { LabState } from '../model'
import { endsStep } from '../stepping'
import { plural } from '../util/words'
import { columnOf, keyName, pointerScene, successorList } from './close-ups'
import { copyListStep } from './membership'
import { fallBackStep, notifyStep } from './pointer-steps'
import { programStep } from './program'
import { code } from './pseudocode'
import { replayed } from './replay'
import { answerStep } from './request'
import { Script } from './script'
import { stabilizePhases } from './stabilize-steps'
import type { Arrow, Call, Code, EventOf, Step } from './types'
import { listed, nodesListed, verb } from './words'

type KeyEvent = EventOf<'record-written' | 'record-dropped'>

const MAX_CHIPS = 6

/** One step for each change in `batches`, which follow `state`. `delivered` are the messages that led to them. */
export function changeSteps(state: LabState, batches: readonly Batch[], delivered: readonly HeldView[]): Step[] {
  const all = batches.flatMap(({ events }) => events)
  const start = new Map(state.nodes.map((node) => [node.id, node]))
  const recorded = all.filter((event) => event.type === 'rpc')
  // A node updates its fingers from its successor list, so that is one change.
  const isImplied = (event: Recorded): boolean =>
    event.type === 'fingers-changed' &&
    all.some((other) => other.type === 'successors-changed' && other.node === event.node)
  return groupsOf(all.filter((event) => endsStep(event, start) && !isImplied(event))).flatMap((events) => {
    const first = events[0] as Recorded
    const ring = replayed(
      start,
      all.filter(({ seq }) => seq < first.seq)
    )
    const joining = all.filter(
      (event) =>
        event.type === 'node-state' && event.after === 'joining' && 'node' in first && event.node === first.node
    )
    const calls = [...recorded, ...unfinishedCause(first, recorded, delivered)]
    const span = {
      ring,
      states: [state] as const,
      events: [...events, ...joining],
      calls,
      missingCalls: 0,
      isComplete: true
    }
    const script = new Script(span, null, first.atMs)
    if (state.settings.program === true) programStep(script, events)
    else addStep(script, events)
    return script.steps.map((step) => ({ ...step, id: `change-${first.seq}-${step.id}` }))
  })
}

/** Groups the events that make one change: a join's two pointers, or the keys of one message. */
function groupsOf(events: readonly Recorded[]): Recorded[][] {
  const groups: Recorded[][] = []
  for (const event of events) {
    const isJoin = event.type === 'predecessor-changed' && event.cause === 'join'
    const belongs = ([first]: readonly Recorded[]): boolean =>
      first !== undefined &&
      'node' in first &&
      'node' in event &&
      first.node === event.node &&
      (isJoin ? first.type === 'successors-changed' : 'key' in event && first.type === event.type)
    const group = groups.find(belongs)
    if (group !== undefined) group.push(event)
    else groups.push([event])
  }
  return groups
}

/** A call is recorded when its reply arrives. Until then, the delivered request stands in for it, with `seq` 0. */
function unfinishedCause(event: Recorded, recorded: readonly Call[], delivered: readonly HeldView[]): Call[] {
  const { by, atMs } = event
  if (by === undefined || by.rpc === 0 || !('node' in event) || recorded.some(({ rpc }) => rpc === by.rpc)) return []
  // A slow notification may have been delivered in an earlier step, but its event names the sender.
  const isNotified = event.type === 'predecessor-changed' && event.cause === 'notify'
  const message = isNotified
    ? { from: event.after, to: event.node, method: 'notify' }
    : delivered.filter(({ to, isAnswer, trace }) => to === event.node && !isAnswer && trace?.trace === by.trace).at(-1)
  if (message === undefined) return []
  const { from, to, method } = message
  return [
    { type: 'rpc', seq: 0, atMs, rpc: by.rpc, trace: by.trace, from, to, method, startedMs: atMs, tookMs: 0, ok: true }
  ]
}

function addStep(script: Script, events: readonly Recorded[]): void {
  const [event, second] = events as [Recorded, Recorded?]
  if (event.type === 'lookup') answerStep(script, event.lookup)
  else if (event.type === 'successors-changed' && second?.type === 'predecessor-changed')
    copyListStep(script, event, second)
  else if (event.type === 'successors-changed') listStep(script, event)
  else if (event.type === 'predecessor-changed' && event.cause === 'notify')
    notifyStep(script, event, between(event.before, event.after, event.node) ? event.after : event.before)
  else if (event.type === 'predecessor-changed') predecessorStep(script, event)
  else if (event.type === 'fingers-changed') fingerStep(script, event)
  else if (event.type === 'view-changed') viewStep(script, event)
  else keyStep(script, events as readonly KeyEvent[])
}

function listStep(script: Script, event: EventOf<'successors-changed'>): void {
  const { node, before, after, cause } = event
  const [old = node, head = node] = [before[0], after[0]]
  if (old !== head && (cause === 'dead' || cause === 'leave')) return fallBackStep(script, event, old)
  if (old !== head && cause === 'stabilize' && between(node, head, old))
    return script.inOrder(...stabilizePhases(script, event, head))
  script.apply([event])
  const calls = script.causeOf(event)
  const added = after.filter((id) => !before.includes(id) && script.ring.has(id))
  const { title, entries } = successorList(script, node, before)
  const list = {
    title,
    entries: entries.map((entry) => (added.includes(entry.node) ? { ...entry, state: 'new' as const } : entry))
  }
  script.add({
    id: 'list',
    title: 'A successor list changes',
    what: `${nodeLabel(node)} updates its successor list${added.length === 0 ? '' : `, which now includes ${nodesListed(added)}`}.`,
    why: 'Each list is copied from the next node, so changes travel backwards around the ring.',
    scene: pointerScene(script, { nodes: [node, head], subject: node, changes: [event], message: calls[0], list }),
    code: code('stabilize', node, ['list']),
    calls
  })
}

function predecessorStep(script: Script, event: EventOf<'predecessor-changed'>): void {
  script.apply([event])
  const { node, after } = event
  script.add({
    id: 'predecessor',
    title: 'A predecessor changes',
    what:
      after === node
        ? `${nodeLabel(node)} is now its own predecessor.`
        : `${nodeLabel(node)} takes ${nodeLabel(after)} as its predecessor.`,
    why: 'A node owns the keys between its predecessor and itself.',
    scene: pointerScene(script, { nodes: [after, node], subject: node, changes: [event] }),
    code: null
  })
}

function fingerStep(script: Script, event: EventOf<'fingers-changed'>): void {
  script.apply([event])
  const { node, before, after } = event
  const added = after.filter((span) => span.node !== node && !before.some((old) => old.node === span.node))
  script.add({
    id: 'fingers',
    title: 'Fingers change',
    what: `${nodeLabel(node)} updates its finger table${added.length === 0 ? '' : `, which now points to ${nodesListed(added.map((span) => span.node))}`}.`,
    why: 'Fingers are shortcuts. A stale one only costs hops.',
    scene: { marked: [node], fingers: { node, chosen: added[0]?.to ?? null } },
    code: code('periodicCatchUp', node, ['fingers']),
    calls: script.causeOf(event)
  })
}

function viewStep(script: Script, event: EventOf<'view-changed'>): void {
  const { node, start, end, members } = event
  const others = members.slice(1)
  const columns = members.map((id) => columnOf(script, id, node, id === node ? 'owner' : 'replica'))
  script.add({
    id: 'view',
    title: 'A replica set changes',
    what: `${nodeLabel(node)} serves ${arcLabel(start, end)}${others.length === 0 ? ' alone' : `, with ${verb(others.length, 'copies', 'a copy')} on ${nodesListed(others)}`}.`,
    why: event.lossy
      ? 'Too many of the old replicas are dead, so writes may be missing.'
      : 'The old replicas agreed on this, so the range never has two owners.',
    scene: {
      marked: members,
      ranges: [[start, end]],
      closeUp: { heading: `Keys in ${arcLabel(start, end)}`, columns, arrows: [] }
    },
    code: code('agree', null, ['install']),
    calls: script.causeOf(event)
  })
}

function keyStep(script: Script, events: readonly KeyEvent[]): void {
  const [first] = events as [KeyEvent]
  const { node } = first
  const names = events.map(({ key, keyId }) => keyName({ key, id: keyId }))
  const calls = script.causeOf(first)
  const call = calls.find(({ to }) => to === node)
  const sender = call?.from
  const isDropped = first.type === 'record-dropped'
  const isRequest = first.cause === 'put' || first.cause === 'delete'
  const state = isDropped ? 'dropped' : 'arriving'
  const own = {
    ...columnOf(script, node, node),
    chips: names.slice(0, MAX_CHIPS).map((text) => ({ text, state, from: 0 }) as const),
    isOptional: false
  }
  const senders = sender === undefined || isDropped ? [] : [columnOf(script, sender, null, 'sender')]
  const arrows = senders.map((): Arrow => ({
    from: 0,
    to: 1,
    label: call?.method ?? '',
    side: 'above',
    state: 'message'
  }))
  const keys = listed(names.slice(0, 2), names.length)
  script.add({
    id: 'keys',
    title: isDropped ? 'Copies are dropped' : isRequest ? 'The owner stores a write' : 'Keys are copied',
    tally: plural(names.length, 'key'),
    what: `${nodeLabel(node)} ${isDropped ? 'drops' : 'stores'} ${first.cause === 'delete' ? 'a tombstone for ' : ''}${keys}${senders.length === 0 ? '' : `, sent by ${nodeLabel(sender as Id)}`}.`,
    why: isDropped
      ? first.cause === 'handed-off'
        ? 'It is no longer a replica of that range.'
        : first.cause === 'expired'
          ? 'The record has expired.'
          : 'The tombstone has been kept long enough, so it is collected.'
      : isRequest
        ? 'It acknowledges the write when enough replicas have it.'
        : 'A replica keeps the newest version of each key that it is sent.',
    scene: {
      marked: [node, ...(sender === undefined ? [] : [sender])],
      closeUp: {
        heading: plural(names.length, 'key'),
        columns: [...senders, own],
        arrows,
        moreChips: Math.max(0, names.length - MAX_CHIPS)
      }
    },
    code: isDropped ? null : isRequest ? code('write', node, ['store']) : copyCode(call),
    calls
  })
}

/** The pseudocode that sent a record; null if its call was not recorded. */
function copyCode(call: Call | undefined): Code | null {
  if (call === undefined) return null
  return call.method === 'replicate' ? code('write', call.from, ['replicate']) : code('reconcile', call.from, ['copy'])
}
