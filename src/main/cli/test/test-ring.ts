/** A small ring of real nodes in the test's own process, for commands to talk to. */
import { randomUUID } from 'node:crypto'
import { type Id, type IdSpace, SPACE_160 } from '../../../shared/ring/ids'
import { hashId } from '../../rpc/wire/hash'
import type { Credentials } from '../../rpc/security/credentials'
import { RingIdentity } from '../../rpc/link/ring-identity'
import { RingServer } from '../../rpc/server/server'
import { NodeProcess } from '../node/process'
import { enrollOf, type RingFlags, ringCredentials } from '../commands/token'

export interface CliRing {
  /** `host:port` of each node, in start order. */
  readonly addresses: readonly string[]
  readonly ids: readonly Id[]
  close(): Promise<void>
}

/**
 * Starts `count` nodes in turn and resolves when all serve. `observers` has each node's observer credentials; `flags`
 * secures the ring.
 */
export async function cliRing(
  count: number,
  space: IdSpace = SPACE_160,
  observers: readonly Credentials[] = [],
  flags: RingFlags = {}
): Promise<CliRing> {
  const nodes: { id: Id; address: string; process: NodeProcess }[] = []
  const ringId = randomUUID()
  for (let i = 0; i < count; i++) {
    const credentials = ringCredentials(flags)
    const server = await RingServer.bind({ space, port: 0, credentials })
    const self = { id: hashId(space, server.address), address: server.address }
    const security = { credentials, observers: observers[i] ?? credentials, enroll: enrollOf(flags, credentials) }
    const options = { space, successors: 8, stabilizeMs: 200, ring: new RingIdentity({ id: ringId }), ...security }
    const process = new NodeProcess(server, self, options, () => undefined)
    await process.start(nodes.map(({ id, address }) => ({ id, address })))
    nodes.push({ ...self, process })
  }
  return {
    addresses: nodes.map(({ address }) => address),
    ids: nodes.map(({ id }) => id),
    async close() {
      for (const { process } of nodes.reverse()) await process.stop(2000)
    }
  }
}
