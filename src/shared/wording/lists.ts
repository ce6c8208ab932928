/** Lists of names for captions. */
import { type Id, nodeLabel } from '../ring/ids'
import { count } from '../util/words'

/** "a", "a and b", "a, b and c", or "a, b, c and 4 more". `total` counts items that are not in `names` too. */
export function listed(names: readonly string[], total = names.length, most = 3): string {
  const shown = names.slice(0, total === most + 1 ? total : most)
  const all = total > shown.length ? [...shown, `${count(total - shown.length)} more`] : shown
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`
}

export const unique = <T>(items: Iterable<T>): T[] => [...new Set(items)]

/** The labels of distinct nodes as a list. */
export const nodesListed = (nodes: Iterable<Id>): string => listed(unique(nodes).map(nodeLabel))

/** The form of a regular verb that agrees with a count: "1 node notices", "2 nodes notice". */
export const verb = (n: number, plain: string, singular = `${plain}s`): string => (n === 1 ? singular : plain)
