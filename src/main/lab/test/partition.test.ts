/** The effect of a network partition on real nodes with real sockets, and how their rings merge again. */
import { afterEach, expect, test, vi } from 'vitest'
import type { NodeEvent } from '../../../shared/model/events'
import { presetFaults } from '../../../shared/model/fault'
import { type Id, idSpace } from '../../../shared/ring/ids'
import { hashId } from '../../rpc/wire/hash'
import { KeyIndex } from '../../host/keys/key-index'
import { RunningNode } from '../../host/nodes/running-node'
import { FaultTable } from '../../faults/table'
import { SystemClock } from '../../host/time/system-clock'
import { RingServer } from '../../rpc/server/server'
import { isIdeal, type RingView } from '../../invariants/predicates'
import { SYSTEM } from '../../host/platform/system'

const SUCCESSORS = 4
const PERIOD_MS = 200
const WAIT = { interval: 10 }
const space = idSpace(160)

class StoppedRing {
  readonly nodes: RunningNode[] = []
  /** Rounds finished by each node since it was last cleared. */
  readonly rounds = new Map<Id, number>()
  readonly clock = new SystemClock()
  readonly faults = new FaultTable(this.clock)

  async start(count: number): Promise<void> {
    const index = new KeyIndex({ space, wall: () => this.clock.wall(), atMs: () => this.clock.now() })
    const emit = (event: NodeEvent): void => {
      if (event.type === 'stabilized') this.rounds.set(event.node, (this.rounds.get(event.node) ?? 0) + 1)
    }
    const settings = { bits: 160, successors: SUCCESSORS, stabilizeIntervalMs: PERIOD_MS }
    const deps = { space, settings, clock: this.clock, platform: SYSTEM, faults: this.faults, index, emit }
    for (let i = 0; i < count; i++) {
      const server = await RingServer.bind({ space, port: 0 })
      const self = { id: hashId(space, server.address), address: server.address }
      this.nodes.push(new RunningNode(deps, server, self))
    }
    const [first, ...others] = this.nodes as [RunningNode, ...RunningNode[]]
    first.node.bootstrap()
    await Promise.all(others.map(({ node }) => node.join([first.node.self]).then(() => node.ready())))
    await this.ideal(this.nodes)
  }

  /** Waits until these nodes are an Ideal ring by themselves. */
  async ideal(nodes: readonly RunningNode[]): Promise<void> {
    await vi.waitFor(() => {
      const view: RingView = new Map(
        nodes.map(({ node, id }) => {
          const { successors, predecessor } = node.beliefs()
          return [id, { succ: successors, pred: predecessor }]
        })
      )
      expect(isIdeal(view, SUCCESSORS)).toBe(true)
    }, WAIT)
  }

  /** Cuts or restores every link between the two groups, in both directions. */
  part(how: 'cut' | 'heal', some: readonly RunningNode[], others: readonly RunningNode[]): void {
    const [here, there] = [some, others].map((nodes) => nodes.map(({ id }) => id)) as [Id[], Id[]]
    const cuts = presetFaults('split-brain', here, there)
    this.faults.set(how === 'heal' ? [] : cuts.map((what, i) => ({ fault: `cut ${i}`, what, flap: null })))
  }

  /** The rounds that the slowest node needs until the whole ring is Ideal. */
  async roundsToMerge(): Promise<number> {
    for (const { id } of this.nodes) this.rounds.set(id, 0)
    await this.ideal(this.nodes)
    return Math.min(...this.rounds.values())
  }
}

const ring = { current: new StoppedRing() }

afterEach(async () => {
  ring.current.faults.clear()
  await Promise.all(ring.current.nodes.map((node) => node.close(200)))
  ring.current = new StoppedRing()
})

test('the halves of a partitioned ring form separate rings, and merge within 2(r + log2 N) rounds', async () => {
  const { current } = ring
  await current.start(8)
  const sorted = [...current.nodes].sort((a, b) => (a.id < b.id ? -1 : 1))
  const [even, odd] = [0, 1].map((rest) => sorted.filter((_, i) => i % 2 === rest)) as [RunningNode[], RunningNode[]]
  current.part('cut', even, odd)
  await current.ideal(even)
  await current.ideal(odd)
  current.part('heal', even, odd)
  expect(await current.roundsToMerge()).toBeLessThanOrEqual(2 * (SUCCESSORS + Math.log2(8)))
})

test('an isolated node never declares itself the ring while it remembers others, and rejoins', async () => {
  const { current } = ring
  await current.start(6)
  const [alone, ...others] = current.nodes as [RunningNode, ...RunningNode[]]
  current.part('cut', [alone], others)
  await current.ideal(others)
  // Long after it has given up every one of them.
  current.rounds.set(alone.id, 0)
  await vi.waitFor(() => expect(current.rounds.get(alone.id)).toBeGreaterThanOrEqual(3), WAIT)
  expect(alone.node.beliefs().successors).not.toContain(alone.id)
  current.part('heal', [alone], others)
  expect(await current.roundsToMerge()).toBeLessThanOrEqual(2 * (SUCCESSORS + Math.log2(6)))
})
