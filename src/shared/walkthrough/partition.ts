/** The steps of a partition, and of its healing. */
import { type Id, nodeLabel } from '../ids'
import { count, plural, shortTime } from '../util/words'
import { movedBy, transferCalls, transferLines, transfers } from './key-steps'
import { catchUpStep, headChanges } from './pointer-steps'
import { code } from './pseudocode'
import { replayed, type Ring } from './replay'
import type { Script } from './script'
import { isClosed } from './span'
import { nodesListed, unique, verb } from './words'

type Sides = readonly (readonly Id[])[]

const MAX_LINES = 4

const sideViews = (sides: Sides): { nodes: Id[] }[] => sides.map((nodes) => ({ nodes: [...nodes] }))
const sideOf = (sides: Sides, node: Id): number => sides.findIndex((side) => side.includes(node))
const sizes = (sides: Sides): string => sides.map(({ length }) => count(length)).join(' and ')

/** Adds the steps of a partition that began at `fromMs`. */
export function partitionSteps(script: Script, sides: Sides, fromMs: number): void {
  const scene = { marked: sides.flat(), sides: sideViews(sides) }
  script.add({
    id: 'cut',
    title: 'The network is cut',
    what: `The network splits into sides of ${sizes(sides)} nodes.`,
    why: 'Messages between the sides are lost. No node has crashed, and none knows yet.',
    scene,
    code: null
  })
  const crosses = (a: Id, b: Id): boolean => sideOf(sides, b) >= 0 && sideOf(sides, a) !== sideOf(sides, b)
  const verdicts = script.all('peer-dead', ({ node, peer }) => crosses(node, peer))
  const [first] = verdicts
  if (first === undefined) return
  script.apply([first])
  const pairs = unique(verdicts.map(({ node, peer }) => `${nodeLabel(node)} gives up on ${nodeLabel(peer)}`))
  script.add({
    id: 'detect',
    title: 'Who lost whom',
    tally: plural(unique(verdicts.map(({ node }) => node)).length, 'node'),
    what: `After ${shortTime(first.atMs - fromMs)}, ${pairs[0]}.`,
    why: 'A node cannot tell a partition from a failure, so each side treats the other as down.',
    scene: { ...scene, text: ['Calls time out', ...pairs.slice(0, MAX_LINES)] },
    code: code('detect', first.node, ['silent']),
    calls: script.span.calls.filter(({ from, to, ok, atMs }) => !ok && atMs <= first.atMs && crosses(from, to))
  })
  if (ringsStep(script, sides) && script.span.isComplete) writesStep(script)
}

/** One line for each of `nodes` whose successor differs between two rings. */
function newSuccessors(before: Ring, after: Ring, nodes: readonly Id[]): string[] {
  return nodes.flatMap((id) => {
    const [old, next] = [before.get(id)?.successors[0], after.get(id)?.successors[0]]
    if (old === next || old === undefined || next === undefined) return []
    return [`successor of ${nodeLabel(id)}: ${nodeLabel(old)} → ${nodeLabel(next)}`]
  })
}

/** Returns whether any side has become a ring. */
function ringsStep(script: Script, sides: Sides): boolean {
  const changes = script.pending.filter(({ type }) => type === 'successors-changed' || type === 'predecessor-changed')
  const end = replayed(script.ring, changes)
  const closed = sides.filter((side) => side.length > 1 && isClosed(end, side))
  const isSettled = closed.length === sides.filter(({ length }) => length > 1).length
  if (closed.length === 0 || !(isSettled || script.span.isComplete)) return false
  const before = script.ring
  script.apply(changes)
  const links = newSuccessors(before, script.ring, closed.flat())
  script.add({
    id: 'rings',
    title: closed.length === 1 ? 'The ring closes' : `${closed.length === 2 ? 'Two' : closed.length} rings`,
    tally: plural(links.length, 'link'),
    what:
      closed.length === sides.length
        ? 'Each side closes into a ring of its own.'
        : `The ${verb(closed.length, 'sides', 'side')} of ${sizes(closed)} nodes ${verb(closed.length, 'close')} into a ring.`,
    why: 'Nodes skip the successors that they cannot reach, just as they do after a crash.',
    scene: { marked: sides.flat(), sides: sideViews(sides), text: ['New successors', ...links.slice(0, MAX_LINES)] },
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
        ? 'A key can be written only where a quorum of its replicas is, so the sides cannot disagree.'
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
  const rings = sides.filter((side) => side.length > 1 && isClosed(script.ring, side)).length
  script.add({
    id: 'heal',
    title: 'The network heals',
    what: `Messages pass between the sides of ${sizes(sides)} nodes again.`,
    why:
      rings > 1
        ? 'The rings are still separate, and stabilization alone would never join them.'
        : 'No node is told. Each finds out when a call succeeds.',
    scene: { marked: sides.flat(), sides: sideViews(sides) },
    code: code('merge', null, ['probe'])
  })
  const crossings = headChanges(
    script,
    ({ node, after }) => sideOf(sides, node) !== sideOf(sides, after[0] ?? node) && script.isUp(after[0] ?? '')
  )
  const [first] = crossings
  if (first !== undefined) {
    const before = script.ring
    script.apply([...headChanges(script, () => true), ...script.all('predecessor-changed')])
    const links = newSuccessors(before, script.ring, sides.flat())
    const nodes = unique(crossings.map(({ node }) => node))
    script.add({
      id: 'merge',
      title: 'The rings merge',
      tally: plural(nodes.length, 'node'),
      what: `${nodesListed(nodes)} ${verb(nodes.length, 'find')} a successor on the other side.`,
      why: 'Each node keeps probing the peers that it gave up on, so the rings rejoin at every cut.',
      scene: {
        marked: nodes,
        text: ['New successors', ...links.slice(0, MAX_LINES)]
      },
      code: code('merge', first.node, ['merge']),
      calls: unique(crossings.flatMap((event) => script.causeOf(event)))
    })
  }
  const compared = transfers(script)
  if (compared.length > 0) {
    script.apply(compared)
    const copied = compared.filter(({ moved }) => moved > 0)
    script.add({
      id: 'reconcile',
      title: 'Copies are reconciled',
      tally: plural(movedBy(copied), 'copy', 'copies'),
      what: `Owners make ${plural(compared.length, 'comparison')} with returning replicas, and send ${plural(movedBy(copied), 'key')}.`,
      why: 'Only the records that differ are sent, and the newer version wins.',
      scene: {
        marked: compared.flatMap(({ from, to }) => [from, to]),
        text: [`${plural(movedBy(copied), 'key')} sent`, ...transferLines(copied)]
      },
      code: code('reconcile', null, copied.length > 0 ? ['compare', 'copy'] : ['compare']),
      calls: transferCalls(script, compared)
    })
  }
  catchUpStep(script, null)
}
