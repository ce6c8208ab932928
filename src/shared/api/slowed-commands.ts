/** How each command of the contract relates to slow motion. The lab and the window both read this table. */
import type { LabState } from '../model/types'
import { MAX_SLOW_NODES } from '../model/slow-motion'
import type { CommandName, Request } from './contract'

/**
 * `watched`: it acts on the ring, and plays out in slow motion if the window sent it. `starts`: the same, and the window
 * begins slow motion for it. `bulk`: too much to watch, so it ends automatic slow motion. `ends`: it ends any slow
 * motion. Other commands leave slow motion alone.
 */
export type Effect = 'starts' | 'watched' | 'bulk' | 'ends'

type Ring = Pick<LabState, 'health' | 'faults'>

const isStructural = ({ kind }: { kind: string }): boolean => ['crash', 'hang', 'cut'].includes(kind)
const startsIf = (isWorthWatching: boolean): Effect => (isWorthWatching ? 'starts' : 'watched')

const EFFECTS: { readonly [C in CommandName]?: Effect | ((request: Request<C>, ring: Ring) => Effect) } = {
  'node.add': ({ process }, { health }) => (process === true ? 'ends' : startsIf(health.live < MAX_SLOW_NODES)),
  'node.bulk': 'starts',
  'node.crash': 'starts',
  'node.declareGone': 'watched',
  'node.hang': 'starts',
  'node.leave': 'starts',
  'node.order': ({ order }) => startsIf('raft' in order && ['set', 'delete', 'time-out'].includes(order.raft.do)),
  'node.restart': 'starts',
  'node.resume': 'starts',
  'key.delete': 'watched',
  'key.get': 'watched',
  'key.lookup': 'watched',
  'key.put': 'watched',
  'fault.clear': ({ faults: names }, { faults }) =>
    startsIf(faults.some(({ fault, what }) => isStructural(what) && (names?.includes(fault) ?? true))),
  'fault.ping': 'watched',
  'fault.preset': ({ preset }) => startsIf(preset === 'isolated' || preset === 'split-brain'),
  'fault.set': ({ faults, when }) => startsIf(when === undefined && faults.some(isStructural)),
  'held.decide': 'watched',
  'lab.routing': 'watched',
  'settings.reset': 'watched',
  'settings.set': 'watched',
  'key.generate': 'bulk',
  'key.import': 'bulk',
  'load.start': 'bulk',
  'node.addMany': 'bulk',
  'lab.start': 'bulk',
  'fork.restore': 'ends',
  'lab.reopen': 'ends',
  'lab.reset': 'ends',
  'ring.attach': 'ends',
  'scenario.run': 'ends',
  'snapshot.restore': 'ends'
}

/** `request` must be a valid request of `command`. */
export function effectOf(command: CommandName, request: object, ring: Ring): Effect | undefined {
  const effect = EFFECTS[command]
  return typeof effect === 'function' ? effect(request as never, ring) : effect
}
