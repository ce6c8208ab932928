/**
 * Plays two actions on nearby nodes, on virtual time. While their faults stay on, a key must answer within 8 s of the
 * last action if a majority of its holders can be reached.
 */
import { expect, vi } from 'vitest'
import { presetFaults, steadyDelay } from '../../../../shared/model/fault'
import { addToId, distance, type Id, idSpace, inArc, toId, toNumber } from '../../../../shared/ring/ids'
import { Replica } from '../../../chord/replication/replica'
import type { View } from '../../../chord/replication/view'
import { hashId } from '../../../rpc/wire/hash'
import { SimRandom } from '../../../sim/random'
import { VirtualLab } from '../../virtual-lab'
import { ok, send, settled, waitFor } from '../testing'

/** `lose` switches a machine off, so that its ports do not refuse connections. */
const ACTIONS = ['join', 'leave', 'crash', 'hang', 'isolate', 'lose'] as const
type Action = (typeof ACTIONS)[number]

/** How long the ring works on each action, which bounds the gap before the next. */
const DURATION_MS: Record<Action, number> = {
  join: 1200,
  leave: 1400,
  crash: 800,
  hang: 3000,
  isolate: 3000,
  lose: 3000
}

/** `npm run nightly` draws other gaps, rings and origins. */
const SEED = Number(process.env['FUZZ_SEED'] ?? 1)

interface Pair {
  readonly seed: number
  readonly replicas: number
  /** Virtual nodes per machine. The seed decides whether an action takes one of them or their whole machine. */
  readonly virtualNodes: number
  readonly first: Action
  readonly gapMs: number
  readonly second: Action
  /** The second action's node, counted clockwise from the first's. A node joins just before that node. */
  readonly offset: number
}

/** The time from the last action to the first request. An earlier request could speed up the failure detector. */
const DEADLINE_MS = 8000
/** A request needs a few round trips, and may meet a silent finger. One that has to start a failover takes longer. */
const ANSWER_MS = 1500
/** As in slow motion. */
const MESSAGE_MS = 50
const SPACE = idSpace(16)
const NODES = 12
/** Four keys for each node leave one in every range after two joins in one gap. */
const KEYS = evenlySpacedKeys(4 * NODES)
const VALUE = { encoding: 'utf8', data: 'value' } as const

function evenlySpacedKeys(count: number): string[] {
  const keys = new Map<number, string>()
  for (let i = 0; keys.size < count; i++)
    keys.set(Math.floor((Number(toNumber(hashId(SPACE, `key${i}`))) * count) / 2 ** SPACE.bits), `key${i}`)
  return [...keys.values()]
}

/** A pair with a seed of its own, and a gap that falls inside its first action. */
export function pairOf(fields: Omit<Pair, 'seed' | 'gapMs'>): Pair {
  const random = new SimRandom(`${SEED} ${JSON.stringify(fields)}`)
  return { ...fields, seed: random.int(2 ** 31), gapMs: random.int(DURATION_MS[fields.first]) }
}

/** Every first action with every second one. */
export const ACTION_PAIRS = ACTIONS.flatMap((first) => ACTIONS.map((second) => ({ first, second })))

/** Plays the pair. Describes the failed and late requests for keys that have a reachable majority of holders. */
export async function unansweredAfter(pair: Pair): Promise<string[]> {
  const lab = new VirtualLab({ seed: pair.seed, settings: { bits: SPACE.bits, replicas: pair.replicas } })
  // No status names a view whose coordinator went silent before it learned of that view.
  const install = vi.spyOn(Replica.prototype, 'install')
  try {
    const play = new Play(lab, pair)
    await play.start()
    await play.act()
    await lab.time.pass(DEADLINE_MS)
    const keys = play.keysWithMajority(install.mock.calls.flatMap(([views]) => views))
    // Two actions cannot excuse most of the ring.
    expect(keys.length).toBeGreaterThanOrEqual(KEYS.length / 4)
    return await play.unanswered(keys)
  } finally {
    install.mockRestore()
    await lab.close()
  }
}

class Play {
  readonly #lab: VirtualLab
  readonly #pair: Pair
  readonly #random: SimRandom
  /** The nodes that an action crashed, hung, isolated or switched off. */
  readonly #faulty = new Set<Id>()

  constructor(lab: VirtualLab, pair: Pair) {
    this.#lab = lab
    this.#pair = pair
    this.#random = new SimRandom(`failover ${pair.seed}`)
  }

  get #ring(): Id[] {
    return [...this.#lab.model.nodes.keys()].sort()
  }

