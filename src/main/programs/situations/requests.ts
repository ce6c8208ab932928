/** The requests that a situation sends as a client. */
import type { Id } from '../../../shared/ring/ids'
import type { VirtualLab } from '../../lab/virtual-lab'

/** A client's request. Without `from`, requests go to the nodes in turn. */
export interface Request {
  readonly type: 'lookup' | 'read' | 'write' | 'delete'
  readonly key: string
  readonly value?: string
  readonly from?: Id
}

/** Resolves when the request has ended, or the lab has refused it. Its outcome is in the run's evidence. */
export const sendRequest = (lab: VirtualLab, { type, key, value: data = '', from }: Request): Promise<unknown> =>
  type === 'write'
    ? lab.handle('key.put', { key, from, value: { encoding: 'utf8', data } })
    : lab.handle(type === 'read' ? 'key.get' : `key.${type}`, { key, from })
