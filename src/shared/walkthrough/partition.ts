/** The steps of a partition, and of its healing. */
import { nodeMsOf, type Recorded } from '../model/events'
import { outdatedNodes } from '../model/settled'
import { between, type Id, nodeLabel } from '../ring/ids'
import type { Sides } from '../narration/ring-state'
import { cutTopic } from '../narration/topic'
import { count, plural, shortTime } from '../util/words'
import { narrationScene, sidesScene } from './close-ups'
import { movedBy, transferCalls, transferLines, transfers, transferScene } from './key-steps'
import {
  catchUpStep,
  fallBackStep,
  type HeadChange,
  headChanges,
  notifyStep,
  summaryStep,
  verdictParts
} from './pointer-steps'
import { code } from './pseudocode'
import { replayed, type Ring } from './replay'
import type { Script } from './script'
import { isMerge, mergePhase, stabilizePhases } from './stabilize-steps'
import { nodesListed, unique, verb } from '../wording/lists'

const MAX_LINES = 4

/** "7 and 3 nodes", or "9 nodes and 1 node". */
const sizes = (sides: Sides): string =>
  sides.some(({ length }) => length === 1)
    ? sides.map(({ length }) => plural(length, 'node')).join(' and ')
    : `${sides.map(({ length }) => count(length)).join(' and ')} nodes`

const pendingPointers = (script: Script, beforeSeq = Infinity): Recorded[] =>
  script.pending.filter(
    ({ type, seq }) => seq < beforeSeq && (type === 'successors-changed' || type === 'predecessor-changed')
  )

/** The node before the cut that the close-ups follow. */
const actorOfCut = ({ keys, world }: Script, sides: Sides): Id =>
  cutTopic('partition', sides, keys?.followed?.map(({ id }) => id) ?? [], world)?.actor ?? ''

/** Adds the steps of a partition. */
export function partitionSteps(script: Script, sides: Sides): void {
  script.partition = { sides, isCut: true }
  const subject = actorOfCut(script, sides)
  script.action = { kind: 'partition', actor: subject }
  script.add({
    id: 'cut',
    title: 'The network is cut',
    what: `The network splits into sides of ${sizes(sides)}.`,
    why: 'Messages between the sides are lost. No node is told.',
    scene: narrationScene(script, {}),
    code: null
  })
  // The close-ups follow one cut. A node that is cut off alone has no side to link up with, but its predecessor has.
  const isAlone = sides.some((side) => side.length === 1 && side[0] === subject)
  cutSteps(script, isAlone ? (script.ring.get(subject)?.predecessor ?? subject) : subject)
  if (script.isOverlapping) return endSteps(script)
  if (ringsStep(script, sides) && script.span.isComplete) writesStep(script)
}

/** `node` gives up on its successor, and links up with the next node on its own side. */
function cutSteps(script: Script, node: Id): void {
  const before = [...(script.ring.get(node)?.successors ?? [])]
  const [lost = node] = before
  const [, next] = script.neighboursOf(node)
  const verdicts = script.all(
    'peer-dead',
    (event) => event.evidence === 'timeout' && script.areApart(event.node, event.peer)
  )
  const verdict = verdicts.find((event) => event.node === node && event.peer === lost)
  if (verdict === undefined) return
  script.apply([verdict])
  script.add({
    id: 'detect',
    title: 'Calls across the cut fail',
    tally: plural(unique(verdicts.map((event) => event.node)).length, 'node'),
    what: `After ${shortTime(nodeMsOf(verdict) - nodeMsOf(script.all('health-changed')[0] ?? verdict))}, ${nodeLabel(node)} gives up on ${nodeLabel(lost)}, its successor.`,
    why: 'A node cannot tell a partition from a failure, so each side treats the other as down.',
    ...verdictParts(script, verdict, next === node ? [node, lost] : [node, lost, next])
  })
  const [linked] = headChanges(script, (event) => event.node === node && event.after[0] === next)
  if (linked === undefined || next === node) return
  script.apply(pendingPointers(script, linked.seq + 1))
  // The node may have tried several successors in turn. The close-up shows the net change.
  fallBackStep(script, { ...linked, before })
  notifiedStep(script, linked)
}

