import type { NodeView } from '../../../shared/model/types'

/** Whether a node is a process of a student's program. Such a node has no network address. */
export const isProgramNode = ({ address }: { address: string }): boolean => address.startsWith('program:')

/** A node's predecessor, or null if it is a program's node that names no other. Its view then holds its own id. */
export const predecessorOf = (node: Pick<NodeView, 'id' | 'address' | 'predecessor'>): string | null =>
  isProgramNode(node) && node.predecessor === node.id ? null : node.predecessor
