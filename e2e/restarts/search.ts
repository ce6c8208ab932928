/**
 * A seeded search over real processes. An operator stops, kills, suspends and starts nodes in any order, and mistypes
 * paths and addresses, while clients write and read at every node. The seed decides the operator's choices, but not the timing.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { expect, onTestFailed } from 'vitest'
import type { Operation } from '../../src/main/invariants/linearizability'
import { RingClient } from '../../src/main/rpc/client/client'
import { SimRandom } from '../../src/main/sim/random'
import { Operator } from './operator'
import { type Member, ProcessRing } from './process-ring'

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f']
const STEPS = 12
const CALL_MS = 1000
const READ_EVERY_MS = 40

/** Records the history of each key. */
class Clients {
  readonly histories = new Map<string, Operation[]>(KEYS.map((key) => [key, []]))
  readonly #operator: Operator
  #writes = 0

  constructor(operator: Operator) {
    this.#operator = operator
  }

  /** Resolves to whether the node has answered. */
  async read(member: Member, key: string): Promise<boolean> {
    const run = this.#operator.runs.get(member)
    // A connection that is kept would back off while its node is down, and miss the first moments after a start.
    const client = new RingClient(member.address, { timeoutMs: CALL_MS })
    const startMs = performance.now()
    const reply = await client.get(key).catch(() => null)
    client.close()
    if (reply === null || run === undefined || run.isAstray || run !== this.#operator.runs.get(member)) return false
    this.#operator.servedFrom.set(member, run.folder)
    const value = reply.found ? Buffer.from(reply.value).toString() : null
    this.histories.get(key)?.push({ kind: 'read', value, startMs, endMs: performance.now() })
    return true
  }

  async write({ address }: Member, key: string, deletes: boolean): Promise<void> {
    const client = new RingClient(address, { timeoutMs: CALL_MS })
    const value = deletes ? null : `${++this.#writes}`
    const startMs = performance.now()
    const endMs = await (value === null ? client.delete(key) : client.put(key, Buffer.from(value))).then(
      () => performance.now(),
      () => Infinity
    )
    client.close()
    this.histories.get(key)?.push({ kind: 'write', value, startMs, endMs })
  }
}

/** Plays one seed, and returns the history of each key. In the end, every node reads every key. */
export async function playSeed(seed: number): Promise<Map<string, Operation[]>> {
  const random = new SimRandom(`restarts ${seed}`)
  const ring = await ProcessRing.start(3 + random.int(2), true)
  const { members } = ring
  // The ring at a mistyped address. Its values are older, so any key that strays into it would win.
  const neighbour = await ProcessRing.start(1, true)
  for (const key of KEYS) {
    await neighbour.first.call((client) => client.put(key, Buffer.from('of another ring')))
    neighbour.written.set(key, 'of another ring')
  }
  const operator = new Operator(ring, neighbour.first, random)
  const clients = new Clients(operator)
  onTestFailed(() => console.error(operator.log.join('\n')))
  await Promise.all(KEYS.map((key) => clients.write(ring.first, key, false)))
  const reading = new AbortController()
  const readers = members.map(async (member) => {
    for (let i = 0; !reading.signal.aborted; i++) {
      await clients.read(member, KEYS[i % KEYS.length] as string)
      await pause(READ_EVERY_MS)
    }
  })
  try {
    for (let step = 0; step < STEPS; step++) {
      await operator.step()
      const up = [...operator.up]
      const keys = KEYS.filter(() => up.length > 0 && random.chance(0.4))
      await Promise.all(keys.map((key) => clients.write(random.pick(up), key, random.chance(0.3))))
    }
    operator.resume()
    for (const member of members) if (!operator.up.has(member)) await operator.start([member])
    await operator.followAdvice()
    await ring.settled()
    await operator.restartAll()
    await ring.settled()
    await neighbour.expectWhole()
    for (const member of members) for (const key of KEYS) await expect.poll(() => clients.read(member, key)).toBe(true)
  } finally {
    reading.abort()
    await Promise.all(readers)
  }
  return clients.histories
}