  async start(): Promise<void> {
    const lab = this.#lab
    const { virtualNodes } = this.#pair
    // The lab deals the ids to the machines in turn, so their order decides which nodes share a machine.
    const ids = Array.from({ length: NODES }, (_, i) => toId(SPACE, BigInt(Math.floor((i * 2 ** SPACE.bits) / NODES))))
      .map((id) => ({ id, order: this.#random.next() }))
      .sort((a, b) => a.order - b.order)
      .map(({ id }) => id)
    await ok(lab, 'lab.start', { count: NODES / virtualNodes, places: virtualNodes, ids })
    await settled(lab, NODES)
    await Promise.all(KEYS.map((key) => ok(lab, 'key.put', { key, value: VALUE })))
    await lab.time.pass(3000)
    await ok(lab, 'fault.set', { faults: [steadyDelay(null, null, MESSAGE_MS)] })
    // The timeouts adapt to the delay, and the actions meet the maintenance rounds at a random phase.
    await lab.time.pass(2000 + this.#random.int(2000))
  }

  async act(): Promise<void> {
    const { first, gapMs, second, offset, virtualNodes } = this.#pair
    const isMachineJoin = first === 'join' && virtualNodes > 1 && this.#random.next() < 0.5
    const node = await (isMachineJoin ? this.#addMachine() : this.#begin(first, this.#random.pick(this.#ring)))
    await this.#lab.time.pass(gapMs)
    const ring = this.#ring
    await this.#begin(second, ring.at((ring.indexOf(node) + offset) % ring.length) as Id)
  }

  /** Returns the node that the action concerns. Does not wait for a join or a leave, which the other action may defeat. */
  async #begin(action: Action, node: Id): Promise<Id> {
    const lab = this.#lab
    if (action === 'join') return this.#addBefore(node)
    const nodes = action === 'lose' || this.#random.next() < 0.5 ? this.#nodesOnMachineOf(node) : [node]
    if (action === 'leave') void send(lab, 'node.bulk', { act: 'leave', nodes, confirm: true })
    else {
      const faults = {
        crash: [{ kind: 'crash' as const, nodes }],
        lose: [{ kind: 'crash' as const, nodes, silent: true }],
        hang: [{ kind: 'hang' as const, nodes }],
        isolate: presetFaults('isolated', nodes, null)
      }
      await ok(lab, 'fault.set', { faults: faults[action] })
      for (const id of nodes) this.#faulty.add(id)
    }
    return node
  }

  #nodesOnMachineOf(node: Id): Id[] {
    const machineOf = (id: Id): string => this.#lab.model.nodes.get(id)?.machine ?? id
    return this.#ring.filter((id) => machineOf(id) === machineOf(node))
  }

  async #addBefore(node: Id): Promise<Id> {
    const before = this.#ring.at(this.#ring.indexOf(node) - 1) as Id
    const id = addToId(SPACE, before, distance(SPACE, before, node) / 2n)
    void send(this.#lab, 'node.add', { id })
    return this.#listed((one) => one === id)
  }

  #addMachine(): Promise<Id> {
    const before = this.#ring
    void send(this.#lab, 'node.addMany', { count: 1, places: this.#pair.virtualNodes })
    return this.#listed((one) => !before.includes(one))
  }

  #listed(isWanted: (id: Id) => boolean): Promise<Id> {
    return waitFor(this.#lab, () => this.#ring.find(isWanted) ?? Promise.reject(new Error('node was not added')))
  }

  #isReachable(id: Id): boolean {
    const state = this.#lab.model.nodes.get(id)?.state
    return !this.#faulty.has(id) && (state === 'joining' || state === 'running' || state === 'leaving')
  }

  /** The keys whose newest view, of those that any node has installed, has a reachable majority. */
  keysWithMajority(views: readonly View[]): string[] {
    return KEYS.filter((key) => {
      const keyId = hashId(SPACE, key)
      const { members } = views
        .filter(({ start, end }) => inArc(start, keyId, end))
        .reduce((a, b) => (b.epoch > a.epoch ? b : a))
      return members.filter(({ id }) => this.#isReachable(id)).length > members.length / 2
    })
  }

  /** Gets and puts all keys at once, from healthy nodes. */
  async unanswered(keys: readonly string[]): Promise<string[]> {
    const origins = this.#ring.filter(
      (id) => this.#isReachable(id) && this.#lab.model.nodes.get(id)?.state === 'running'
    )
    const requests = keys.flatMap((key) => [
      this.#request('key.get', key, this.#random.pick(origins)),
      this.#request('key.put', key, this.#random.pick(origins))
    ])
    return (await Promise.all(requests)).flat()
  }

  async #request(command: 'key.get' | 'key.put', key: string, from: Id): Promise<string[]> {
    const reply = await send(this.#lab, command, { from, key, ...(command === 'key.put' ? { value: VALUE } : {}) })
    const what = `${command} of ${hashId(SPACE, key)} from ${from}`
    if (!reply.ok) return [`${what}: ${reply.error.message}`]
    const { ok: isAnswered, result, tookMs } = reply.value
    return isAnswered && tookMs <= ANSWER_MS ? [] : [`${what}: ${result} after ${Math.round(tookMs)} ms`]
  }
}
