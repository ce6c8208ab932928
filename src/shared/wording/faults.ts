/** When a fault applies, for the list of faults and for comparisons. */
import { wordsOf } from '../model/condition'
import type { FaultView } from '../model/fault'
import { nodeLabel } from '../ring/ids'

/** Continues the words of a fault, as in " · waiting · flapping". Empty for one that is simply on. */
export function timingWords({ state, when, flap }: Pick<FaultView, 'state' | 'when' | 'flap'>): string {
  const start = when === null ? ' · waiting' : ` · when ${wordsOf(when, nodeLabel)}`
  return `${state === 'waiting' ? start : ''}${flap === null ? '' : ' · flapping'}`
}
