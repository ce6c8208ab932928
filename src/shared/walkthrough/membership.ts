/**
 * The steps of a join, a crash, a leave, a hang and a resume. If another action overlaps, a transfer or a new owner could
 * belong to either, so only the summary says what became of the keys.
 */
import type { Recorded } from '../model/events'
import { arcLabel, type Id, idLabel, inArc, nodeLabel } from '../ring/ids'
import { listOf } from '../narration/fold'
import { plural } from '../util/words'
import { lookupMessages, narrationScene, requestsOf } from './close-ups'
import { migrateStep, replicatePhases, restoreStep, switchStep, takeOverStep, transfers, viewOver } from './key-steps'
import { catchUpStep, detectStep, fallBackStep, headChanges, notifyStep, summaryStep } from './pointer-steps'
import { code } from './pseudocode'
import type { Phase, Script } from './script'
import { stabilizePhases } from './stabilize-steps'
import type { EventOf, NodeSubject } from './types'
import { nodesListed } from '../wording/lists'

/** Adds the steps of a change to one node's membership. */
export function membershipSteps(script: Script, { kind, node, seq }: NodeSubject): void {
  script.action = { kind, actor: node }
  script.apply(script.all('node-state', (event) => event.seq === seq))
  if (kind !== 'crash' && kind !== 'hang' && !script.isOverlapping) script.interruptWith(replicatePhases(script))
  if (kind === 'join') joinSteps(script, node)
  else if (kind === 'resume') resumeSteps(script, node)
  else if (kind === 'leave') leaveSteps(script, node)
  else failureSteps(script, node, kind)
}

function joinSteps(script: Script, node: Id): void {
  const list = script.all('successors-changed', (event) => event.node === node && event.cause === 'join')[0]
  const pred = script.all('predecessor-changed', (event) => event.node === node && event.cause === 'join')[0]
  if (list === undefined || pred === undefined) return
  const nodes = [pred.after, node, list.after[0] as Id]
  const [before, me, after] = nodes.map(nodeLabel)
  const range = arcLabel(pred.after, list.after[0] as Id)
  const lookups = script.calls(['route'], (call) => call.from === node && call.startedMs <= list.atMs)
  const last = lookups.at(-1)
  const messages = lookupMessages(lookups, range)
  const isLocal = lookups.length <= 1 && lookups.every(({ to }) => nodes.includes(to))
  script.add({
    id: 'find',
    title: 'Find the position',
    what: `${me} looks up its own id, and finds its successor ${after}.`,
    why: script.alone(`Unlike in the paper, the answer also names its predecessor, ${before}.`),
    ...(last === undefined ? {} : { atMs: last.atMs }),
    scene: isLocal
      ? narrationScene(script, { nodes, messages })
      : { marked: [...nodes, ...lookups.map(({ to }) => to)], messages },
    code: code(
      'join',
      node,
      ['find'],
      last === undefined ? undefined : `It queried ${nodesListed(lookups.map(({ to }) => to))} for ${idLabel(node)}.`
    ),
    calls: lookups
  })
  copyListStep(script, list, pred)
  arrivalSteps(script, node, [list, pred])
}

/** A joining node sets its own pointers. */
export function copyListStep(
  script: Script,
  list: EventOf<'successors-changed'>,
  pred: EventOf<'predecessor-changed'>
): void {
  const { node } = list
  const nodes = [pred.after, node, list.after[0] as Id]
  const [before, me, after] = nodes.map(nodeLabel)
  script.apply([
    list,
    pred,
    ...script.all('node-state', (event) => event.node === node && event.after === 'joining').slice(0, 1)
  ])
  const calls = script.causeOf(list)
  script.add({
    id: 'copy-list',
    title: 'Copy the successor list',
    what: `${me} takes ${after} as its successor, and ${before} as its predecessor.`,
    why: `It copies the successor list of ${before}. ${script.alone('So far, only its own pointers have changed.')}`,
    scene: narrationScene(script, {
      nodes,
      changes: [list, pred],
      messages: requestsOf(calls[0]),
      beat: { kind: 'successor', node, peer: list.after[0], list: listOf(list.after, script.world) }
    }),
    code: code('join', node, ['copy']),
    calls: [...calls, ...script.calls(['nudge'], ({ from }) => from === node)]
  })
}

function resumeSteps(script: Script, node: Id): void {
  const [before] = script.neighboursOf(node)
  const wasDropped = script.ring.get(before)?.successors[0] !== node
  script.add({
    id: 'resume',
    title: 'It answers again',
    what: `${nodeLabel(node)} answers again, and still has its keys.`,
    why: script.alone(
      wasDropped
        ? 'The ring has closed without it, so it returns much as a new node would.'
        : `${nodeLabel(before)} still points to it.`
    ),
    scene: narrationScene(script, {}),
    code: null
  })
  if (!script.isOverlapping) script.apply(script.all('successors-changed', (event) => event.node === node))
  arrivalSteps(script, node, [])
}

