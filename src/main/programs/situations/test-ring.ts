/** The operations of a situation. Each waits as long as the protocol page allows, and then checks every key at every node. */
import type { Expectation } from '../../../shared/formats/scenario'
import { type Id, nextId } from '../../../shared/ring/ids'
import type { Engine } from '../../scenario/engine'
import { unmetExpectations } from '../../scenario/expect'
import { HEAL_ROUNDS, SETTLE_ROUNDS } from '../driver'
import type { ClientRequest } from '../judge/evidence'
import { judgeChange } from '../judge/keys'
import { judgeHiddenLeave, leaveOf } from '../judge/leave'
import { hasSucceeded, valueOf } from '../judge/requests'
import type { Violation } from '../judge/violation'
import type { Step } from '../ring'
import { type Entries, UNWRITTEN } from './entries'
import { Prober, type ProberDeps, type ProbeTypes } from './prober'
import { type Request, sendRequest } from './requests'

/** Until fingers have recovered from a crash or a leave, any request or join may fail. */
const RECOVERY_ROUNDS = 240
/** Enough for a few messages, but not for a timeout. */
const EXCHANGE_MS = 50
/** How long a node may take to notice that its predecessor has crashed. */
const DETECTION_ROUNDS = 6

export interface TestRingDeps extends ProberDeps {
  readonly engine: Engine
  /** Each runs after every step, before virtual time moves on. */
  readonly stepListeners: Set<(step: Step) => void>
}

const judgeValue = (read: ClientRequest, value: string | null | undefined): Violation | null =>
  valueOf(read) === value ? null : { kind: 'wrong-read', read }

export class TestRing {
  readonly #deps: TestRingDeps
  /** What each key must read as; null for absent. A key whose fate is open is not listed. */
  readonly #expected = new Map<string, string | null>(UNWRITTEN.map((key) => [key, null]))
  /** Set while a change is probed. */
  #prober: Prober | null = null

  constructor(deps: TestRingDeps) {
    this.#deps = deps
  }

  get live(): Id[] {
    return this.#deps.evidence.liveIds()
  }

  wait(rounds: number): Promise<void> {
    return this.#waitMs(rounds * this.#deps.evidence.roundMs)
  }

  /** Waits until the expectation is met, or fails the run. */
  async expect(expectation: Expectation, rounds = 0): Promise<void> {
    const { engine, driver, evidence } = this.#deps
    const expect = { ...expectation, withinMs: rounds * evidence.roundMs }
    const { length } = evidence.requests
    const [message] = await unmetExpectations(expect, engine, driver)
    const requests = evidence.requests.slice(length)
    await this.#judge(message === undefined ? null : { kind: 'expectation', expect, message, requests })
  }

  /** Writes the entries one after another. */
  async write(entries: Entries): Promise<void> {
    for (const [key, value] of entries) await this.#update([{ type: 'write', key, value }])
  }

  /** Deletes the keys one after another. */
  async delete(entries: Entries): Promise<void> {
    for (const [key] of entries) await this.#update([{ type: 'delete', key }])
  }

  /** Sends writes or deletes of different keys to one node at once. */
  changeAtOnce(type: 'write' | 'delete', entries: Entries, from: Id): Promise<void> {
    return this.#update(entries.map(([key, value]) => ({ type, key, value, from })))
  }

  /** Reads every key through every node. A wrong answer is final after `rounds`. */
  async read(rounds = 0): Promise<void> {
    const sinceMs = this.#deps.evidence.atMs()
    for (const [key, value] of this.#expected) {
      const reads = this.live.map((from): Request => ({ type: 'read', key, from }))
      await this.#retry(reads, sinceMs, rounds, (read) => judgeValue(read, value))
    }
  }

