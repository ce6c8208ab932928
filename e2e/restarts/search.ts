/**
 * A seeded search over real processes. An operator stops, kills, suspends and starts nodes in any order, while clients
 * write and read at every node. The seed decides the operator's choices, but not the timing.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { expect, onTestFailed, vi } from 'vitest'
import type { Operation } from '../../src/main/invariants/linearizability'
import { RingClient } from '../../src/main/rpc/client/client'
import { SimRandom } from '../../src/main/sim/random'
import { type Member, ProcessRing } from './process-ring'

const KEYS = ['a', 'b', 'c', 'd', 'e', 'f']
const STEPS = 12
const CALL_MS = 1000
const READ_EVERY_MS = 40

/** Records the history of each key. */
class Clients {
  readonly histories = new Map<string, Operation[]>(KEYS.map((key) => [key, []]))
  #writes = 0

  /** Resolves to whether the node has answered. */
  async read({ address }: Member, key: string): Promise<boolean> {
    // A connection that is kept would back off while its node is down, and miss the first moments after a start.
    const client = new RingClient(address, { timeoutMs: CALL_MS })
    const startMs = performance.now()
    const reply = await client.get(key).catch(() => null)
    client.close()
    if (reply === null) return false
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

/** Never lets a majority of a view die while other nodes run, which the guarantees exclude. */
class Operator {
  readonly log: string[] = []
  readonly up: Set<Member>
  readonly #members: readonly Member[]
  readonly #random: SimRandom
  readonly #suspended = new Set<Member>()
  /** Whether a node has started or died since all views were seen complete. */
  #hasChanged = false

  constructor({ members }: ProcessRing, random: SimRandom) {
    this.#members = members
    this.#random = random
    this.up = new Set(members)
  }

  async step(): Promise<void> {
    const random = this.#random
    const [up, down] = [[...this.up], this.#members.filter((member) => !this.up.has(member))]
    if (random.chance(down.length / this.#members.length - 0.1) || up.length === 0) return this.start(this.#some(down))
    const actions = [
      () => this.#stop(random.pick(up), 'SIGINT'),
      () => this.#stop(random.pick(up), 'SIGKILL'),
      () => this.#killAll(),
      async () => {
        for (const member of this.#shuffled(up)) await this.#stop(member, 'SIGINT')
      },
      () => (this.#suspended.size > 0 ? this.resume() : this.#suspend(this.#some(up)))
    ]
    await random.pick(actions)()
  }

  /** Starts the nodes together. One with `--join` exits if it finds no node of its ring. */
  async start(members: readonly Member[]): Promise<void> {
    this.#note('start', members)
    this.#hasChanged = true
    const start = async (member: Member): Promise<void> => {
      await member.start().then(
        () => this.up.add(member),
        () => expect(member.log).toContain('Start that node and repeat this command')
      )
    }
    await Promise.all(members.map(start))
  }

  resume(): void {
    if (this.#suspended.size > 0) this.#note('resume', [...this.#suspended])
    for (const member of this.#suspended) member.signal('SIGCONT')
    this.#suspended.clear()
  }

  async #suspend(members: readonly Member[]): Promise<void> {
    await this.#awaitViews()
    this.#note('suspend', members)
    for (const member of members) {
      member.signal('SIGSTOP')
      this.#suspended.add(member)
    }
  }

  async #stop(member: Member, signal: 'SIGINT' | 'SIGKILL'): Promise<void> {
    if (signal === 'SIGINT' && this.#suspended.has(member)) this.resume()
    await this.#awaitViews()
    this.#note(signal, [member])
    this.up.delete(member)
    this.#suspended.delete(member)
    await member.stop(signal)
    const hasLeft = member.log.includes('Handed over') && !member.log.includes('on disk')
    // A suspended node misses the leave, and finds a dead member in its views when it resumes.
    this.#hasChanged = !hasLeft || this.#suspended.size > 0
  }

  /** Like a power cut: no node sees another die. */
  async #killAll(): Promise<void> {
    const members = [...this.up]
    this.#note('SIGKILL together', members)
    for (const member of members) member.signal('SIGSTOP')
    await Promise.all(members.map((member) => member.stop('SIGKILL')))
    this.up.clear()
    this.#suspended.clear()
  }

  /** Waits until no ring runs, or until its views cover the circle and can each lose a member. */
  async #awaitViews(): Promise<void> {
    if (!this.#hasChanged) return
    this.resume()
    const up = [...this.up]
    await vi.waitFor(
      async () => {
        const pongs = await Promise.all(up.map((member) => member.call((client) => client.ping())))
        const views = (await Promise.all(up.map((member) => member.views()))).flat()
        // Nodes that miss no folder are about to start their ring.
        if (views.length === 0) return expect(pongs.filter(({ unserved }) => !unserved?.includes('gone'))).toEqual([])
        const lives = new Set(pongs.map(({ life }) => life))
        const live = views.map(({ members }) => members.filter(({ life }) => lives.has(life)).length)
        expect(views.map(({ members }) => members.length)).toEqual(live)
        expect(Math.min(...live)).toBe(Math.min(3, up.length))
        expect(views.map(({ start }) => start).sort()).toEqual(views.map(({ end }) => end).sort())
      },
      { interval: 100 }
    )
    this.#hasChanged = false
  }

  #shuffled(members: readonly Member[]): Member[] {
    const rest = [...members]
    return members.flatMap(() => rest.splice(this.#random.int(rest.length), 1))
  }

  #some(members: readonly Member[]): Member[] {
    return this.#shuffled(members).slice(this.#random.int(members.length))
  }

  #note(action: string, members: readonly Member[]): void {
    const names = members.map(({ address }) => address).join(' ')
    this.log.push(`${(performance.now() / 1000).toFixed(3)} s: ${action} ${names}`)
  }
}

/** Plays one seed, and returns the history of each key. In the end, every node reads every key. */
export async function playSeed(seed: number): Promise<Map<string, Operation[]>> {
  const random = new SimRandom(`restarts ${seed}`)
  const ring = await ProcessRing.start(3 + random.int(2), true)
  const { members } = ring
  const [clients, operator] = [new Clients(), new Operator(ring, random)]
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
    await ring.settled()
    for (const member of members) for (const key of KEYS) await expect.poll(() => clients.read(member, key)).toBe(true)
  } finally {
    reading.abort()
    await Promise.all(readers)
  }
  return clients.histories
}
