import { expect, test } from 'vitest'
import { MemoryNetwork } from '../../sim/memory-network'
import { MemoryRing } from '../test/memory-ring'
import { inOrder } from '../test/ring-keys'
import { SimClock } from '../../sim/clock'
import { idSpace } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import type { ChordNode } from '../node'
import { Peers } from '../peers'
import { Prober } from '../prober'
import type { Handler } from '../ports'
import type { Membership } from '../ring/membership'
import { Ring } from '../ring/ring'
import { Suspects } from './suspects'

const BEFORE: NodeRef = { id: '08', address: 'before' }
const SELF: NodeRef = { id: '10', address: 'self' }
const NEXT: NodeRef = { id: '20', address: 'next' }
const OLD: NodeRef = { id: '50', address: 'old' }

/** A handler that gives the same reply to every request. */
const answering = (answer: unknown): Handler => ({ handle: () => answer as never })

/** A node that knows only a suspect's old address, and a ring that has the suspect at `there`. */
async function waiting(there: NodeRef): Promise<{ clock: SimClock; network: MemoryNetwork; silent: Suspects }> {
  const clock = new SimClock()
  const network = new MemoryNetwork(clock, 1)
  network.serve(NEXT.address, answering({ owner: there }))
  network.cutOff(OLD.address)
  const transport = network.transport(SELF)
  const peers = new Peers({ self: SELF, transport, clock, emit: () => {}, timeoutMs: 100 })
  peers.learn(OLD)
  const ring = new Ring({ self: SELF, space: idSpace(8), successors: 1, life: 'a' }, peers, clock, () => {})
  ring.place(BEFORE, [NEXT])
  const lookup = { self: SELF, ring, peers, clock, routes: () => [], policy: { fingersOnly: false }, met: () => {} }
  const membership = { silent: [OLD.id] } as unknown as Membership
  const prober = new Prober(transport, clock)
  const silent = new Suspects({ self: SELF, membership, prober, peers, lookup, clock, onViews: () => {} })
  // While a peer counts as down, any report of its address is believed.
  peers.check(OLD.id)
  await clock.run(5000, () => peers.isDown(OLD.id))
  return { clock, network, silent }
}

/** Whether a suspect remains after repeated probes. */
async function waits({ clock, silent }: Awaited<ReturnType<typeof waiting>>): Promise<boolean> {
  for (let times = 0; times < 5 && silent.probe(); times++) await clock.run(2000)
  return silent.probe()
}

test('a suspect that restarted at a new address is looked up and queried there', async () => {
  const there = { id: OLD.id, address: 'new' }
  const setting = await waiting(there)
  setting.network.serve(there.address, answering({ views: [] }))
  expect(await waits(setting)).toBe(false)
})

test('a peer stays a suspect if the ring returns an address that refuses connections, which proves nothing', async () => {
  expect(await waits(await waiting({ id: OLD.id, address: 'older' }))).toBe(true)
})

test('a peer that an operator declared gone is no longer a suspect', async () => {
  const ring = new MemoryRing({ successors: 2 })
  await ring.start(8)
  const [node, lost] = [0, 4].map((at) => inOrder(ring)[at]) as [ChordNode, ChordNode]
  const hasSilent = async (): Promise<boolean> =>
    (await node.handle('viewsOf', { start: node.self.id, end: node.self.id }, 500)).hasSilent
  ring.network.cutOff(lost.self.address)
  await ring.finish(node.lookup(lost.self.id, true))
  await ring.clock.run(5000)
  expect(await hasSilent()).toBe(true)
  node.declareGone(lost.self.id)
  expect(await hasSilent()).toBe(false)
})

test('a peer stays a suspect after a single refused connection', async () => {
  const all = await waiting(OLD)
  const transport = all.network.transports.get(SELF.address)
  if (transport === undefined) throw new Error('no transport')
  const probe = transport.probe.bind(transport)
  let probes = 0
  transport.probe = (to, timeoutMs) => (probes++ % 2 === 0 ? Promise.resolve('refused') : probe(to, timeoutMs))
  expect(await waits(all)).toBe(true)
})
