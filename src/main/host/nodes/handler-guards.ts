/**
 * Wraps the RPC handlers of the protocol core with the extra checks that a real node needs. The table is built once;
 * most methods go straight to the core.
 */
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import type { Transport } from '../../chord/ports'
import type { Tracing } from '../../chord/tracing'
import type { Refused } from '../../rpc/server/admission'
import { statusOf } from '../../rpc/wire/status'
import { verifyPeers } from '../../rpc/security/peer-verification'
import type { OperatorReport, RpcHandlers } from '../../chord/messages'

export interface HandlerGuardDeps {
  readonly self: NodeRef
  /** Used to verify peers that introduce themselves. */
  readonly transport: Pick<Transport, 'call' | 'isLinked'>
  /** Absent if the node cannot have custom peers. */
  readonly customPeers: { around(handlers: RpcHandlers): Partial<RpcHandlers> } | undefined
  /** Called for each peer that the ring rejects because it replicates by different rules. */
  refused(one: Refused): void
  /** What `torus-lab status` reads from the reply to a ping. */
  report(): OperatorReport
}

/** Returns the core's handlers with the guards added. */
export function guardHandlers(
  handlers: RpcHandlers,
  tracing: Tracing,
  { self, transport, customPeers, refused, report }: HandlerGuardDeps
): RpcHandlers {
  const isGenuine = verifyPeers(self, transport)
  const notify: RpcHandlers['notify'] = (request, timeoutMs) => {
    try {
      return handlers.notify(request, timeoutMs)
    } catch (cause) {
      const { code, message } = ChordError.from(cause)
      const peer = request.node.address
      if (code === 'refused') refused({ code: statusOf(code), details: message, path: 'Notify', peer })
      throw cause
    }
  }
  return {
    ...handlers,
    ...customPeers?.around(handlers),
    ping: (...call) => {
      const reply = handlers.ping(...call)
      return reply instanceof Promise ? reply.then((pong) => ({ ...pong, ...report() })) : { ...reply, ...report() }
    },
    notify: (request, timeoutMs) => {
      const found = isGenuine(request.node, timeoutMs)
      if (found === true) return notify(request, timeoutMs)
      const by = tracing.current
      // Ignore a notify from an unverified peer. A real but slow peer will retry.
      return found.then((is) => (is ? tracing.within(by, () => notify(request, timeoutMs)) : {}))
    }
  }
}
