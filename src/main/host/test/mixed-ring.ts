/** Rings of lab nodes and fake Torus nodes on real sockets. All nodes stop after each test. */
import { afterEach, expect } from 'vitest'
import { type Id, inArc, SPACE_160 } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { FaultTable } from '../../faults/table'
import { SystemClock } from '../time/system-clock'
import { RingServer } from '../../rpc/server/server'
import { TorusClient } from '../../interop/torus/client'
import { TestPeer, torusHash } from '../../interop/torus/test/test-peer'
import { hashId } from '../../rpc/wire/hash'
import { KeyIndex } from '../keys/key-index'
import { RunningNode } from '../nodes/running-node'
import { SYSTEM } from '../platform/system'
import { TEST_DEADLINE_MS } from '../../util/test/deadline'

export const WAIT = { interval: 20 }
export const client = new TorusClient('')
export const cleanups: (() => unknown)[] = []
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup()
})

/** Also releases the channel, whose back-off would fail calls to a later node on the same port. */
function stopLater({ address }: NodeRef, stop: () => unknown): void {
  cleanups.push(stop, () => client.forget(address))
}

export interface Node {
  readonly running: RunningNode
  readonly ref: NodeRef
}

/** Starts a lab node. Its id is the hash of its address unless a test chooses one. */
export async function node(
  contacts: readonly NodeRef[],
  { torusToken = '', id }: { torusToken?: string; id?: Id } = {}
): Promise<Node> {
  const clock = new SystemClock()
  const server = await RingServer.bind({ space: SPACE_160, port: 0, torusToken })
  const ref = { id: id ?? hashId(SPACE_160, server.address), address: server.address }
  const running = new RunningNode(
    {
      space: SPACE_160,
      settings: { bits: 160, successors: 8, stabilizeIntervalMs: 200, rpcTimeoutMs: TEST_DEADLINE_MS },
      clock,
      platform: SYSTEM,
      faults: new FaultTable(clock),
      index: new KeyIndex({ space: SPACE_160, wall: () => clock.wall(), atMs: () => clock.now() }),
      emit: () => undefined,
      torusToken
    },
    server,
    ref
  )
  stopLater(ref, () => running.close(50))
  if (contacts.length === 0) running.node.bootstrap()
  else await running.node.join(contacts)
  await running.node.ready()
  return { running, ref }
}

/** Starts `count` lab nodes. */
export async function ours(count: number): Promise<[Node, ...Node[]]> {
  const nodes: [Node, ...Node[]] = [await node([])]
  while (nodes.length < count) nodes.push(await node(nodes.map(({ ref }) => ref)))
  return nodes
}

export async function torus(): Promise<TestPeer> {
  const peer = await TestPeer.start()
  stopLater(peer.self, () => peer.crash())
  return peer
}

export const bytes = (text: string): Uint8Array => new TextEncoder().encode(text)
const text = (value: Uint8Array | undefined): string | undefined => value && new TextDecoder().decode(value)
export const get = async ({ running }: Node, key: string): Promise<string | undefined> =>
  text((await running.node.get(key)).record?.value)
export const torusGet = async (address: string, key: string): Promise<string | null> => {
  const { found, value } = await client.call(address, 'Get', { key }, TEST_DEADLINE_MS)
  return found ? value.toString() : null
}

/** Waits until every node, of either kind, has the correct successor and predecessor. */
export async function closed(nodes: readonly Node[], peers: readonly TestPeer[]): Promise<void> {
  const positions = (): { id: Id; before: Id | undefined; after: Id | undefined }[] =>
    [
      ...nodes.map(({ ref, running }) => {
        const { predecessor, successors } = running.node.beliefs()
        return { id: ref.id, before: predecessor, after: successors[0] }
      }),
      ...peers.map(({ self, predecessor, successor }) => ({
        id: self.id,
        before: predecessor?.id,
        after: successor.id
      }))
    ].sort((a, b) => (a.id < b.id ? -1 : 1))
  await expect
    .poll(() => positions().map(({ before, after }) => [before, after]), WAIT)
    .toEqual(positions().map((_, i, all) => [all.at(i - 1)?.id, all[(i + 1) % all.length]?.id]))
}

/** Waits until the pointers are correct and every lab node serves exactly its range. */
export async function settled(nodes: readonly Node[], peers: readonly TestPeer[]): Promise<void> {
  await closed(nodes, peers)
  for (const { running } of nodes)
    await expect.poll(() => running.node.beliefs().servedFrom, WAIT).toBe(running.node.beliefs().predecessor)
}

/** Keys, `count` of which are in (start, end]. */
export function keysIn(start: Id, end: Id, count: number): string[] {
  const found: string[] = []
  for (let i = 0; found.length < count; i++) if (inArc(start, torusHash(`key${i}`), end)) found.push(`key${i}`)
  return found
}
