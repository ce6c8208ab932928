/** How a node hears of a closer successor and adopts it: by a query, by an announcement, or from another ring. */
import { type Id, nodeLabel } from '../ring/ids'
import { lookupMessages, narrationScene, replyTo, requestOf, requestsOf } from './close-ups'
import type { HeadChange } from './pointer-steps'
import { code } from './pseudocode'
import type { Phase, Script } from './script'
import type { Call } from './types'

/** A node, its new successor, and its old one. */
type Trio = readonly [Id, Id, Id]

/** A change that a node's round caused, at that node or at another. */
type Change = Pick<HeadChange, 'node' | 'by' | 'atMs'>

/** The node's calls in the maintenance round that made the change, up to that change. */
const roundOf = (script: Script, { node, by, atMs }: Change): Call[] =>
  script.span.calls.filter((call) => call.from === node && call.trace === by?.trace && call.startedMs <= atMs)

/** Whether the node found its new successor in another ring. No other part of a round makes an iterative lookup. */
export const isMerge = (script: Script, event: Change): boolean =>
  roundOf(script, event).some(({ method }) => method === 'route')

/** The step in which a node hears of a closer successor, and the one in which it adopts it. */
export function stabilizePhases(script: Script, event: HeadChange | undefined): Phase[] {
  if (event === undefined) return []
  const { node } = event
  const nodes: Trio = [node, event.after[0] ?? node, event.before[0] ?? node]
  const round = roundOf(script, event)
  const learned = isMerge(script, event)
    ? mergePhase(script, event, nodes[1])
    : (queryPhase(script, nodes, round) ?? announcementPhase(script, nodes, event.atMs))
  return [
    ...(learned === null || script.isOverlapping ? [] : [learned]),
    [event.atMs, () => adoptStep(script, event, nodes)]
  ]
}

function adoptStep(script: Script, event: HeadChange, nodes: Trio): void {
  script.apply([event])
  const [node, next, old] = nodes
  const [me, found, source] = nodes.map(nodeLabel)
  const calls = roundOf(script, event).filter(({ to, method }) => to === next && method === 'neighbours')
  script.add({
    id: 'stabilize',
    title: script.partition === null ? 'The predecessor stabilizes' : 'Adopt the closer successor',
    what: `${me} asks ${found} for its successor list, and makes it its successor.`,
    why: 'A node adopts a closer successor only after that node has answered.',
    scene: narrationScene(script, { nodes, changes: [event], messages: requestsOf(calls.at(-1)) }),
    code: code(
      isMerge(script, event) ? 'merge' : 'stabilize',
      node,
      ['adopt'],
      old === node ? `${me} was alone.` : `${found} is between ${me} and ${source}.`
    ),
    calls
  })
}

function queryPhase(script: Script, nodes: Trio, round: readonly Call[]): Phase | null {
  const [node, , old] = nodes
  const [me, found, source] = nodes.map(nodeLabel)
  const query = round.find(({ to, method, ok }) => to === old && method === 'neighbours' && ok)
  if (query === undefined) return null
  const hints = script.calls(['changed', 'nudge'], ({ to, rpc }) => to === node && rpc === query.parent)
  const add = (): void =>
    script.add({
      id: 'ask',
      title: 'Ask the successor',
      what: `${me} asks ${source} for its predecessor, and ${source} replies ${found}.`,
      why:
        hints.length === 0
          ? 'This is stabilization: every node asks its successor periodically.'
          : 'A message prompted this round; in the paper, it would wait for its timer.',
      atMs: query.atMs,
      scene: narrationScene(script, { nodes, messages: [requestOf(query), replyTo(query, `pred = ${found}`)] }),
      code: code('stabilize', node, ['query']),
      calls: [...hints, query]
    })
  return [query.atMs, add]
}

function announcementPhase(script: Script, nodes: Trio, untilMs: number): Phase | null {
  const [node, next, old] = nodes
  const [me, found, source] = nodes.map(nodeLabel)
  const [change] = script.all('predecessor-changed', (event) => event.node === old && event.after === next)
  const [call] = script.calls(
    ['changed'],
    ({ from, to, trace, startedMs }) =>
      from === old && to === node && trace === change?.by?.trace && startedMs <= untilMs
  )
  if (call === undefined) return null
  const add = (): void =>
    script.add({
      id: 'announce',
      title: 'The successor announces it',
      what: `${source} announces to ${me} that its predecessor is now ${found}.`,
      why: `In the paper, ${me} finds out later, by asking in its next stabilization round.`,
      atMs: call.startedMs,
      // The message arrived, even if its sender had stopped waiting for the reply.
      scene: narrationScene(script, { nodes, messages: [requestOf({ ...call, ok: true })] }),
      code: code('announce', old, ['announce']),
      calls: [call]
    })
  return [call.startedMs, add]
}

/** The lookup by which a node found `next` in another ring. */
export function mergePhase(script: Script, change: Change, next: Id): Phase {
  const { node } = change
  const round = roundOf(script, change)
  // One round can try several lost peers. Each attempt begins with a ping.
  const attempt = round.slice(Math.max(0, round.map(({ method }) => method).lastIndexOf('ping')))
  const pings = attempt.filter(({ method }) => method === 'ping')
  const lookups = attempt.filter(({ method }) => method === 'route')
  const atMs = lookups.at(-1)?.atMs
  const add = (): void =>
    script.add({
      id: 'find-ring',
      title: 'Find the other ring',
      what: `${nodeLabel(node)} looks up its own id through ${nodeLabel(lookups[0]?.to ?? next)}, and finds ${nodeLabel(next)}.`,
      why: 'A node keeps probing the peers that it gave up on. This one answers again, from another ring.',
      ...(atMs === undefined ? {} : { atMs }),
      scene: {
        marked: [node, next, ...lookups.map(({ to }) => to)],
        messages: lookupMessages(lookups, nodeLabel(next))
      },
      code: code('merge', node, pings.length === 0 ? ['find'] : ['probe', 'find']),
      calls: [...pings, ...lookups]
    })
  return [atMs, add]
}
