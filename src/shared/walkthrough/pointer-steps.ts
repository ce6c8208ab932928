/** Steps in which pointers change. Each function adds its step only if the recording has the event. */
import { nodeMsOf, type Recorded } from '../model/events'
import { between, type Id, nodeLabel } from '../ring/ids'
import { result } from '../narration/caption'
import { listOf } from '../narration/fold'
import { plural, shortTime } from '../util/words'
import { narrationScene, requestsOf } from './close-ups'
import { code } from './pseudocode'
import type { Script } from './script'
import type { Call, EventOf, Step } from './types'
import { nodesListed, unique, verb } from '../wording/lists'

export type HeadChange = EventOf<'successors-changed'>

/** The changes of a node's first successor. */
export const headChanges = (script: Script, fits: (event: HeadChange) => boolean): HeadChange[] =>
  script.all('successors-changed', (event) => event.before[0] !== event.after[0] && fits(event))

export const inStartOrder = (calls: readonly Call[]): Call[] => unique(calls).sort((a, b) => a.startedMs - b.startedMs)

/** A node accepts a new predecessor, on notify. */
export function notifyStep(script: Script, event: EventOf<'predecessor-changed'> | undefined, id = 'notify'): void {
  if (event === undefined) return
  script.apply([event])
  const { node, before, after } = event
  const [me, old, sender] = [node, before, after].map(nodeLabel)
  const isCloser = between(before, after, node)
  const [cause] = script.causeOf(event)
  // The message arrived, even if its sender had stopped waiting for the reply.
  const message = cause === undefined ? undefined : { ...cause, ok: true }
  // The sender's query before the notification, and the receiver's check of its old predecessor.
  const queries = script.calls(
    ['neighbours'],
    (call) =>
      call.trace === event.by?.trace &&
      (call.from === node || (call.from === after && call.to === node)) &&
      !script.isListed(call)
  )
  const isUnaware = script.isUp(before) && script.ring.get(before)?.successors[0] === node && before !== node
  const wraps = isCloser && before > node ? ' The interval wraps past zero.' : ''
  const reason = isCloser ? `${sender} is between ${old} and ${me}.${wraps}` : `${me} has found ${old} down.`
  const nodes = isCloser ? [before, after, node] : [after, before, node]
  script.add({
    id,
    title: isCloser ? 'Notify the successor' : 'Notify the new successor',
    what: `${sender} notifies ${me}, and ${me} accepts it as its predecessor.`,
    why: !isCloser
      ? script.ring.get(after)?.successors[0] === node
        ? `Both nodes now skip ${old}, so this gap is closed.`
        : ''
      : isUnaware
        ? `${old} does not know yet: its successor is still ${me}.`
        : `A node always accepts a closer predecessor.`,
    scene: narrationScene(script, { nodes, changes: [event], messages: requestsOf(message) }),
    code: code('notify', node, [isCloser ? 'closer' : 'down'], before === node ? `${me} was alone.` : reason),
    calls: inStartOrder([...queries, ...script.causeOf(event)])
  })
}

