/** Steps in which keys are copied or change owner. Each function adds its step only if the recording has the event. */
import { arcLabel, type Id, inArc, nodeLabel } from '../ring/ids'
import type { Narration } from '../model/schemas/narration'
import { narrationCaption } from '../narration/caption'
import { covers } from '../narration/fold'
import { areKeysLost, servingOwner } from '../narration/frame'
import { keyCount, theKeys } from '../narration/keys'
import { count, plural } from '../util/words'
import { narrationScene, requestsOf } from './close-ups'
import { voteCalls } from './narrated'
import { code } from './pseudocode'
import type { Phase, Script } from './script'
import type { Call, EventOf, Scene } from './types'
import { listed, unique, verb } from '../wording/lists'

type Transfer = EventOf<'transfer'>
type ViewChange = EventOf<'view-changed'>

/** The finished transfers that satisfy `fits`. */
export const transfers = (script: Script, fits: (event: Transfer) => boolean = () => true): Transfer[] =>
  script.all('transfer', (event) => event.phase === 'committed' && fits(event))

export const movedBy = (events: readonly Transfer[]): number => events.reduce((sum, { moved }) => sum + moved, 0)

/** The calls that compared and copied the records of these transfers. */
export const transferCalls = (script: Script, events: readonly Transfer[]): Call[] =>
  script.calls(['branches', 'fetch', 'push'], (call) => events.some(({ by }) => by?.trace === call.trace))

type Flight = NonNullable<Scene['flights']>[number]

/** More transfers than this would crowd the ring. */
const MAX_FLIGHTS = 4

/** The keys that each node sent to each other node, most first. */
function flightsOf(events: readonly Transfer[]): Flight[] {
  const flights = new Map<string, Flight>()
  for (const { from, to, moved } of events)
    if (moved > 0) flights.set(from + to, { from, to, keys: moved + (flights.get(from + to)?.keys ?? 0) })
  return [...flights.values()].sort((a, b) => b.keys - a.keys)
}

/** The largest transfers on the ring: the keys in flight, and exactly the ranges that they belong to. */
export function transferScene(events: readonly Transfer[]): Required<Pick<Scene, 'flights' | 'ranges'>> {
  const flights = flightsOf(events).slice(0, MAX_FLIGHTS)
  const drawn = events.filter(
    ({ from, to, moved }) => moved > 0 && flights.some((one) => one.from === from && one.to === to)
  )
  return { flights, ranges: [...new Map(drawn.map(({ start, end }) => [start + end, [start, end] as const])).values()] }
}

/** The first view in which a node that satisfies `fits` serves the position `id`. */
export const viewOver = (script: Script, id: Id, fits: (node: Id) => boolean): ViewChange | undefined =>
  script.all('view-changed', (event) => inArc(event.start, id, event.end) && fits(event.node))[0]

/** A narration with the keys on their way, if one of these transfers has moved keys of its range. */
function whileCopying(narration: Narration, events: readonly Transfer[]): Narration {
  const transfer = events.find((event) => event.moved > 0 && covers(narration, event))
  if (transfer === undefined) return narration
  const { from, to, moved } = transfer
  const push = { from, to, sentMs: 0, isWhole: moved >= keyCount(narration) }
  return { ...narration, push, beat: { kind: 'copying', node: from, peer: to } }
}

/** The close-up in which the keys of a range arrive at a new holder. */
function copyScene(script: Script, whole: Narration, calls: readonly Call[], transfer?: Transfer): Scene {
  const { from, to } = whole.push ?? transfer ?? {}
  const push = calls.find((call) => call.method === 'push' && call.from === from && call.to === to && call.ok)
  return narrationScene(script, { whole, messages: requestsOf(push) })
}

/** The moment at which the subject's range gets its new owner, with the words and the close-up of slow motion. */
function ownerParts(
  script: Script,
  view: ViewChange
): { narration: Narration; what: string; why: string; scene: Scene } {
  const whole = script.narrationOf(script.keys)
  const narration: Narration = { ...whole, beat: { kind: 'owner', node: view.node } }
  const [what, why] = narrationCaption(narration)
  return { narration, what, why, scene: narrationScene(script, { whole, beat: narration.beat }) }
}

