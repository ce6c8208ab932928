/** Whether a node is a process of a student's program. Such a node has no network address. */
export const isProgramNode = ({ address }: { address: string }): boolean => address.startsWith('program:')
