/** The hops of a lookup beside the truth of that moment: what the taker believed, and where right pointers would have led. Pure. */
import { between, shortId, type Id } from '../../shared/ids'
import { LIVE_STATES, type Hop, type LabState, type LookupView, type NodeView } from '../../shared/model'
import { successorOf, trueFingers } from '../state/truth'

export interface HopTruth {
  hop: Hop
  /** What the taker held to be there; null where the moment does not show it. */
  believed: Id | null
  /** What was there in truth. */
  truth: Id
  /** `right`; `wrong`: another node stood there; `dead`: nobody was there any more; `silent`: it did not answer in time. */
  verdict: 'right' | 'wrong' | 'dead' | 'silent'
  /** The node that right pointers would have led to from here. */
  best: Id
}

/** Live ids in ring order. */
export const liveIds = (nodes: readonly NodeView[]): Id[] =>
  nodes
    .filter((node) => LIVE_STATES.includes(node.state))
    .map((node) => node.id)
    .sort()

/** Each hop that the lookup took, judged by the state of the lab when it began. */
export function hopTruths(lookup: LookupView, { nodes, settings }: Pick<LabState, 'nodes' | 'settings'>): HopTruth[] {
  const live = liveIds(nodes)
  const byId = new Map(nodes.map((node) => [node.id, node]))
  return lookup.path.map((hop) => {
    const believed = believedBy(byId.get(hop.from), hop)
    const truth = truthOf(hop, lookup, live, settings)
    const isLive = live.includes(hop.to)
    const verdict = !isLive ? 'dead' : !hop.ok ? 'silent' : truth === hop.to ? 'right' : 'wrong'
    return { hop, believed, truth, verdict, best: bestFrom(live, hop.from, lookup.target, settings) }
  })
}

function believedBy(view: NodeView | undefined, { via, exponent, to }: Hop): Id | null {
  if (view === undefined) return null
  switch (via) {
    case 'finger':
      return view.fingers.find((span) => span.from <= (exponent ?? 0) && (exponent ?? 0) <= span.to)?.node ?? null
    case 'predecessor':
      return view.predecessor
    case 'owner':
      return view.successors[0] ?? null
    case 'successor':
      return view.successors.includes(to) ? to : null
  }
}

type Settings = Pick<LabState['settings'], 'bits' | 'successors'>

function truthOf(
  { via, exponent, from, to }: Hop,
  { target }: LookupView,
  live: readonly Id[],
  settings: Settings
): Id {
  if (via === 'finger')
    return (
      trueFingers(live, from, settings.bits).find(({ from: low, to: high }) => {
        const at = exponent ?? 0
        return low <= at && at <= high
      })?.node ?? to
    )
  const after = successorsOf(live, from, settings.successors)
  if (via === 'owner') return successorOf(live, target)
  if (via === 'predecessor')
    return after.length === 0 ? from : (live[(live.indexOf(from) + live.length - 1) % live.length] ?? from)
  return after.includes(to) ? to : (after[0] ?? from)
}

function successorsOf(live: readonly Id[], id: Id, length: number): Id[] {
  const others = live.filter((one) => one !== id)
  const at = others.findIndex((one) => one > id)
  return Array.from(
    { length: Math.min(length, others.length) },
    (_, i) => others[(Math.max(0, at) + i) % others.length] as Id
  )
}

/** Where a node with right pointers sends a lookup next: to the closest node before the target that it knows, or to the owner. */
export function bestFrom(live: readonly Id[], from: Id, target: Id, settings: Settings): Id {
  const known = [
    ...successorsOf(live, from, settings.successors),
    ...trueFingers(live, from, settings.bits).map(({ node }) => node)
  ]
  let best = from
  for (const id of known) if (between(best, id, target)) best = id
  return best === from ? successorOf(live, target) : best
}

/** The way that a lookup takes when all pointers are right, the origin left out. */
export function bestPath(live: readonly Id[], origin: Id, target: Id, settings: Settings): Id[] {
  const path: Id[] = []
  const owner = successorOf(live, target)
  let at = origin
  while (at !== owner && path.length <= live.length) {
    at = bestFrom(live, at, target, settings)
    path.push(at)
  }
  return path
}

/** What was true where a hop was taken; empty where it was the best one, or led to the owner at once. */
export function hopVerdict({ hop, truth, verdict, best }: HopTruth): string {
  if (verdict === 'dead') return `${shortId(hop.to)} was no longer there; right pointers lead to ${shortId(best)}`
  if (verdict === 'silent') return `${shortId(hop.to)} did not answer in time`
  if (verdict === 'wrong') return `in truth it was ${shortId(truth)}`
  return best === hop.to || hop.via === 'owner' ? '' : `right pointers lead to ${shortId(best)}`
}
