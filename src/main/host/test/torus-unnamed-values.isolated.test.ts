/** Unnamed values, which the Torus service stored at a node, on rings of lab nodes. */
import { afterEach, expect, test, vi } from 'vitest'
import { type Id, inArc, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { FaultTable } from '../../faults/table'
import { issue, newAuthority } from '../../rpc/security/authority'
import { Credentials } from '../../rpc/security/credentials'
import { SystemClock } from '../time/system-clock'
import { RingTls } from '../../rpc/security/ring-tls'
import { RingServer } from '../../rpc/server/server'
import type { TorusMethod, TorusRequest } from '../../rpc/server/torus-service'
import { TorusClient } from '../../interop/torus/client'
import { hexOf } from '../../interop/torus/ids'
import { torusHash } from '../../interop/torus/test/test-peer'
import { hashId } from '../../rpc/wire/hash'
import { KeyIndex } from '../keys/key-index'
import { RunningNode } from '../nodes/running-node'
import { SYSTEM } from '../platform/system'
import { TEST_DEADLINE_MS } from '../../util/test/deadline'

const WAIT = { interval: 20 }
const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

interface Kind {
  readonly replicas?: number
  readonly torusToken?: string
  readonly credentials?: () => Credentials
}

interface Node {
  readonly running: RunningNode
  readonly ref: NodeRef
  /** Calls the node's Torus service with the credentials of its peers. */
  call<M extends TorusMethod>(method: M, request: TorusRequest<M>): Promise<unknown>
}

async function node(contacts: readonly Node[], kind: Kind = {}): Promise<Node> {
  const { replicas = 1, torusToken } = kind
  const credentials = kind.credentials?.()
  const clock = new SystemClock()
  const server = await RingServer.bind({ space: SPACE_160, port: 0, torusToken: torusToken ?? '', credentials })
  const ref = { id: hashId(SPACE_160, server.address), address: server.address }
  const running = new RunningNode(
    {
      space: SPACE_160,
      settings: { bits: 160, successors: 8, stabilizeIntervalMs: 200, replicas },
      clock,
      platform: SYSTEM,
      faults: new FaultTable(clock),
      index: new KeyIndex({ space: SPACE_160, wall: () => clock.wall(), atMs: () => clock.now() }),
      emit: () => undefined,
      torusToken,
      credentials
    },
    server,
    ref
  )
  const client = new TorusClient(torusToken ?? '', credentials)
  cleanups.push(
    () => running.close(50),
    () => client.close()
  )
  if (contacts.length === 0) running.node.bootstrap()
  else await running.node.join(contacts.map((one) => one.ref))
  await running.node.ready()
  return { running, ref, call: (method, request) => client.call(ref.address, method, request, TEST_DEADLINE_MS) }
}

async function ring(count: number, kind: Kind = {}): Promise<[Node, Node, ...Node[]]> {
  const nodes: Node[] = []
  while (nodes.length < count) nodes.push(await node(nodes, kind))
  nodes.sort((a, b) => (a.ref.id < b.ref.id ? -1 : 1))
  await expect
    .poll(() => nodes.map(({ running }) => running.node.beliefs().servedFrom), WAIT)
    .toEqual(nodes.map((_, i) => nodes.at(i - 1)?.ref.id))
  return nodes as [Node, Node, ...Node[]]
}

/** Keys, `count` of which are in the node's range. */
function keysOf({ running, ref }: Node, count: number): [string, ...string[]] {
  const start = running.node.beliefs().servedFrom as Id
  const found: string[] = []
  for (let i = 0; found.length < count; i++) if (inArc(start, torusHash(`key${i}`), ref.id)) found.push(`key${i}`)
  return found as [string, ...string[]]
}

const idOf = (key: string): string => hexOf(torusHash(key))
const get = ({ running }: Node, key: string): Promise<string | undefined> =>
  running.node.get(key).then(({ record }) => (record === null ? undefined : Buffer.from(record.value).toString()))

/** Closes the port after the leave, as every host does. A peer that adopts the leaver again drops it only then. */
async function leave({ running }: Node, timeoutMs = TEST_DEADLINE_MS): Promise<void> {
  expect(await running.node.leave(timeoutMs)).toMatchObject({ stays: false })
  await running.close(50)
}

async function tls(): Promise<Kind> {
  const authority = await newAuthority()
  const certify = async (address: string): Promise<RingTls> => {
    const own = await issue(authority, { role: 'peer', address }, 3_600_000)
    return new RingTls({ authority: authority.certificate, ...own, revoked: new Set() })
  }
  return { credentials: () => Credentials.ofRing(null, certify) }
}

const secret = (): Credentials => Credentials.ofRing('s'.repeat(43))

test.each<[string, () => Kind | Promise<Kind>]>([
  ['a secret and a token of Torus', () => ({ credentials: secret, torusToken: 'word' })],
  ['TLS', tls],
  ['three copies', () => ({ replicas: 3 })]
])('a leaving node hands off an unnamed value on a ring with %s', async (_, kind) => {
  const [leaver, successor] = await ring(2, await kind())
  const [key] = keysOf(leaver, 1)
  await leaver.call('BulkStore', { items: { [idOf(key)]: Buffer.from('v') } })
  await leave(leaver)
  expect(await get(successor, key)).toBe('v')
})

test('an unnamed value does not block a ring with three replicas and TLS after a crash', async () => {
  const [first, second, third] = await ring(3, { ...(await tls()), replicas: 3 })
  const [key, nameless] = keysOf(first, 2) as [string, string]
  await expect.poll(() => first.running.node.put(key, Buffer.from('v'), 0), WAIT).toMatchObject({ members: 3 })
  await second.call('BulkStore', { items: { [idOf(nameless)]: Buffer.from('v') } })
  first.running.crash()
  await expect.poll(() => get(third as Node, key), WAIT).toBe('v')
})

test('a non-coordinating member gets no unnamed values, because it would send them back over newer ones', async () => {
  const [first] = await ring(2, { replicas: 2 })
  const [key] = keysOf(first, 1)
  await first.call('BulkStore', { items: { [idOf(key)]: Buffer.from('v') } })
  first.running.node.setReplicas(1)
  await expect.poll(() => first.running.node.views()[0]?.members.length, WAIT).toBe(1)
  const request = vi.spyOn(TorusClient.prototype, 'call')
  cleanups.push(() => request.mockRestore())
  first.running.node.setReplicas(2)
  await expect.poll(() => first.running.node.views()[0]?.members.length, WAIT).toBe(2)
  expect(request).not.toHaveBeenCalled()
})

test('a leaving node hands off unnamed values that take longer than a view change waits', async () => {
  const [leaver, successor] = await ring(2)
  const keys = keysOf(leaver, 6)
  for (const key of keys) await leaver.call('BulkStore', { items: { [idOf(key)]: Buffer.alloc(1024 * 1024, 'v') } })
  const { call } = TorusClient.prototype
  const slow = vi.spyOn(TorusClient.prototype, 'call').mockImplementation(async function (
    this: TorusClient,
    ...request
  ) {
    await new Promise((resolve) => setTimeout(resolve, 300))
    return call.apply(this, request)
  })
  cleanups.push(() => slow.mockRestore())
  await leave(leaver, 30_000)
  expect(await get(successor, keys[0])).toHaveLength(1024 * 1024)
})
