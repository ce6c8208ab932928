/** Measures a ring of a student's program on virtual time: hops, messages per join, and rounds to heal. */
import { idealNeighbours } from '../../shared/model/ideal-ring'
import { fingerStart, type Id, ownerOf } from '../../shared/ring/ids'
import { labClient } from '../lab/lab-client'
import { VirtualLab } from '../lab/virtual-lab'
import { hashId } from '../rpc/wire/hash'
import { LOOKUPS, sampleHops } from '../scenario/hops'
import { LabDriver } from '../scenario/lab-driver'
import { sleep } from '../util/timers'
import { faultText } from './explain/words'
import { ProgramHost } from './host'
import type { Program } from './launch'
import { PROGRAM_SETTINGS } from './protocol'
import { isUp, type ProgramRing, type Trace } from './ring'

const ROUND_MS = PROGRAM_SETTINGS.stabilizeIntervalMs
const WAIT_ROUNDS = 60
/** Enough to refresh each finger twice, one per round. A longer wait would be slow on 64 nodes without fingers. */
const FINGER_ROUNDS = 32
const CRASH_TRIALS = 3

/** The means for one size of ring. A value is null if it could not be measured, and `notes` says why. */
export interface Measurement {
  readonly nodes: number
  hops: number | null
  /** The hops of each lookup behind `hops`. */
  lookups: readonly number[]
  joinMessages: number | null
  healRounds: number | null
  readonly notes: string[]
  /** The command does not exist. */
  isMissing: boolean
}

class Abandoned extends Error {}

const mean = (values: readonly number[]): number | null =>
  values.length === 0 ? null : values.reduce((sum, value) => sum + value, 0) / values.length

export class MeasuredRing {
  readonly #lab: VirtualLab
  readonly #driver: LabDriver
  readonly #result: Measurement
  readonly #seed: number
  readonly #signal: AbortSignal
  /** What each node's `init` and ticks caused until it had a successor. */
  readonly #joins = new Map<Id, Set<Trace>>()
  #ring!: ProgramRing
  #fault: string | null = null

  constructor(program: Program, nodes: number, seed: number, signal: AbortSignal) {
    this.#seed = seed
    this.#signal = signal
    this.#result = { nodes, hops: null, lookups: [], joinMessages: null, healRounds: null, notes: [], isMissing: false }
    const lab: VirtualLab = new VirtualLab({
      seed,
      settings: { ...PROGRAM_SETTINGS, replicas: 1, program: true },
      connect: (settings, { timers, random }, atMs) => {
        const outside = <T>(work: Promise<T>): Promise<T> => lab.time.outside(work)
        const observer: ConstructorParameters<typeof ProgramHost>[0]['observer'] = {
          onRequest: () => undefined,
          onStep: ({ node, before, trace }) => {
            if (before.successors.length === 0 && trace.root.dest === node) this.#joins.get(node)?.add(trace)
          },
          onFault: (step, fault) => {
            this.#fault ??= faultText(step, fault)
            this.#result.isMissing ||= fault.rule === 'missing'
          }
        }
        const host = new ProgramHost({ program, timers, random, atMs, outside, observer }, settings)
        this.#ring = host.ring
        return host
      }
    })
    this.#lab = lab
    this.#driver = new LabDriver(labClient(lab), lab.time)
  }

  /** A program that fails keeps the values measured until then. */
  async measure(): Promise<Measurement> {
    try {
      await this.#lab.callHost('sync', {})
      await this.#lab.time.run(this.#play())
    } catch (cause) {
      if (this.#fault === null && !(cause instanceof Abandoned)) throw cause
      this.#result.notes.push(this.#fault ?? (cause as Abandoned).message)
    } finally {
      this.#driver.close()
      await this.#lab.close()
    }
    return this.#result
  }

  async #play(): Promise<void> {
    const result = this.#result
    await this.#grow()
    // The last quarter joined a ring of nearly the full size.
    const joins = [...this.#joins.values()].slice(-Math.ceil(result.nodes / 4))
    const calls = joins.flatMap((traces) => [...traces].flatMap((trace) => trace.calls))
    result.joinMessages = (calls.length + calls.filter(({ reply }) => reply != null).length) / joins.length
    if ((await this.#roundsUntil(() => this.#hasIdealFingers(), FINGER_ROUNDS)) === null)
      result.notes.push(`Not all fingers were right after ${FINGER_ROUNDS} rounds.`)
    result.lookups = await sampleHops(this.#driver, this.#live(), this.#seed)
    result.hops = mean(result.lookups)
    const missed = LOOKUPS - result.lookups.length
    if (missed > 0) result.notes.push(`${missed} of ${LOOKUPS} lookups missed the owner, and are not counted.`)
    const rounds: number[] = []
    for (let trial = 0; trial < CRASH_TRIALS; trial++) {
      await this.#grow()
      const live = this.#live()
      const first = Math.floor(this.#lab.platform.random.next() * live.length)
      const crashed = [first, first + 1].map((i) => live[i % live.length] as Id)
      for (const node of crashed) await this.#driver.act('crash', node)
      rounds.push(await this.#settle('after two crashes'))
      for (const node of crashed) await this.#lab.callHost('forget', { node })
    }
    result.healRounds = mean(rounds)
  }

  /** Adds nodes, one per round, up to the full size. */
  async #grow(): Promise<void> {
    while (this.#live().length < this.#result.nodes) {
      const id = this.#randomId()
      if (this.#joins.has(id)) continue
      this.#joins.set(id, new Set())
      await this.#driver.add(id)
      if ((await this.#roundsUntil(() => this.#ring.nodes.get(id)?.state === 'running', WAIT_ROUNDS)) === null)
        throw new Abandoned(`Node ${id} did not join within ${WAIT_ROUNDS} rounds.`)
      await this.#roundsUntil(() => false, 1)
    }
    await this.#settle('after the joins')
  }

  /** The rounds until every node's predecessor and first successor are right. */
  async #settle(when: string): Promise<number> {
    const isSettled = (): boolean => {
      const live = this.#live()
      return live.every((id) => {
        const { predecessor, successors } = idealNeighbours(live, id, 1)
        const reported = this.#ring.nodes.get(id)?.reported
        return (reported?.predecessor ?? id) === predecessor && reported?.successors[0] === successors[0]
      })
    }
    const rounds = await this.#roundsUntil(isSettled, WAIT_ROUNDS)
    if (rounds === null) throw new Abandoned(`The ring was still wrong ${WAIT_ROUNDS} rounds ${when}.`)
    return rounds
  }

  #hasIdealFingers(): boolean {
    const live = this.#live()
    const { space, nodes } = this.#ring
    return live.every((id) => {
      const fingers = nodes.get(id)?.reported.fingers ?? []
      return fingers.length > 0 && fingers.every((finger, i) => finger === ownerOf(live, fingerStart(space, id, i)))
    })
  }

  /** In tenths of a round; null after `limit` rounds. */
  async #roundsUntil(done: () => boolean, limit: number): Promise<number | null> {
    for (let tenths = 0; tenths <= 10 * limit; tenths++) {
      if (this.#fault !== null || this.#signal.aborted) throw new Abandoned('Stopped.')
      if (done()) return tenths / 10
      await sleep(this.#lab.time, ROUND_MS / 10)
    }
    return null
  }

  #live(): Id[] {
    return [...this.#ring.nodes.values()]
      .filter(isUp)
      .map(({ id }) => id)
      .sort()
  }

  #randomId(): Id {
    return hashId(this.#ring.space, String(this.#lab.platform.random.next()))
  }
}