/** A node drops a successor that is down or has left. */
export function fallBackStep(script: Script, event: HeadChange | undefined): void {
  if (event === undefined) return
  const { node, before } = event
  const [old = node, next = node] = [before[0], event.after[0]]
  const hasLeft = event.cause === 'leave'
  script.apply([event])
  const [me, dropped] = [node, old].map(nodeLabel)
  const calls = hasLeft
    ? unique([...script.causeOf(event), ...script.calls(['leaving'], ({ from }) => from === old)])
    : script.causeOf(event).filter(({ to }) => to === old || to === next)
  const size = script.last.settings.successors
  const isNode = script.ring.has(next) || script.isUp(next)
  const change =
    next === node ? 'is now alone' : isNode ? `makes ${nodeLabel(next)} its successor` : 'has no successor left'
  script.add({
    id: 'fall-back',
    title: hasLeft ? 'Neighbours link up' : 'Fall back to the next successor',
    what: hasLeft ? `${dropped} says that it is leaving, so ${me} ${change}.` : `${me} drops ${dropped} and ${change}.`,
    why: hasLeft
      ? `So ${me} does not have to wait for a timeout.`
      : script.partition === null
        ? 'This is why a node keeps a successor list, not a single successor.'
        : 'It skips every node that it cannot reach, just as it would after a crash.',
    scene: narrationScene(script, {
      nodes: isNode ? [node, old, next] : [node, old],
      changes: [event],
      messages: hasLeft ? requestsOf(calls.find(({ to }) => to === node)) : [],
      beat: { kind: 'successor', node, peer: next, list: listOf(before, script.world) }
    }),
    code: hasLeft
      ? code('leave', old, ['announce'])
      : code(
          'stabilize',
          node,
          ['drop'],
          `A list of ${size} survives ${plural(size - 1, 'adjacent crash', 'adjacent crashes')}.`
        ),
    calls
  })
}

/** Other nodes find out that `node` is down. */
export function detectStep(script: Script, node: Id): void {
  const verdicts = script.all('peer-dead', (event) => event.peer === node && event.evidence !== 'told')
  const [before, after] = script.neighboursOf(node)
  const first = verdicts.find((event) => event.node === before || event.node === after) ?? verdicts[0]
  if (first === undefined) return
  script.apply([first])
  const witnesses = unique(verdicts.map((event) => event.node))
  const isRefused = first.evidence === 'refused'
  const afterMs = nodeMsOf(first) - nodeMsOf(script.all('node-state', (event) => event.node === node)[0] ?? first)
  const nodes = first.node === before || first.node === after ? [before, node, after] : [first.node, node]
  script.add({
    id: 'detect',
    title: isRefused ? 'Connections are refused' : 'Calls time out',
    tally: plural(witnesses.length, 'node'),
    what: `${nodeLabel(first.node)} notices after ${shortTime(afterMs)}: ${nodeLabel(node)} ${isRefused ? 'refuses connections' : 'does not answer'}.`,
    why: isRefused
      ? 'Without a firewall, a refusal proves that the process is gone. Each node finds out for itself.'
      : 'Silence proves nothing: the node may be slow or cut off, and may return.',
    ...verdictParts(script, first, nodes)
  })
}

/** The picture, the pseudocode and the failed calls by which a node found a peer down. */
export function verdictParts(
  script: Script,
  { node: from, peer: to, evidence, seq, atMs }: EventOf<'peer-dead'>,
  nodes: readonly Id[]
): Pick<Step, 'scene' | 'code' | 'calls'> {
  const isRefused = evidence === 'refused'
  const failed = script.span.calls.filter(
    (call) => call.from === from && call.to === to && !call.ok && call.startedMs <= atMs
  )
  // A probe only opens a connection, so the recording has its verdict but no call.
  const probe: Call = {
    type: 'rpc',
    seq,
    atMs,
    from,
    to,
    method: 'probe',
    startedMs: atMs,
    tookMs: 0,
    ok: false,
    error: evidence
  }
  return {
    scene: narrationScene(script, { nodes, messages: requestsOf({ ...probe, method: evidence }) }),
    code: code('detect', from, [isRefused ? 'refused' : 'silent']),
    calls: isRefused || failed.length === 0 ? [...failed, probe] : failed
  }
}