/** The owner of the subject's range copies it to the nodes that will hold it. */
export function migrateStep(script: Script, subject: Id, events: readonly Transfer[]): void {
  const [first] = events
  if (first === undefined) return
  script.apply(events)
  const isLeave = first.from === subject
  const moved = movedBy(events.filter(({ to }) => to === first.to))
  const total = events.filter(({ to }) => to === first.to).reduce((sum, event) => sum + event.total, 0)
  const [from, to] = [nodeLabel(first.from), nodeLabel(first.to)]
  const range = arcLabel(first.start, first.end)
  const calls = transferCalls(script, events)
  const copying = whileCopying(script.narrationOf(script.keys), events)
  const [, successor] = script.neighboursOf(subject)
  const isCopy = isLeave && first.brings === 'copies' && first.to !== successor && copying.members.includes(successor)
  const keys = copying.push?.isWhole === true && copying.push.to === first.to ? theKeys(copying) : plural(moved, 'key')
  script.add({
    id: 'migrate',
    title: 'Keys migrate',
    tally: plural(moved, 'key'),
    what:
      total === 0
        ? `${from} has no keys in ${range} to copy to ${to}.`
        : moved === 0
          ? `${from} finds that ${to} already has the ${plural(total, 'key')} in ${range}.`
          : `${from} copies ${keys} to ${to}.`,
    why: isCopy
      ? `Its successor is already a replica, so the new copies go to ${to}.`
      : servingOwner(copying) === first.from
        ? `${from} keeps serving the range until the copy is complete.`
        : '',
    scene: {
      ...copyScene(script, copying, calls, first),
      ...(movedBy(events) === 0 ? {} : transferScene(events))
    },
    code: isLeave
      ? code('leave', first.from, ['copy'])
      : code('handOff', first.from, ['copy'], shareNote(script, total)),
    calls
  })
}

/** Compares the keys that move with the expected number under `hash mod N`, where a key stays with probability 1 / N. */
function shareNote(script: Script, total: number): string | undefined {
  const { keys } = script.span.states[0]
  const moved = Math.round(keys * (1 - 1 / script.live.length))
  return total === 0 || moved <= total
    ? undefined
    : `Only ${count(total)} of ${plural(keys, 'key')} ${verb(total, 'change')} owner. With hash mod N, about ${count(moved)} would.`
}

/** The calls with which the old members of a range agreed on a view. */
function agreementCalls(script: Script, view: ViewChange, { firstMembers }: Narration): Call[] {
  const [votes, cause] = [voteCalls(view, script.span.calls), script.causeOf(view)]
  // A node that is left alone has agreed with no other node.
  const isAgreed = cause.length > 0 || votes.some(({ ok, to }) => ok && firstMembers.includes(to))
  return isAgreed ? unique([...votes, ...cause]) : []
}

/** Applies a view, with the changes of served ranges and of the subject's state that came with it. */
function applyView(script: Script, view: ViewChange, subject: Id): void {
  const served = script.all('served-changed', ({ seq }) => seq <= view.seq + 1)
  script.apply([
    view,
    ...served,
    ...script.all('node-state', ({ node, before }) => node === subject && before === 'joining')
  ])
}

/** After a join or a leave, the range's members agree on its new owner. */
export function switchStep(script: Script, subject: Id, view: ViewChange | undefined, previous: Id): void {
  if (view === undefined) return
  applyView(script, view, subject)
  // A node that returns from a hang may propose the view itself.
  const proposer = script.causeOf(view)[0]?.from ?? view.node
  const { narration, what, why, scene } = ownerParts(script, view)
  if (servingOwner(narration) !== view.node) return
  const calls = agreementCalls(script, view, narration)
  const agreement =
    narration.firstMembers.length > 1 && (narration.waived ?? []).length === 0
      ? 'The holders agreed on it, so the range never has two owners.'
      : 'The switch is one atomic decision, so the range never has two owners.'
  script.add({
    id: 'switch',
    title: 'Ownership switches',
    what,
    why: (narration.waived ?? []).length > 0 ? why : `${agreement} ${why}`.trim(),
    scene,
    code:
      proposer === previous
        ? code(previous === subject ? 'leave' : 'handOff', previous, ['switch'])
        : code('agree', proposer, ['install']),
    calls
  })
}

