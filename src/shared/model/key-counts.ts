/** Words for key counts, which omit the keys of nodes that the lab sees only from outside. Pure. */
import { plural } from '../util/words'
import { LIVE_STATES, type NodeView } from './types'

type Counted = Pick<NodeView, 'state' | 'outside'>

/** Whether any of the nodes is up, but reports neither its keys nor its calls. */
export const hasUnknownCounts = (nodes: readonly Counted[]): boolean =>
  nodes.some(({ state, outside }) => outside === true && (state === 'hung' || LIVE_STATES.includes(state)))

/** `60 keys`. For a partial count, `at least 60 keys`, or `unknown` if no key was counted. */
export function keyCountWords(keys: number, isPartial: boolean, unknown = 'keys unknown'): string {
  if (!isPartial) return plural(keys, 'key')
  return keys === 0 ? unknown : `at least ${plural(keys, 'key')}`
}