  /**
   * Changes the ring's members, probes the ring until it has settled, and checks every key. Then the writes and deletes
   * that the probes got acknowledged must have lasted, and the probes that failed must succeed.
   */
  async change(probes: ProbeTypes, work: () => Promise<void>): Promise<void> {
    if (probes.length === 0) return work().then(() => this.settle())
    const { evidence } = this.#deps
    const prober = await this.#startProbing(probes)
    const onStep = (step: Step): Promise<void> => prober.afterStep(step, [...this.#expected.keys()])
    await this.#listening(onStep, () => work().then(() => this.#awaitIdeal()))
    this.#prober = null
    await this.#checkKeys()
    const { acknowledged, failed } = prober.results()
    const reads = [...acknowledged.keys()].map((key): Request => ({ type: 'read', key }))
    await this.#retry(reads, evidence.atMs(), HEAL_ROUNDS, (read) => judgeValue(read, acknowledged.get(read.key)))
    for (const request of failed) await this.#retry([request], evidence.atMs(), 0, () => null)
  }

  /** Stops the ticks, crashes a node, and probes the ring once. The ring need not recover. */
  async probeCrash(node: Id, probes: ProbeTypes): Promise<void> {
    await this.#startProbing(probes)
    await this.clock('pause')
    await this.crash([node])
  }

  /** Starts a node, and crashes it while the first message with one of its keys is on its way to it. */
  async crashDuringHandOver(joiner: Id): Promise<void> {
    const { engine, evidence } = this.#deps
    const nodes = [...this.live, joiner].sort()
    const moving = [...this.#expected.keys()].filter((key) => this.#ownerOf(key, nodes) === joiner)
    let crashed: Promise<void> | undefined
    const crash = (): Promise<void> => (crashed ??= this.crash([joiner]))
    const onStep = async ({ sent }: Step): Promise<void> => {
      const texts = sent.filter(({ dest }) => dest === joiner).map(({ body }) => JSON.stringify(body))
      if (texts.some((text) => moving.some((key) => text.includes(key)))) await crash()
    }
    await this.#listening(onStep, async () => {
      await this.start([joiner])
      await engine.until(() => !evidence.isLive(joiner), HEAL_ROUNDS * evidence.roundMs)
    })
    // The lab cannot see the keys of a program that encodes them.
    await crash()
  }

  /** Starts nodes at once, and does not wait for them to join. */
  async start(nodes: readonly Id[], contact?: Id): Promise<void> {
    const { driver } = this.#deps
    driver.mayBeContact = (id) => contact === undefined || id === contact
    await Promise.all(nodes.map((id) => driver.add(id)))
    await this.#waitMs(EXCHANGE_MS)
  }

  async join(node: Id, probes: ProbeTypes = []): Promise<void> {
    await this.change(probes, () => this.start([node]))
  }

  /** Crashes nodes at once, and does not wait for the ring to notice. */
  async crash(nodes: readonly Id[], { isReplicated = false } = {}): Promise<void> {
    if (!isReplicated) this.#forgetKeysOf(nodes)
    await Promise.all(nodes.map((id) => this.#deps.driver.act('crash', id)))
    await this.#prober?.atCrash(nodes)
  }

  async leave(node: Id, probes: ProbeTypes = []): Promise<void> {
    await this.change(probes, () => this.#deps.driver.act('leave', node))
  }

  /** Crashes the successor of a node just before that node gets `leave`, which may then fail. Both nodes end. */
  async leaveWithoutSuccessor(node: Id): Promise<void> {
    const { lab, evidence } = this.#deps
    const successor = this.#after(node)
    this.#forgetKeysOf([node])
    const leaving = lab.handle('node.leave', { node, confirm: true, abandonKeys: false })
    await this.#waitMs(evidence.roundMs - EXCHANGE_MS)
    await this.crash([successor])
    await leaving
    await this.#waitMs(EXCHANGE_MS)
    const leave = leaveOf(evidence, node)
    await this.#judge(leave === null ? null : judgeHiddenLeave(evidence, leave))
    if (evidence.isLive(node)) await this.crash([node])
  }

  /** Waits for an ideal ring, for right lookups if nodes have gone, and for the keys to reach their owners. */
  async settle(): Promise<void> {
    await this.#awaitIdeal()
    await this.#checkKeys()
  }

  /** Stops or resumes the ticks. */
  clock(act: 'pause' | 'run'): Promise<void> {
    return this.#deps.driver.clock(act)
  }

  /**
   * Crashes a node of a ring of three. Its successor gets `joiner` as the first new predecessor after it has forgotten
   * the old one. Every node still ticks once per round; only their order is fixed.
   */
  async replace(crashed: Id, joiner: Id): Promise<void> {
    const { evidence } = this.#deps
    const successor = this.#after(crashed)
    const predecessor = this.#after(successor)
    const tick = async (id: Id, thenMs: number): Promise<void> => {
      await evidence.ring.tick(evidence.node(id))
      await this.#waitMs(thenMs)
    }
    await this.clock('pause')
    await this.wait(0.5)
    await this.crash([crashed])
    for (let round = 1; !evidence.isLive(joiner); round++) {
      // The predecessor goes first, so that the successor still rejects it.
      await tick(predecessor, EXCHANGE_MS)
      await tick(successor, evidence.roundMs - 4 * EXCHANGE_MS)
      if (evidence.node(successor).reported.predecessor === crashed && round < DETECTION_ROUNDS)
        await this.#waitMs(3 * EXCHANGE_MS)
      else await this.start([joiner], predecessor)
    }
    if (evidence.node(joiner).state === 'starting') await tick(joiner, EXCHANGE_MS)
    await tick(joiner, EXCHANGE_MS)
    await this.clock('run')
    await this.settle()
  }

  #forgetKeysOf(nodes: readonly Id[]): void {
    for (const key of this.#expected.keys()) if (nodes.includes(this.#ownerOf(key))) this.#expected.delete(key)
  }

  async #awaitIdeal(): Promise<void> {
    await this.expect({ live: this.live.length }, Math.max(HEAL_ROUNDS, this.#recoveryRounds()))
    await this.expect({ ring: 'ideal' }, HEAL_ROUNDS)
    await this.wait(SETTLE_ROUNDS)
  }

  async #checkKeys(): Promise<void> {
    const recovery = this.#recoveryRounds()
    if (recovery > 0) await this.expect({ lookups: {} }, recovery)
    await this.read(Math.max(HEAL_ROUNDS, recovery))
  }

  /** Runs `onStep` after each step during `work`, and then waits for what those calls have started. */
  async #listening(onStep: (step: Step) => Promise<void>, work: () => Promise<void>): Promise<void> {
    const { stepListeners } = this.#deps
    const started: Promise<void>[] = []
    const listener = (step: Step): void => {
      const reaction = onStep(step)
      // If the run ends first, nothing awaits the reaction.
      reaction.catch(() => undefined)
      started.push(reaction)
    }
    stepListeners.add(listener)
    await work().finally(() => stepListeners.delete(listener))
    await Promise.all(started)
  }

  async #startProbing(probes: ProbeTypes): Promise<Prober> {
    const { evidence } = this.#deps
    const prober = new Prober(this.#deps, probes)
    for (const [key, value] of prober.chooseKeys())
      await this.#retry([{ type: 'write', key, value }], evidence.atMs(), 0, (write) => judgeChange(evidence, write))
    return (this.#prober = prober)
  }

  async #update(requests: readonly Request[]): Promise<void> {
    const { evidence } = this.#deps
    // Reads explain better what a node has mixed up among concurrent requests.
    const judge = (one: ClientRequest): Violation | null => (requests.length > 1 ? null : judgeChange(evidence, one))
    await this.#retry(requests, evidence.atMs(), 0, judge)
    for (const { type, key, value = '' } of requests) this.#expected.set(key, type === 'write' ? value : null)
  }

  /** Repeats the requests until all succeed and pass `judge`. Only failures get the time for fingers to recover. */
  async #retry(
    requests: readonly Request[],
    sinceMs: number,
    rounds: number,
    judge: (request: ClientRequest) => Violation | null
  ): Promise<void> {
    const { evidence } = this.#deps
    for (;;) {
      const ended = await this.#send(requests)
      const failed = ended.find((one) => !hasSucceeded(one))
      const wrong = ended.filter(hasSucceeded).reduce<Violation | null>((found, one) => found ?? judge(one), null)
      const violation = wrong ?? (failed === undefined ? null : { kind: 'failed-request', request: failed })
      const waitedMs = evidence.atMs() - sinceMs
      const leftMs = Math.max(rounds, wrong === null ? this.#recoveryRounds() : 0) * evidence.roundMs - waitedMs
      if (violation === null || leftMs <= 0) return this.#judge(violation)
      await this.#waitMs(Math.min(leftMs, Math.max(EXCHANGE_MS, this.#deps.driver.retryMs(waitedMs))))
    }
  }

  async #send(requests: readonly Request[]): Promise<ClientRequest[]> {
    const { lab, evidence } = this.#deps
    const { length } = evidence.requests
    await Promise.all(requests.map((request) => sendRequest(lab, request)))
    await this.#judge(null)
    return evidence.requests.slice(length)
  }

  /** Throws if this violation, or an earlier one, has ended the run. */
  #judge(violation: Violation | null): Promise<void> {
    this.#deps.fail(violation)
    return this.#waitMs(0)
  }

  async #waitMs(ms: number): Promise<void> {
    await this.#deps.engine.until(() => false, ms)
  }

  #recoveryRounds(): number {
    return this.live.length < this.#deps.evidence.ring.nodes.size ? RECOVERY_ROUNDS : 0
  }

  #ownerOf(key: string, nodes = this.live): Id {
    return this.#deps.evidence.ownerOf(this.#deps.driver.hash(key), nodes)
  }

  #after(node: Id): Id {
    const { evidence } = this.#deps
    return evidence.ownerOf(nextId(evidence.ring.space, node))
  }
}
