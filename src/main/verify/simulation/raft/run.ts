/**
 * One random run of a Raft group: members crash, pause, lose their disks, are partitioned, lose single links, join
 * and leave, while clients read and write. It checks R1 to R5 at every change, linearizability, the final membership, recovery after
 * the faults, and an election in which only one member reaches a majority.
 */
import { majorityOf } from '../../../../shared/ring/consistency'
import { ChordError } from '../../../chord/errors'
import type { GroupOrder } from '../../../chord/services/raft/group'
import { judge, type Operation } from '../../../invariants/linearizability'
import { RaftWorld, type SimNode } from './world'

export interface GroupResult {
  readonly seed: number
  /** The failure, or null. */
  readonly failure: string | null
  readonly elections: number
  /** Client requests, and how many were answered. */
  readonly requests: number
  readonly answered: number
}

/** The commands that add or remove one node. */
interface Changes {
  /** Unacknowledged commands, which may take effect at any time. */
  open: number
  /** Whether the last command added the node; null if it overlapped with another. */
  isIn: boolean | null
}

const NAMES = ['config/a', 'config/b']
const CLIENTS = 3
/** Duration of the fault phase, ms. */
const RUN_MS = 15_000
/**
 * Messages stay slow and lossy afterwards. If every remaining voter is needed, an election may take 26 s (seed 41195).
 */
const RECOVERY_MS = 60_000
const COMMAND_MS = 2_000

export async function runGroup(seed: number): Promise<GroupResult> {
  return new Run(seed).run()
}

class Run {
  readonly #seed: number
  readonly #world: RaftWorld
  readonly #histories = new Map<string, Operation[]>(NAMES.map((name) => [name, []]))
  readonly #changes = new Map<string, Changes>()
  #written = 0
  #requests = 0
  #answered = 0
  /** A run either wipes a disk or removes members: with both, a majority of the disks may be lost for good. */
  #wipes: number
  #isOver = false

  constructor(seed: number) {
    this.#seed = seed
    this.#wipes = seed % 2
    const draw = (share: number): number => (((seed * 0.6180339887 * share) % 1) + 1) % 1
    const conditions = {
      latencyMs: [1, 5, 40, 150][seed % 4] ?? 1,
      loss: draw(3) * 0.1,
      duplicates: draw(5) * 0.1,
      writeMs: seed % 2 === 0 ? 0 : 5
    }
    this.#world = new RaftWorld(`group ${seed}`, 5, conditions)
  }

  async run(): Promise<GroupResult> {
    const { clock, nodes, broken } = this.#world
    const others = nodes.slice(1, this.#seed % 4 === 0 ? 5 : 3).map((one) => one.ref)
    // Invitations may be lost, and then no group is formed.
    const first = nodes[0] as SimNode
    for (let tries = 20; (first.service?.view() ?? null) === null; tries--) {
      if (tries === 0) return this.#result('no group was formed')
      await this.#done({ do: 'form', nodes: others }, first, 10_000)
    }
    for (let i = 0; i < CLIENTS; i++) void this.#client()
    const endMs = clock.now() + RUN_MS
    while (clock.now() < endMs && broken.length === 0) {
      await clock.run(this.#world.random.magnitude(50, 2_000), () => broken.length > 0)
      this.#injectFault()
    }
    this.#isOver = true
    this.#heal()
    const isWell = await this.#recovers()
    const [violated] = broken
    if (violated !== undefined) return this.#result(`${violated.predicate} broken by ${violated.nodes.join(' ')}`)
    if (!isWell) return this.#result('no leader answers after the faults have stopped')
    const wrong = this.#wrongMember()
    if (wrong !== undefined) return this.#result(`the last change of member ${wrong} was undone`)
    for (const [name, history] of this.#histories) {
      const { violations, undecided } = judge(history)
      const [violation] = violations
      if (violation !== undefined) return this.#result(`${name} not linearizable: ${JSON.stringify(violation)}`)
      if (undecided) return this.#result(`history of ${name} not judged: too concurrent`)
    }
    return this.#result((await this.#electsHub()) ? null : 'no leader although one member reaches a majority')
  }

  #result(failure: string | null): GroupResult {
    for (const node of this.#world.nodes) this.#world.crash(node)
    const { elections } = this.#world
    return { seed: this.#seed, failure, elections, requests: this.#requests, answered: this.#answered }
  }

  async #done(order: GroupOrder, at: SimNode, ms: number): Promise<boolean> {
    let isDone: boolean | null = null
    void at.service?.order(order, ms).then(
      () => (isDone = true),
      () => (isDone = false)
    )
    await this.#world.clock.run(2 * ms, () => isDone !== null)
    return isDone === true
  }

  #injectFault(): void {
    const world = this.#world
    const { random, nodes } = world
    const node = random.pick(nodes)
    const down = nodes.filter((one) => one.service === null || one.paused !== null).length
    switch (random.int(10)) {
      case 0:
      case 1:
        return node.service === null ? world.start(node) : down < 2 ? world.crash(node) : undefined
      case 2:
        return node.paused === null && node.service !== null ? world.pause(node) : world.thaw(node)
      case 3:
        world.apart = new Set(nodes.filter(() => random.chance(0.4)).map((one) => one.ref.id))
        return
      case 4:
        return this.#heal()
      case 5:
        return this.#order(node, { do: 'time-out' })
      case 6:
        return this.#order(node, { do: 'compact' })
      case 7:
        return void this.#change(node, random.pick(nodes), random.chance(0.7))
      case 8: {
        const cut = new Set(
          nodes.flatMap((a) => nodes.filter(() => random.chance(0.25)).map((b) => a.ref.id + b.ref.id))
        )
        world.isCut = (from, to) => cut.has(from.ref.id + to.ref.id)
        return
      }
      default:
        if (node.service !== null || this.#voters() < 3 || this.#wipes-- <= 0) return
        world.wipe(node)
        world.start(node)
    }
  }

  /** The smallest number of voters that any member reports. */
  #voters(): number {
    const views = this.#world.nodes.flatMap((one) => one.service?.view() ?? [])
    return Math.min(...views.map(({ members }) => members.filter((one) => !one.isLearner).length))
  }

  #order(node: SimNode, order: GroupOrder): void {
    node.service?.order(order, COMMAND_MS).catch(() => {})
  }

