/** Random joins, leaves and crashes on a mixed ring: every range is served again, and only a crash loses keys. */
import { expect, onTestFailed, test, vi } from 'vitest'
import { type Id, inArc, nodeLabel } from '../../../shared/ring/ids'
import { type TestPeer, torusHash } from '../../interop/torus/test/test-peer'
import { SimRandom } from '../../sim/random'
import { bytes, get, type Node, node, settled, torus, WAIT } from './mixed-ring'
import { TEST_DEADLINE_MS } from '../../util/test/deadline'

/**
 * Only `npm run nightly` sets this, and runs the file alone. A Torus node has no ring identity, so with this many
 * crashes it would join the ring of a parallel test that reuses a port.
 */
const RINGS = Number(process.env['TORUS_LAB_CHURNS'] ?? 0)
const STEPS = 14
/** The first steps only add nodes. */
const JOINS = 4
const KEYS = Array.from({ length: 24 }, (_, i) => `key${i}`)

class Churn {
  readonly nodes: Node[] = []
  readonly peers: TestPeer[] = []
  /** The ids follow from the ports, so the seed alone does not describe a run. */
  readonly log: string[] = []
  /** The value of each key that no crash has affected since it was written. */
  readonly values = new Map<string, string>()
  readonly #random: SimRandom

  constructor(seed: number) {
    this.#random = new SimRandom(String(seed))
  }

  #take<T>(list: T[]): T {
    return list.splice(this.#random.int(list.length), 1)[0] as T
  }

  async start(): Promise<void> {
    if (this.#random.next() < 0.5) this.peers.push(await torus())
    this.nodes.push(await node(this.peers.map(({ self }) => self)))
    this.log.push(`start ${this.#ids.map(nodeLabel).join(' ')}`)
  }

  get #ids(): Id[] {
    return [...this.nodes.map(({ ref }) => ref.id), ...this.peers.map(({ self }) => self.id)]
  }

  async step(onlyJoins: boolean): Promise<void> {
    const moves = [this.#joinTorus, this.#joinTorus, this.#joinLab]
    if (!onlyJoins && this.peers.length > 0) moves.push(this.#removeTorus, this.#removeTorus)
    if (!onlyJoins && this.nodes.length > 1) moves.push(this.#removeLab)
    await this.#random.pick(moves).call(this)
  }

  async #joinTorus(): Promise<void> {
    const peer = await torus()
    this.log.push(`Torus ${nodeLabel(peer.self.id)} joins`)
    // A lookup may still name a successor that has just gone.
    await vi.waitFor(() => peer.join(this.#random.pick(this.nodes).ref.address), TEST_DEADLINE_MS)
    this.peers.push(peer)
  }

  async #joinLab(): Promise<void> {
    const one = await node([this.#random.pick(this.nodes).ref])
    this.log.push(`lab ${nodeLabel(one.ref.id)} joins`)
    this.nodes.push(one)
  }

  async #removeTorus(): Promise<void> {
    const peer = this.#take(this.peers)
    if (this.#crashes(peer.self.id)) peer.crash()
    else await peer.leave()
  }

  async #removeLab(): Promise<void> {
    const { running, ref } = this.#take(this.nodes)
    if (!this.#crashes(ref.id)) expect(await running.node.leave(TEST_DEADLINE_MS)).toMatchObject({ stays: false })
    await running.close(50)
  }

  /** Decides how a removed node ends. A crash voids the keys in its range. */
  #crashes(id: Id): boolean {
    const crashes = this.#random.next() < 0.6
    this.log.push(`${nodeLabel(id)} ${crashes ? 'crashes' : 'leaves'}`)
    const ids = [...this.#ids, id].sort()
    const start = ids.at(ids.indexOf(id) - 1) as Id
    if (crashes) for (const key of KEYS) if (inArc(start, torusHash(key), id)) this.values.delete(key)
    return crashes
  }

  /** The keys that one lab node does not read as they were written. */
  async wrongKeys(): Promise<string[]> {
    const one = this.#random.pick(this.nodes)
    const wrong: string[] = []
    for (const [key, value] of this.values) if ((await get(one, key)) !== value) wrong.push(key)
    return wrong
  }

  /** Writes the keys that have no expected value. */
  async refill(): Promise<void> {
    const one = this.#random.pick(this.nodes)
    for (const key of KEYS.filter((name) => !this.values.has(name))) {
      const value = `${key} at step ${this.log.length}`
      await one.running.node.put(key, bytes(value), 0)
      this.values.set(key, value)
    }
  }
}

const seeds = Array.from({ length: Math.max(1, RINGS) }, (_, i) => i + 1)

test.runIf(RINGS > 0).each(seeds)('a mixed ring survives churn, seed %i', async (seed) => {
  const churn = new Churn(seed)
  onTestFailed(() => console.error(churn.log.join(', ')))
  await churn.start()
  await settled(churn.nodes, churn.peers)
  for (let step = 0; step < STEPS; step++) {
    await churn.refill()
    await churn.step(step < JOINS)
    await settled(churn.nodes, churn.peers)
    await expect.poll(() => churn.wrongKeys(), WAIT).toEqual([])
  }
})