/**
 * After a node has changed its successor, that successor accepts it as its predecessor. In the other ring, the node may
 * first move on to a closer one.
 */
function notifiedStep(script: Script, { node, after, seq }: HeadChange): void {
  const [next = node] = after
  const isSuccessor = (id: Id): boolean => id === next || (script.areApart(node, id) && between(node, id, next))
  const [notified] = script.all(
    'predecessor-changed',
    (event) => event.seq > seq && isSuccessor(event.node) && event.after === node && event.cause === 'notify'
  )
  if (notified === undefined) return
  script.apply(pendingPointers(script, notified.seq))
  notifyStep(script, notified)
}

/** One line for each of `nodes` whose successor differs between two rings. */
function newSuccessors(script: Script, before: Ring, after: Ring, nodes: readonly Id[]): string[] {
  return nodes.flatMap((id) => {
    const [old, next] = [before.get(id)?.successors[0], after.get(id)?.successors[0]]
    if (old === next || old === undefined || next === undefined) return []
    return [`successor of ${nodeLabel(id)}: ${script.entryLabel(old)} → ${script.entryLabel(next)}`]
  })
}

/** The sides whose nodes point to each other as a ring of their own. */
const ringsAmong = (sides: Sides, ring: Ring): Sides =>
  sides.filter((side) => side.length > 1 && outdatedNodes(side.flatMap((id) => ring.get(id) ?? [])).size === 0)

/** Returns whether any side has become a ring. */
function ringsStep(script: Script, sides: Sides): boolean {
  const changes = pendingPointers(script)
  const end = replayed(script.ring, changes)
  const closed = ringsAmong(sides, end)
  const areAllClosed = closed.length === sides.filter(({ length }) => length > 1).length
  if (closed.length === 0 || !(areAllClosed || script.span.isComplete)) return false
  script.apply(changes)
  const links = newSuccessors(script, script.span.ring, script.ring, closed.flat())
  script.add({
    id: 'rings',
    title: closed.length === 1 ? 'The ring closes' : `${closed.length === 2 ? 'Two' : closed.length} rings`,
    tally: plural(links.length, 'link'),
    what:
      closed.length === sides.length
        ? 'Each side closes into a ring of its own.'
        : `The ${verb(closed.length, 'sides', 'side')} of ${sizes(closed)} ${verb(closed.length, 'close')} into a ring.`,
    why: 'The same happens at every cut. Each ring looks complete to its own nodes.',
    scene: { marked: sides.flat(), ...sidesScene(sides), text: ['New successors', ...links.slice(0, MAX_LINES)] },
    code: code('stabilize', null, ['drop'])
  })
  return true
}

function writesStep(script: Script): void {
  const { health, keys, atMs, settings } = script.last
  const sides = health.sides ?? []
  if (sides.length === 0 || sides.some(({ writes }) => writes === undefined)) return
  const lines = sides.map(
    ({ nodes, writes = 0 }) => `${plural(nodes.length, 'node')}: ${count(writes)} of ${plural(keys, 'key')}`
  )
  const shares = sides
    .slice(0, 2)
    .map(({ nodes, writes = 0 }) => `the side of ${count(nodes.length)} can write ${plural(writes, 'key')}`)
  script.add({
    id: 'writes',
    title: 'Which side can write',
    tally: plural(keys, 'key'),
    what: `Now ${shares.join(', and ')}.`,
    why:
      (settings.replicas ?? 1) > 1
        ? 'By default, a write needs most of the key’s copies, so the sides cannot disagree.'
        : 'With one copy, a key can be written only on the side of its owner.',
    atMs,
    scene: {
      marked: sides.flatMap(({ nodes }) => nodes),
      sides,
      text: ['Writable keys', ...lines.slice(0, MAX_LINES)]
    },
    code: code('quorum', null, ['count'])
  })
}

