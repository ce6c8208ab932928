/**
 * What a real node does beside the core with what it is asked: one table by method, made once. Most methods have nothing here,
 * and are answered by the core alone.
 */
import type { NodeRef } from '../../shared/model'
import { ChordError } from '../chord/errors'
import type { Transport } from '../chord/ports'
import type { Tracing } from '../chord/tracing'
import type { Refused } from '../rpc/server/admission'
import type { CustomPeers } from '../rpc/link/custom-peers'
import { statusOf } from '../rpc/wire/status'
import { verifyPeers } from '../rpc/security/peer-verification'
import type { RpcHandlers } from '../chord/messages'

export interface HandlerGuardDeps {
  readonly self: NodeRef
  /** The way to those who introduce themselves. */
  readonly transport: Pick<Transport, 'call' | 'isLinked'>
  readonly customPeers: CustomPeers
  /** Told of nodes that the ring turns away: those that keep their copies by other rules. */
  refused(one: Refused): void
}

/** The answers of the core with what `deps` add to them. */
export function guardHandlers(
  answers: RpcHandlers,
  tracing: Tracing,
  { self, transport, customPeers: plain, refused }: HandlerGuardDeps
): RpcHandlers {
  const isGenuine = verifyPeers(self, transport)
  const notify: RpcHandlers['notify'] = (request, timeoutMs) => {
    try {
      return answers.notify(request, timeoutMs)
    } catch (cause) {
      const { code, message } = ChordError.from(cause)
      const peer = request.node.address
      if (code === 'refused') refused({ code: statusOf(code), details: message, path: 'Notify', peer })
      throw cause
    }
  }
  return {
    ...answers,
    ...plain.around(answers),
    notify: (request, timeoutMs) => {
      const found = isGenuine(request.node, timeoutMs)
      if (found === true) return notify(request, timeoutMs)
      const by = tracing.current
      // Who is not believed is answered as if it had never come: who lives, and was only slow, will come again.
      return found.then((is) => (is ? tracing.within(by, () => notify(request, timeoutMs)) : {}))
    }
  }
}
