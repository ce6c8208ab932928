/** Resolves a node name: a full id, an unambiguous prefix of one, a port, an address, or `N8` on a small ring. */
import { isDecimal, nodeLabel } from '../ring/ids'
import type { NodeView } from './types'

/** The named node, or why there is none. */
export type NamedNode =
  | { ok: true; node: NodeView }
  | { ok: false; error: { code: 'not-found' | 'invalid'; message: string } }

/** Finds the node that `text` names among `nodes`. */
export function nodeNamed(nodes: Iterable<NodeView>, text: string): NamedNode {
  const all = [...nodes]
  const exact = all.find((node) => node.id === text || (isDecimal(node.id) && nodeLabel(node.id) === text))
  if (exact !== undefined) return { ok: true, node: exact }
  const byPort = all.filter((node) => String(node.port) === text || node.address === text)
  if (byPort.length === 1) return { ok: true, node: byPort[0] as NodeView }
  const prefix = text.toLowerCase()
  const matches = all.filter((node) => node.id.startsWith(prefix))
  if (matches.length === 1) return { ok: true, node: matches[0] as NodeView }
  if (matches.length === 0) return { ok: false, error: { code: 'not-found', message: `unknown node: ${text}` } }
  const names = matches.slice(0, 3).map((node) => node.id.slice(0, Math.max(8, prefix.length + 2)))
  const more = matches.length > 3 ? ', …' : ''
  return { ok: false, error: { code: 'invalid', message: `ambiguous node: ${text} (${names.join(', ')}${more})` } }
}