/** Adds the steps that follow the end of a partition. */
export function healSteps(script: Script, sides: Sides): void {
  script.partition = { sides, isCut: false }
  script.action = { kind: 'heal', actor: actorOfCut(script, sides) }
  const rings = ringsAmong(sides, script.ring).length
  script.add({
    id: 'heal',
    title: 'The network heals',
    what: `Messages pass between the sides of ${sizes(sides)} again.`,
    why:
      rings > 1
        ? 'The rings are still separate, and stabilization alone would never join them.'
        : 'No node is told. Each finds out when a call succeeds.',
    scene: { marked: sides.flat(), ...sidesScene(sides) },
    code: null
  })
  mergeSteps(script, sides)
  if (script.isOverlapping) return endSteps(script)
  reconcileStep(script)
  catchUpStep(script, null)
}

/** What remains to be said if another action overlaps. */
function endSteps(script: Script): void {
  catchUpStep(script, null)
  summaryStep(script, script.action.actor, [])
}

/** The first cut to close, in close-ups, and then all of them. */
function mergeSteps(script: Script, sides: Sides): void {
  const crossings = headChanges(
    script,
    ({ node, after: [next = node] }) => script.areApart(node, next) && script.isUp(next)
  )
  const adoptions = crossings.filter(
    ({ node, before, after, cause }) => cause === 'stabilize' && between(node, after[0] ?? node, before[0] ?? node)
  )
  const [first] = adoptions
  if (first === undefined) return
  if (!isMerge(script, first)) contactSteps(script, first.seq)
  script.apply(pendingPointers(script, first.seq))
  script.inOrder(...stabilizePhases(script, first))
  notifiedStep(script, first)
  script.apply([...headChanges(script, () => true), ...script.all('predecessor-changed')])
  const links = newSuccessors(script, script.span.ring, script.ring, sides.flat())
  const nodes = unique(crossings.map(({ node }) => node))
  script.add({
    id: 'merge',
    title: 'The rings merge',
    tally: plural(nodes.length, 'node'),
    what: `${nodesListed(nodes)} ${verb(nodes.length, 'find')} a successor on the other side.`,
    why: 'Lookups and stabilization close the other cuts too, until there is one ring.',
    scene: { marked: nodes, text: ['New successors', ...links.slice(0, MAX_LINES)] },
    code: code(adoptions.every((event) => isMerge(script, event)) ? 'merge' : 'stabilize', null, ['adopt']),
    calls: unique(crossings.flatMap((event) => script.causeOf(event)))
  })
}

/** The rings first touch when a node notifies a node of the other ring, even one that is not a closer successor. */
function contactSteps(script: Script, beforeSeq: number): void {
  const [event] = script.all(
    'predecessor-changed',
    (one) => one.seq < beforeSeq && script.areApart(one.node, one.after) && one.cause === 'notify'
  )
  if (event === undefined) return
  const round = { ...event, node: event.after }
  if (isMerge(script, round)) script.inOrder(mergePhase(script, round, event.node))
  notifyStep(script, event, 'contact')
}

function reconcileStep(script: Script): void {
  const compared = transfers(script)
  if (compared.length === 0) return
  script.apply(compared)
  const moved = movedBy(compared)
  script.add({
    id: 'reconcile',
    title: 'Copies are reconciled',
    tally: plural(moved, 'copy', 'copies'),
    what: `Owners make ${plural(compared.length, 'comparison')} with returning replicas, and send ${plural(moved, 'key')}.`,
    why: 'Only the records that differ are sent, and the newer version wins.',
    scene: {
      marked: compared.flatMap(({ from, to }) => [from, to]),
      text: [`${plural(moved, 'key')} sent`, ...transferLines(compared)],
      ...transferScene(compared)
    },
    code: code('reconcile', null, moved > 0 ? ['compare', 'copy'] : ['compare']),
    calls: transferCalls(script, compared)
  })
}
