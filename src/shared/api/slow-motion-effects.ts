/** How commands relate to slow motion, and the rules for those whose effect depends on their request. */
import { MAX_SLOW_NODES } from '../model/slow-motion'
import type { LabState } from '../model/types'
import type { CommandName, Request } from './contract'

/**
 * `watched`: it acts on the ring, and plays out in slow motion if the window sent it. `starts`: the same, and the window
 * begins slow motion for it. `bulk`: too much to watch, so it ends automatic slow motion. `ends`: it ends any slow
 * motion. `none`: it leaves slow motion alone.
 */
export type Effect = 'starts' | 'watched' | 'bulk' | 'ends' | 'none'

export type EffectRing = Pick<LabState, 'health' | 'faults'>
export type EffectRule<C extends CommandName> = (request: Request<C>, ring: EffectRing) => Effect

const isStructural = ({ kind }: { kind: string }): boolean => ['crash', 'hang', 'cut'].includes(kind)
const startsIf = (isWorthWatching: boolean): Effect => (isWorthWatching ? 'starts' : 'watched')

export const effectOfAdd: EffectRule<'node.add'> = ({ process }, { health }) =>
  process === true ? 'ends' : startsIf(health.live < MAX_SLOW_NODES)

export const effectOfOrder: EffectRule<'node.order'> = ({ order }) =>
  startsIf('raft' in order && ['set', 'delete', 'time-out'].includes(order.raft.do))

export const effectOfClear: EffectRule<'fault.clear'> = ({ faults: names }, { faults }) =>
  startsIf(faults.some(({ fault, what }) => isStructural(what) && (names?.includes(fault) ?? true)))

export const effectOfPreset: EffectRule<'fault.preset'> = ({ preset }) =>
  startsIf(preset === 'isolated' || preset === 'split-brain')

export const effectOfFaults: EffectRule<'fault.set'> = ({ faults, when }) =>
  startsIf(when === undefined && faults.some(isStructural))