/** Another node serves the range of a node that is down, or the range stays without an owner. */
export function takeOverStep(script: Script, subject: Id, view: ViewChange | undefined): void {
  const lost = script.all('keys-lost', ({ node }) => node === subject).reduce((sum, event) => sum + event.keys, 0)
  if (view === undefined) return script.span.isComplete ? waitStep(script, subject, lost) : undefined
  applyView(script, view, subject)
  const { narration, what, why, scene } = ownerParts(script, view)
  if (servingOwner(narration) !== view.node) return
  const isEmpty = ![...narration.holders, ...narration.firstMembers].includes(view.node)
  const total = narration.keys?.whole ?? narration.keys?.total ?? script.span.ring.get(subject)?.keys ?? 0
  script.add({
    id: 'take-over',
    title: areKeysLost(narration) ? 'Its keys are lost' : isEmpty ? 'The successor takes over' : 'A replica takes over',
    tally: plural(total, 'key'),
    what,
    why: why === '' && total === 0 ? 'The range was empty, so nothing is lost.' : why,
    scene,
    code: code('takeOver', view.node, [isEmpty ? 'empty' : 'replica']),
    calls: agreementCalls(script, view, narration)
  })
}

function waitStep(script: Script, subject: Id, lost: number): void {
  if (script.ring.get(subject)?.state !== 'hung' || script.keys === null || script.all('peer-dead').length === 0) return
  const whole = script.narrationOf(script.keys)
  if (whole.servingSide !== null) return
  const range = arcLabel(whole.start, whole.subject)
  script.add({
    id: 'take-over',
    title: 'Its range waits',
    tally: plural(keyCount(whole), 'key'),
    what: `No node has taken over ${range}${lost > 0 ? `, so ${plural(lost, 'key')} ${verb(lost, 'are', 'is')} out of reach` : ''}.`,
    why: `${nodeLabel(subject)} may still be alive, and a takeover needs a majority of the range's holders.`,
    scene: narrationScene(script, { whole }),
    code: code('takeOver', null, ['wait'])
  })
}

/** Owners replace the replicas that were on a node that is down. */
export function restoreStep(script: Script, subject: Id, events: readonly Transfer[]): void {
  if (events.length === 0) return
  script.apply(events)
  const copying = whileCopying(script.narration, events)
  const isShown = events.some((event) => covers(copying, event))
  const calls = transferCalls(script, events)
  const replicas = plural(movedBy(events), 'new copy', 'new copies')
  const flights = flightsOf(events)
  const copyings = flights.map(
    ({ from, to, keys }) => `${nodeLabel(from)} copies ${plural(keys, 'key')} to ${nodeLabel(to)}`
  )
  script.add({
    id: 'restore',
    title: 'Copies are restored',
    tally: plural(movedBy(events), 'copy', 'copies'),
    what: flights.length > 3 ? `Owners make ${replicas}.` : `${listed(copyings)}.`,
    why: `Every range that had a copy on ${nodeLabel(subject)} gets one on another node.`,
    scene: {
      ...(!isShown
        ? { marked: events.flatMap(({ from, to }) => [from, to]), text: [replicas, ...transferLines(events)] }
        : copyScene(script, copying, calls)),
      ...transferScene(events)
    },
    code: code('replicate', flights.length === 1 ? (flights[0]?.from ?? null) : null, ['copy']),
    calls
  })
}

/** A join or a leave changes the replicas of a followed key, whose owner stays. */
export function replicatePhases(script: Script): Phase[] {
  const range = script.replicated
  if (range === null) return []
  const [event] = transfers(script, ({ start, end, moved }) => moved > 0 && inArc(start, range.end, end))
  return event === undefined ? [] : [[event.atMs, () => replicateStep(script, [event])]]
}

function replicateStep(script: Script, events: readonly Transfer[]): void {
  script.apply(events)
  const copying = whileCopying(script.narration, events)
  if (copying.push === null) return
  const [what, why] = narrationCaption(copying)
  const calls = transferCalls(script, events)
  script.add({
    id: 'replicate',
    title: 'A replica is replaced',
    tally: plural(movedBy(events), 'key'),
    what,
    why,
    scene: { ...copyScene(script, copying, calls), ...transferScene(events) },
    code: code('replicate', copying.push.from, ['copy']),
    calls
  })
}

/** One line for each of the largest transfers. */
export const transferLines = (events: readonly Transfer[]): string[] =>
  transferScene(events).flights.map(
    ({ from, to, keys }) => `${nodeLabel(from)} → ${nodeLabel(to)}: ${plural(keys, 'key')}`
  )
