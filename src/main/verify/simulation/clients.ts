/** The default clients of a simulated ring: each sends puts, gets and deletes to random nodes, one at a time. */
import { ChordError } from '../../chord/errors'
import type { StoredRecord } from '../../chord/messages'
import type { ChordNode } from '../../chord/node'
import type { RequestOutcome } from '../../chord/routing/requests'
import { SimRandom } from '../../sim/random'
import type { Slot } from './slot'
import type { World } from './world'

const TEXT = new TextEncoder()
const READ = new TextDecoder()
/** Fraction of requests that go to expiring keys, and the number of such keys. */
const EXPIRING_SHARE = 0.15
const EXPIRING_KEYS = 4
/**
 * Fraction of requests that go to a key of a paused node, if there is one: a bug shows only on keys that are requested.
 */
const AT_RISK_SHARE = 0.5

/** One request: `run` sends it to a node, and `end` handles the outcome, which is null if unknown. */
interface Job {
  readonly run: (node: ChordNode) => Promise<RequestOutcome>
  readonly end: (outcome: RequestOutcome | null) => void
}

export class Workload {
  readonly #world: World
  readonly #random: SimRandom
  /** A separate generator, so that a seed's requests to non-expiring keys are unaffected. */
  readonly #expiring: SimRandom
  /** Separate for the same reason. */
  readonly #atRisk: SimRandom
  #stopped = false
  #writes = 0
  /** Requests that succeeded, and that failed. */
  done = 0
  failed = 0

  constructor(world: World) {
    this.#world = world
    this.#random = world.random.workload
    this.#expiring = new SimRandom(`${world.profile.seed}/expiring`)
    this.#atRisk = new SimRandom(`${world.profile.seed}/at-risk`)
  }

  start(): void {
    for (let i = 0; i < this.#world.profile.clients; i++) this.#next()
  }

  stop(): void {
    this.#stopped = true
  }

  #next(): void {
    if (this.#stopped) return
    const { thinkMs } = this.#world.profile
    this.#world.clock.deadline(thinkMs * 2 * this.#random.next(), () => this.#request())
  }

  #request(): void {
    const members = this.#world.callable()
    const anyKey = `key-${this.#random.int(this.#world.profile.keys)}`
    const key = this.#keyAtRisk() ?? anyKey
    const kind = this.#random.next()
    const slot = members[this.#random.int(members.length)]
    if (slot === undefined) return this.#next()
    if (this.#expiring.chance(EXPIRING_SHARE)) this.#run(slot, this.#expiringJob(kind))
    else if (kind < 0.4) this.#run(slot, this.#read(key))
    else if (kind < 0.9) {
      const value = `${++this.#writes}`
      this.#run(
        slot,
        this.#write(key, value, (node) => node.put(key, TEXT.encode(value), 0))
      )
    } else
      this.#run(
        slot,
        this.#write(key, null, (node) => node.delete(key))
      )
  }

  /** Sometimes picks a key that a paused node holds; otherwise null. */
  #keyAtRisk(): string | null {
    const paused = this.#world.slots.filter((slot) => slot.endpoint?.process.isPaused === true)
    if (paused.length === 0 || !this.#atRisk.chance(AT_RISK_SHARE)) return null
    const keys = [...this.#atRisk.pick(paused).store.range('', '')].map(({ key }) => key)
    const lasting = keys.filter((key) => key.startsWith('key-'))
    return lasting.length === 0 ? null : this.#atRisk.pick(lasting)
  }

  #read(key: string): Job {
    const { clock, data } = this.#world
    const startMs = clock.now()
    return {
      run: (node) => node.get(key),
      end: (outcome) => {
        if (outcome === null) return
        const value = textOf(outcome.record)
        data.histories.note(key, { kind: 'read', value, startMs, endMs: clock.now() })
      }
    }
  }

  #write(key: string, value: string | null, send: Job['run']): Job {
    const { clock, data, ledger } = this.#world
    const acknowledge = data.histories.beginWrite(key, value, clock.now())
    return {
      run: send,
      end: (outcome) => {
        if (outcome?.version == null) return
        acknowledge(clock.now())
        ledger.acknowledge(outcome.target, key, outcome.version)
      }
    }
  }

  /** A request on an expiring key. Shorter TTLs and deletes replace its values, and what is gone must not come back. */
  #expiringJob(kind: number): Job {
    const { clock, data } = this.#world
    const key = `expiring-${this.#expiring.int(EXPIRING_KEYS)}`
    const newest = data.newestOf(this.#world.hash(key))
    const sinceMs = clock.wall()
    if (kind < 0.4)
      return {
        run: (node) => node.get(key),
        end: (outcome) => {
          if (outcome !== null) data.readExpiring(outcome.record, newest, sinceMs)
        }
      }
    const ttlMs = Math.ceil(this.#expiring.magnitude(200, 20_000))
    const value = TEXT.encode(`${++this.#writes}`)
    return {
      run: (node) => (kind < 0.8 ? node.put(key, value, ttlMs) : node.delete(key)),
      end: (outcome) => {
        if (outcome?.version != null) data.acknowledged(outcome.target, outcome.version)
      }
    }
  }

  /** Ends with the reply, an error, or the death of the node that handles the request. */
  #run(slot: Slot, job: Job): void {
    let over = false
    const end = (outcome: RequestOutcome | null): void => {
      if (over) return
      over = true
      slot.onDeath.delete(died)
      if (outcome === null) this.failed++
      else this.done++
      job.end(outcome)
      this.#next()
    }
    const died = (): void => end(null)
    slot.onDeath.add(died)
    job.run(slot.node as ChordNode).then(end, (cause) => {
      const error = ChordError.from(cause)
      if (error.code === 'internal' || error.code === 'invalid')
        this.#world.errors.push(`request failed: ${error.message}`)
      end(null)
    })
  }
}

function textOf(record: StoredRecord | null): string | null {
  return record === null || record.deleted ? null : READ.decode(record.value)
}