/** The ring takes in a node that already has pointers. `own` are the events that set them. */
function arrivalSteps(script: Script, node: Id, own: EventOf<'successors-changed' | 'predecessor-changed'>[]): void {
  const notified = script.all(
    'predecessor-changed',
    (event) => event.after === node && event.node !== node && event.cause === 'notify'
  )[0]
  const [adopted] = headChanges(
    script,
    (event) => event.after[0] === node && event.node !== node && event.cause === 'stabilize'
  )
  const handOffs = transfers(script, ({ to, end, cause }) => to === node && end === node && cause === 'join').slice(
    0,
    1
  )
  const view = viewOver(script, node, (owner) => owner === node)
  const previous = handOffs[0]?.from ?? ownerBefore(script, node)
  const pointers = stabilizePhases(script, adopted)
  const keys: Phase[] = script.isOverlapping
    ? []
    : [
        [handOffs[0]?.atMs, () => migrateStep(script, node, handOffs)],
        [view?.atMs, () => (previous === undefined ? undefined : switchStep(script, node, view, previous))]
      ]
  script.inOrder(
    [notified?.atMs, () => notifyStep(script, notified)],
    // Without an announcement, the predecessor waits for its timer, whereas the keys move at once.
    ...(script.last.settings.periodicOnly === true ? [...keys, ...pointers] : [...pointers, ...keys])
  )
  catchUpStep(script, node)
  summaryStep(script, node, [...own, notified, adopted])
}

/** The other node that served the position `id` at the start. */
const ownerBefore = (script: Script, id: Id): Id | undefined =>
  [...script.span.ring.values()].find(
    (node) =>
      node.id !== id && node.state === 'running' && node.servedFrom !== null && inArc(node.servedFrom, id, node.id)
  )?.id

function failureSteps(script: Script, node: Id, kind: 'crash' | 'hang'): void {
  const pointers = script.live.filter((id) => script.ring.get(id)?.successors.includes(node) === true).length
  script.add({
    id: 'fail',
    title: kind === 'crash' ? 'The node crashes' : 'The node hangs',
    what: `${nodeLabel(node)} ${kind === 'crash' ? 'crashes without warning' : 'hangs: it accepts connections, but answers nothing'}.`,
    why:
      script.live.length === 0
        ? 'It was the last node.'
        : `It is still in ${plural(pointers, 'successor list')}, and no node knows yet.`,
    scene: narrationScene(script, {}),
    code: null
  })
  detectStep(script, node)
  const { changes, phases } = linkUp(script, node)
  const view = viewOver(script, node, (owner) => owner !== node)
  // A transfer that had begun before belongs to an earlier crash.
  const begun = new Set(script.all('transfer', ({ phase }) => phase === 'started').map(({ transfer }) => transfer))
  const copied = transfers(script, ({ moved, from, transfer }) => moved > 0 && from !== node && begun.has(transfer))
  const takeOver: Phase = [view?.atMs, () => takeOverStep(script, node, view)]
  // The next owner begins to copy the range at once, and usually finishes before the replicas have voted.
  const early = copied.filter(({ seq }) => seq < (view?.seq ?? 0))
  const keyPhases: Phase[] = early.some(({ start, end }) => inArc(start, node, end))
    ? [[early.at(-1)?.atMs, () => restoreStep(script, node, early)], takeOver]
    : [takeOver, [view && Math.max(view.atMs, copied.at(-1)?.atMs ?? 0), () => restoreStep(script, node, copied)]]
  script.inOrder(...phases, ...(script.isOverlapping ? [] : keyPhases))
  catchUpStep(script, null)
  summaryStep(script, node, changes)
}

/** The two changes by which the neighbours of a node that is gone point to each other, and their steps. */
function linkUp(script: Script, node: Id): { changes: (Recorded | undefined)[]; phases: Phase[] } {
  const [dropped] = headChanges(
    script,
    (event) =>
      event.before[0] === node &&
      !event.after.includes(node) &&
      script.isUp(event.node) &&
      (event.cause !== 'stabilize' || !script.isOverlapping)
  )
  const notified = script.all('predecessor-changed', (event) => event.before === node && event.cause === 'notify')[0]
  return {
    changes: [dropped, notified],
    phases: [
      [dropped?.atMs, () => fallBackStep(script, dropped)],
      [notified?.atMs, () => notifyStep(script, notified)]
    ]
  }
}

function leaveSteps(script: Script, node: Id): void {
  const [{ keys = script.ring.get(node)?.keys ?? 0 } = {}] = script.all('node-state', (event) => event.node === node)
  const calls = script.calls(['retire'], ({ from }) => from === node)
  script.add({
    id: 'leave',
    title: 'The node prepares to leave',
    what: `${nodeLabel(node)} is about to leave. ${script.alone(`It owns ${plural(keys, 'key')}.`)}`.trim(),
    why: script.live.every((id) => id === node)
      ? 'It is the last node, so no other can take its keys.'
      : 'Unlike a node that crashes, it hands over its range first, and then tells its neighbours.',
    scene: narrationScene(script, {}),
    code: code('leave', node, calls.length === 0 ? [] : ['retire']),
    calls
  })
  if (!script.isOverlapping) {
    migrateStep(
      script,
      node,
      transfers(script, ({ from, cause }) => from === node && cause === 'leave')
    )
    switchStep(
      script,
      node,
      viewOver(script, node, (owner) => owner !== node),
      node
    )
    script.apply(script.all('node-state', (event) => event.node === node && event.before === 'leaving'))
  }
  const { changes, phases } = linkUp(script, node)
  script.inOrder(...phases)
  catchUpStep(script, null)
  summaryStep(script, node, changes)
}
