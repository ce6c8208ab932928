/** Steps in which pointers change. Each function adds its step only if the recording has the event. */
import type { Recorded } from '../events'
import { between, type Id, nodeLabel } from '../ids'
import { plural, shortTime } from '../util/words'
import { keyName, pointerScene, replyTo, requestOf, successorList } from './close-ups'
import { code } from './pseudocode'
import type { Script } from './script'
import type { Call, EventOf } from './types'
import { listed, nodesListed, unique, verb } from './words'

type HeadChange = EventOf<'successors-changed'>

/** The changes of a node's first successor. */
export const headChanges = (script: Script, fits: (event: HeadChange) => boolean): HeadChange[] =>
  script.all('successors-changed', (event) => event.before[0] !== event.after[0] && fits(event))

/** A node accepts a new predecessor, on notify. */
export function notifyStep(script: Script, event: EventOf<'predecessor-changed'> | undefined, subject: Id): void {
  if (event === undefined) return
  script.apply([event])
  const { node, before, after } = event
  const [me, old, sender] = [node, before, after].map(nodeLabel)
  const isCloser = between(before, after, node)
  const calls = script.causeOf(event)
  // The message arrived, even if its sender had stopped waiting for the reply.
  const message = calls[0] === undefined ? undefined : { ...calls[0], ok: true }
  const isUnaware = script.isUp(before) && script.ring.get(before)?.successors[0] === node && before !== node
  const wraps = isCloser && before > node ? ' The interval wraps past zero.' : ''
  const reason = isCloser ? `${sender} is between ${old} and ${me}.${wraps}` : `${me} has found ${old} down.`
  const nodes = isCloser ? [before, after, node] : [after, before, node]
  script.add({
    id: 'notify',
    title: isCloser ? 'Notify the successor' : 'Notify the new successor',
    what: `${sender} notifies ${me}, and ${me} accepts it as its predecessor.`,
    why: !isCloser
      ? `Both sides now skip ${old}, so the ring is closed again.`
      : isUnaware
        ? `${old} does not know yet: its successor is still ${me}.`
        : `A node always accepts a closer predecessor.`,
    scene: pointerScene(script, { nodes, subject, changes: [event], message }),
    code: code('notify', node, [isCloser ? 'closer' : 'down'], before === node ? `${me} was alone.` : reason),
    calls
  })
}

/** A node learns of a closer successor, and adopts it. */
export function stabilizeStep(script: Script, event: HeadChange | undefined, subject: Id): void {
  if (event === undefined) return
  const { node, by } = event
  const [old = node, next = node] = [event.before[0], event.after[0]]
  const round = script.calls(
    ['neighbours'],
    (call) => call.from === node && call.trace === by?.trace && call.startedMs <= event.atMs
  )
  if (old !== node) learnStep(script, [node, next, old], round, subject)
  script.apply([event])
  const [me, source, found] = [node, old, next].map(nodeLabel)
  const calls = round.filter(({ to }) => to === next)
  script.add({
    id: 'stabilize',
    title: 'The predecessor stabilizes',
    what: `${me} asks ${found} for its successor list, and makes it its successor.`,
    why: 'A node adopts a closer successor only after that node has answered.',
    scene: pointerScene(script, { nodes: [node, next, old], subject, changes: [event], message: calls[0] }),
    code: code(
      'stabilize',
      node,
      ['adopt'],
      old === node ? `${me} was alone.` : `${found} is between ${me} and ${source}.`
    ),
    calls
  })
}

/** How `node` heard of `next` from its successor `old`: by a query in `round`, or else by an announcement. */
function learnStep(script: Script, nodes: readonly [Id, Id, Id], round: readonly Call[], subject: Id): void {
  const [node, , old] = nodes
  const [me, found, source] = nodes.map(nodeLabel)
  const query = round.find(({ to }) => to === old)
  if (query !== undefined) {
    const hints = script.calls(['changed', 'nudge'], ({ to, rpc }) => to === node && rpc === query.parent)
    return script.add({
      id: 'ask',
      title: 'Ask the successor',
      what: `${me} asks ${source} for its predecessor, and ${source} replies ${found}.`,
      why:
        hints.length === 0
          ? 'This is stabilization: every node asks its successor periodically.'
          : 'A message prompted this round; in the paper, it would wait for its timer.',
      atMs: query.atMs,
      scene: pointerScene(script, { nodes, subject, exchange: [requestOf(query), replyTo(query, `pred = ${found}`)] }),
      code: code('stabilize', node, ['query']),
      calls: [...hints, query]
    })
  }
  const roundMs = round[0]?.startedMs ?? -1
  const announced = script
    .calls(['changed'], (call) => call.from === old && call.to === node && call.startedMs <= roundMs)
    .at(-1)
  if (announced === undefined) return
  script.add({
    id: 'announce',
    title: 'The successor announces it',
    what: `${source} announces to ${me} that its predecessor is now ${found}.`,
    why: `In the paper, ${me} finds out later, by asking in its next stabilization round.`,
    atMs: announced.startedMs,
    scene: pointerScene(script, { nodes, subject, exchange: [requestOf(announced)] }),
    code: code('announce', old, ['announce']),
    calls: [announced]
  })
}