/** All remaining changes to successor lists and fingers, as one wave. */
export function catchUpStep(script: Script, subject: Id | null): void {
  const rest = script.pending
  script.apply(rest.filter(({ type }) => type !== 'rpc' && type !== 'stabilized' && type !== 'health-changed'))
  const byLive = <E extends { node: Id }>(events: E[]): E[] => events.filter(({ node }) => script.isUp(node))
  const lists = byLive(rest.filter((event) => event.type === 'successors-changed'))
  const fingers = byLive(rest.filter((event) => event.type === 'fingers-changed'))
  const [listNodes, fingerNodes] = [unique(lists.map(({ node }) => node)), unique(fingers.map(({ node }) => node))]
  if (listNodes.length + fingerNodes.length === 0) return
  const marked = unique([...listNodes, ...fingerNodes])
  const calls = unique(lists.flatMap((event) => script.causeOf(event)))
  const wave = listNodes.flatMap((node) => {
    const from = script.ring.get(node)?.successors[0]
    return from === undefined || from === node ? [] : [[from, node] as const]
  })
  const counts = [
    ...(listNodes.length === 0 ? [] : [plural(listNodes.length, 'successor list')]),
    ...(fingerNodes.length === 0 ? [] : [plural(fingerNodes.length, 'finger table')])
  ]
  script.add({
    id: 'catch-up',
    title: 'Lists and fingers catch up',
    tally: plural(marked.length, 'node'),
    what: `${counts.join(' and ')} ${verb(listNodes.length + fingerNodes.length, 'catch', 'catches')} up.`,
    why: 'Each list is copied from the next node, so changes travel backwards. Stale fingers cost hops.',
    atMs: Math.max(...[...lists, ...fingers].map(({ atMs }) => atMs)),
    scene: { marked: subject === null ? marked : [...marked, subject], wave, text: ['Updated', ...counts] },
    code: code(calls.some(({ method }) => method === 'changed') ? 'catchUp' : 'periodicCatchUp', null, [
      ...(lists.length > 0 ? ['list'] : []),
      ...(fingers.length > 0 ? ['fingers'] : [])
    ]),
    calls
  })
}

/** Describes a change of a successor or predecessor; null for any other event. */
export function pointerChange(script: Script, event: Recorded): string | null {
  if (event.type !== 'predecessor-changed' && event.type !== 'successors-changed') return null
  const isList = event.type === 'successors-changed'
  const [before = '', after = ''] = isList ? [event.before[0], event.after[0]] : [event.before, event.after]
  if (before === after) return null
  const [old, next] = [before, after].map(isList ? script.entryLabel : nodeLabel)
  const change = event.cause === 'join' ? `= ${next}` : `${old} → ${next}`
  return `${isList ? 'successor' : 'predecessor'} of ${nodeLabel(event.node)}${event.cause === 'join' ? ' ' : ': '}${change}`
}

/** Repeats the pointer changes in the order of their steps, and says what became of the keys, as slow motion does. */
export function summaryStep(script: Script, subject: Id, events: readonly (Recorded | undefined)[]): void {
  const changes = [...events]
    .sort((a, b) => (a?.seq ?? 0) - (b?.seq ?? 0))
    .flatMap((event) => (event === undefined ? [] : (pointerChange(script, event) ?? [])))
  if (!script.span.isComplete) return
  const { narration } = script
  if (narration.isOverlapping === true && narration.keys !== null) {
    const [what, why] = result(narration)
    const atMs = script.span.events.at(-1)?.atMs ?? 0
    return script.add({
      id: 'summary',
      title: 'Summary',
      what,
      why,
      atMs,
      scene: narrationScene(script, {}),
      code: null
    })
  }
  if (changes.length === 0) return
  const nodes = events.flatMap((event) => (event !== undefined && 'node' in event ? [event.node] : []))
  script.add({
    id: 'summary',
    title: 'Summary',
    what: `${plural(changes.length, 'pointer')} changed, at ${nodesListed(nodes)}.`,
    why:
      narration.keys === null
        ? 'Each node changed only its own pointers. No node directs the others.'
        : result(narration).join(' ').trim(),
    scene: {
      marked: [...nodes, subject],
      text: ['Pointers, in order', ...changes.map((text, i) => `${i + 1}. ${text}`)]
    },
    code: null
  })
}
