/** Real servers with links but no protocol behind them, for the tests of this module. */
import { SPACE_160 } from '../../../shared/ring/ids'
import type { Id, IdSpace } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { Handler } from '../../chord/ports'
import type { Refused } from '../server/admission'
import { SystemClock } from '../../host/time/system-clock'
import { LinkTransport } from '../link/link-transport'
import type { LinkTransportOptions } from '../link/link-transport'
import type { ServerTimeouts } from '../server/connections'
import { RingServer } from '../server/server'
import { GRPC_NETWORK } from '../link/grpc-network'
import { greetingOf } from '../link/link-proof'

/** A server, its links, and how to end both. */
export interface TestNode {
  readonly ref: NodeRef
  readonly server: RingServer
  readonly links: LinkTransport
  crash(): void
  close(): Promise<void>
}

/** A node of this id on a free port, serving `handler`. */
export async function testNode(
  id: Id,
  handler: Handler,
  options: Partial<LinkTransportOptions> & {
    space?: IdSpace
    timeouts?: ServerTimeouts
    onRefused?: (refused: Refused) => void
  } = {}
): Promise<TestNode> {
  const space = options.space ?? SPACE_160
  const server = await RingServer.bind({
    space,
    port: 0,
    timeouts: options.timeouts ?? {},
    credentials: options.credentials
  })
  server.onRefused = options.onRefused ?? server.onRefused
  server.onError = options.onError ?? server.onError
  const ref = { id, address: server.address }
  const links = new LinkTransport({ clock: new SystemClock(), network: GRPC_NETWORK, ...options, self: ref, space })
  server.serve(handler, links)
  return {
    ref,
    server,
    links,
    crash() {
      server.crash()
      links.crash()
    },
    async close() {
      await links.close()
      await server.close(100)
    }
  }
}

/** Answers every ping with `ref`, and everything else with nothing. */
export function pingHandler(ref: () => NodeRef): Handler {
  return {
    handle: (method) => (method === 'ping' ? { node: ref(), life: 'a1' } : {}) as never
  }
}

/** A reference to a port that was just released, so nothing listens on it. */
export async function deadNode(id: Id): Promise<NodeRef> {
  const server = await RingServer.bind({ space: SPACE_160, port: 0 })
  server.crash()
  return { id, address: server.address }
}

/** The ring identity that a node gives to a node that joins through it. */
export async function ringIdAt(node: NodeRef): Promise<string> {
  const self = { id: '0'.repeat(40), address: '127.0.0.1:1' }
  const greeting = await greetingOf({ self, space: SPACE_160, credentials: undefined, network: GRPC_NETWORK }, node)
  if (greeting === null || 'objection' in greeting) throw new Error(`no hello from ${node.address}`)
  return greeting.ring
}