/** A node drops a successor that is down or has left. */
export function fallBackStep(script: Script, event: HeadChange | undefined, subject: Id): void {
  if (event === undefined) return
  const { node, before } = event
  const [old = node, next = node] = [before[0], event.after[0]]
  const hasLeft = event.cause === 'leave'
  script.apply([event])
  const [me, dropped] = [node, old].map(nodeLabel)
  const calls = script.causeOf(event)
  const size = script.last.settings.successors
  const isNode = script.ring.has(next) || script.isUp(next)
  const change =
    next === node ? 'is now alone' : isNode ? `makes ${nodeLabel(next)} its successor` : 'has no successor left'
  script.add({
    id: 'fall-back',
    title: hasLeft ? 'Neighbours link up' : 'Fall back to the next successor',
    what: hasLeft ? `${dropped} says that it is leaving, so ${me} ${change}.` : `${me} drops ${dropped} and ${change}.`,
    why: hasLeft
      ? 'No node has to wait for a timeout.'
      : 'This is why a node keeps a successor list, not a single successor.',
    scene: pointerScene(script, {
      nodes: isNode ? [node, old, next] : [node, old],
      subject,
      changes: [event],
      message: hasLeft ? calls[0] : undefined,
      list: successorList(script, node, before)
    }),
    code: hasLeft
      ? code('leave', old, ['announce'])
      : code(
          'stabilize',
          node,
          ['drop'],
          `A list of ${size} survives ${plural(size - 1, 'adjacent crash', 'adjacent crashes')}.`
        ),
    calls: hasLeft ? script.calls(['leaving'], ({ from }) => from === old) : calls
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
  const failed = script.span.calls.filter(({ to, ok }) => to === node && !ok)
  const afterMs = first.atMs - (script.ring.get(node)?.sinceMs ?? first.atMs)
  const nodes = first.node === before || first.node === after ? [before, node, after] : [first.node, node]
  const message = { from: first.node, to: node, method: isRefused ? 'refused' : 'timeout', ok: false }
  script.add({
    id: 'detect',
    title: isRefused ? 'Connections are refused' : 'Calls time out',
    tally: plural(witnesses.length, 'node'),
    what: `${nodeLabel(first.node)} notices after ${shortTime(afterMs)}: ${nodeLabel(node)} ${isRefused ? 'refuses connections' : 'does not answer'}.`,
    why: isRefused
      ? 'A refusal proves that the process is gone. Each node finds out for itself.'
      : 'Silence proves nothing: the node may be slow or cut off, and may return.',
    scene: pointerScene(script, { nodes, subject: node, message }),
    code: code('detect', first.node, [isRefused ? 'refused' : 'silent']),
    calls: failed
  })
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
    why: 'Each list is copied from the next node, so changes travel backwards. A stale finger only costs hops.',
    atMs: Math.max(...[...lists, ...fingers].map(({ atMs }) => atMs)),
    scene: { marked: subject === null ? marked : [...marked, subject], wave, text: ['Updated', ...counts] },
    code: code(script.last.settings.periodicOnly === true ? 'periodicCatchUp' : 'catchUp', null, [
      ...(lists.length > 0 ? ['list'] : []),
      ...(fingers.length > 0 ? ['fingers'] : [])
    ]),
    calls
  })
}

/** Describes a change of a successor or predecessor; null for any other event. */
export function pointerChange(event: Recorded): string | null {
  if (event.type !== 'predecessor-changed' && event.type !== 'successors-changed') return null
  const isList = event.type === 'successors-changed'
  const [before = '', after = ''] = isList ? [event.before[0], event.after[0]] : [event.before, event.after]
  if (before === after) return null
  const change = event.cause === 'join' ? `= ${nodeLabel(after)}` : `${nodeLabel(before)} → ${nodeLabel(after)}`
  return `${isList ? 'successor' : 'predecessor'} of ${nodeLabel(event.node)}${event.cause === 'join' ? ' ' : ': '}${change}`
}

/** Repeats the pointer changes in the order of their steps, and says what became of the subject's keys. */
export function summaryStep(
  script: Script,
  subject: Id,
  events: readonly (Recorded | undefined)[],
  owner: Id | null
): void {
  const changes = [...events]
    .sort((a, b) => (a?.seq ?? 0) - (b?.seq ?? 0))
    .flatMap((event) => (event === undefined ? [] : (pointerChange(event) ?? [])))
  if (changes.length === 0 || !script.span.isComplete) return
  const { total = 0, keys = [] } = script.keys ?? {}
  const lost = script.all('keys-lost', ({ node }) => node === subject).reduce((sum, event) => sum + event.keys, 0)
  const hasMoved = owner !== null && total > 0 && lost === 0
  const fate = hasMoved
    ? `, and ${plural(total, 'key')} moved to ${nodeLabel(owner)}`
    : lost > 0
      ? `, and ${plural(lost, 'key')} ${verb(lost, 'are', 'is')} out of reach`
      : ''
  const nodes = events.flatMap((event) => (event !== undefined && 'node' in event ? [event.node] : []))
  script.add({
    id: 'summary',
    title: 'Summary',
    what: `${plural(changes.length, 'pointer')} changed, at ${nodesListed(nodes)}${fate}.`,
    why: hasMoved
      ? `The ${verb(total, 'keys are', 'key is')} ${listed(keys.map(keyName), total)}.`
      : 'Each node changed only its own pointers. No node directs the others.',
    scene: {
      marked: [...nodes, subject],
      text: ['Pointers, in order', ...changes.map((text, i) => `${i + 1}. ${text}`)]
    },
    code: null
  })
}