  /** Adds or removes a member, and often undoes that at once: a late duplicate of the first request must not win. */
  async #change(at: SimNode, { ref }: Pick<SimNode, 'ref'>, wantsIn: boolean): Promise<void> {
    const isIn = wantsIn || this.#seed % 2 === 1
    const members = at.service?.view()?.members.length ?? 0
    if (this.#isOver || members === 0 || (!isIn && members <= 3)) return
    const changes = this.#changes.get(ref.id) ?? { open: 0, isIn: null }
    this.#changes.set(ref.id, changes)
    changes.isIn = changes.open++ === 0 ? isIn : null
    const answer = await at.service?.order({ do: isIn ? 'add' : 'remove', nodes: [ref] }, COMMAND_MS).catch(() => null)
    if (answer === null) return
    changes.open--
    if (this.#world.random.chance(0.6)) await this.#change(at, { ref }, !isIn)
  }

  /** A node that is a member although its last command removed it, or vice versa. */
  #wrongMember(): string | undefined {
    const members = this.#world.leader()?.service?.view()?.members
    const isWrong = ([id, { open, isIn }]: [string, Changes]): boolean =>
      open === 0 && isIn !== null && members?.some((one) => one.id === id) === !isIn
    return [...this.#changes].find(isWrong)?.[0]
  }

  #heal(): void {
    const world = this.#world
    world.apart = new Set()
    world.isCut = () => false
    for (const node of world.nodes) {
      world.thaw(node)
      if (node.service === null) world.start(node)
    }
  }

  /** Whether the group eventually answers a read. */
  async #recovers(): Promise<boolean> {
    const { clock } = this.#world
    const endMs = clock.now() + RECOVERY_MS
    while (clock.now() < endMs) {
      await clock.run(1_000)
      const leader = this.#world.leader()
      if (leader !== undefined && (await this.#done({ do: 'get', name: 'config/' }, leader, COMMAND_MS))) return true
    }
    return false
  }

  /** Crashes the leader, and cuts all links but those of one follower with the whole log. The group must recover. */
  async #electsHub(): Promise<boolean> {
    const world = this.#world
    const leader = world.leader()
    const led = leader?.service?.view()
    if (leader === undefined || led === undefined || led === null || led.commit < led.last) return true
    const voters = led.members.filter((one) => !one.isLearner)
    const followers = world.nodes.filter((one) => {
      const view = one.service?.view()
      return view?.role === 'follower' && view.leader === leader.ref.id && view.commit === led.commit
    })
    if (followers.length < majorityOf(voters.length)) return true
    const hub = world.random.pick(followers)
    world.crash(leader)
    world.isCut = (from, to) => from !== hub && to !== hub
    return this.#recovers()
  }

  async #client(): Promise<void> {
    const { clock, random, nodes } = this.#world
    while (!this.#isOver) {
      await new Promise<void>((resolve) => clock.schedule(random.magnitude(5, 500), resolve))
      const members = nodes.filter((one) => (one.service?.view() ?? null) !== null)
      const service = members.length === 0 ? null : random.pick(members).service
      if (service === null || this.#isOver) continue
      const name = random.pick(NAMES)
      const history = this.#histories.get(name) as Operation[]
      const value = random.chance(0.5) ? `${++this.#written}` : null
      const startMs = clock.now()
      const at = history.length
      this.#requests++
      if (value !== null) history.push({ kind: 'write', value, startMs, endMs: Infinity })
      const order: GroupOrder = value === null ? { do: 'get', name } : { do: 'set', name, value }
      // A node that crashes or pauses never answers.
      const gone = new Promise<null>((resolve) => clock.schedule(2 * COMMAND_MS, () => resolve(null)))
      const answer = await Promise.race([service.order(order, COMMAND_MS).catch(ChordError.from), gone])
      if (answer === null || answer instanceof ChordError) continue
      this.#answered++
      const endMs = clock.now()
      if (value === null) history.push({ kind: 'read', value: answer.found[0]?.value ?? null, startMs, endMs })
      else history[at] = { kind: 'write', value, startMs, endMs }
    }
  }
}
