/** Words for key counts, which omit the keys of nodes that the lab sees only from outside, or has yet to see. Pure. */
import { plural } from '../util/words'
import { awaitsFolders } from './reasons'
import { LIVE_STATES, type NodeView } from './types'

type Counted = Pick<NodeView, 'state' | 'outside' | 'reasonCode'>

/** Whether keys may be missing from a count: the ring is restarting, or a node is up but reports none of its own. */
export const hasUnknownCounts = (nodes: readonly Counted[]): boolean =>
  awaitsFolders(nodes) ||
  nodes.some(({ state, outside }) => outside === true && (state === 'hung' || LIVE_STATES.includes(state)))

/** `60 keys`. For a partial count, `at least 60 keys`, or `unknown` if no key was counted. */
export function keyCountWords(keys: number, isPartial: boolean, unknown = 'keys unknown'): string {
  if (!isPartial) return plural(keys, 'key')
  return keys === 0 ? unknown : `at least ${plural(keys, 'key')}`
}
