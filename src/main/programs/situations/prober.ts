/**
 * Stops a ring in the middle of a join, a crash or a leave, and sends requests for keys that keep their owners. Such a
 * request may fail, but its answer must not be wrong. The moments in question last a few milliseconds on a running ring.
 */
import { addToId, between, distance, type Id, inArc } from '../../../shared/ring/ids'
import type { VirtualLab } from '../../lab/virtual-lab'
import type { ProgramDriver } from '../driver'
import { isForKey } from '../hold'
import { isBinding, judgeTransientAnswer } from '../judge/answers'
import type { ClientRequest, Evidence } from '../judge/evidence'
import { hasSucceeded, isChange } from '../judge/requests'
import type { Violation } from '../judge/violation'
import type { Step } from '../ring'
import { type Request, sendRequest } from './requests'

/** A join or a crash needs about ten probes. The limit bounds the work for a program whose pointers oscillate. */
const MAX_PROBES = 24
/** Longer than any message takes. */
const SILENCE_MS = 6
/**
 * The id of a probe's key lies at most this far before its owner. Later joins then leave it alone, which matters to a
 * program that hands over one key per round. A node with fewer ids than the minimum is not probed.
 */
const KEY_DISTANCE = { most: 0x1000n, least: 0x100n }

export interface ProberDeps {
  readonly lab: VirtualLab
  readonly driver: ProgramDriver
  readonly evidence: Evidence
  /** Ends the run, after which the engine's waits throw. */
  readonly fail: (violation: Violation | null) => void
}

/** A `write` has a new key, and an `overwrite` one that is stored. */
type ProbeType = Request['type'] | 'overwrite'
/** The requests that each probe sends. With `read-back`, a read follows each acknowledged write or delete at once. */
export type ProbeTypes = readonly (ProbeType | 'read-back')[]

interface Probe extends Request {
  readonly from: Id
  readonly owner: Id
  readonly isOverwrite?: boolean
}

/** What the probes leave to be checked once the ring has settled. */
export interface ProbeResults {
  /** What each key that they changed must read as; null for absent. */
  readonly acknowledged: ReadonlyMap<string, string | null>
  /** One failed request of each type, origin and owner. */
  readonly failed: readonly Request[]
}

/** Probes one change of a ring's members. */
export class Prober {
  readonly #deps: ProberDeps
  readonly #types: readonly ProbeType[]
  readonly #readsBack: boolean
  /** The key that is read and looked up, by its owner. */
  readonly #stored = new Map<Id, string>()
  /** The keys that a probe may overwrite or delete, by their owner. */
  readonly #changeable = new Map<Id, string[]>()
  readonly #acknowledged = new Map<string, { value: string | null; owner: Id }>()
  readonly #failed = new Map<string, Probe>()
  /** The nodes that another has taken for crashed. Their successors may have served their keys meanwhile. */
  readonly #skipped = new Set<Id>()
  /** Describes the steps that were probed. Replication may send keys in every round, and one probe of that is enough. */
  readonly #probed = new Set<string>()
  readonly #keyPrefix: string
  #keys = 0
  #values = 0

  constructor(deps: ProberDeps, types: ProbeTypes) {
    this.#deps = deps
    this.#types = types.filter((type) => type !== 'read-back')
    this.#readsBack = types.includes('read-back')
    this.#keyPrefix = `probe:${deps.evidence.requests.length}.`
  }

  /** Chooses a key to read and a key to change at each live node. The caller must write them before the change begins. */
  chooseKeys(): [key: string, value: string][] {
    return this.#deps.evidence.liveIds().flatMap((owner) => {
      const [stored, changeable] = [this.#newKey(owner), this.#newKey(owner)]
      if (stored === null || changeable === null) return []
      this.#stored.set(owner, stored)
      this.#changeable.set(owner, [changeable])
      return [stored, changeable].map((key): [string, string] => [key, `value of ${key}`])
    })
  }

  /** Probes through every node. The keys of the crashed nodes are included, so that calls to them fail. */
  async atCrash(crashed: readonly Id[]): Promise<void> {
    const owners = [...this.#owners(), ...crashed]
    await this.#probe(this.#deps.evidence.liveIds().flatMap((from) => this.#probesAt(from, owners)))
  }

  /** Probes through the node of a step that changed its predecessor or successor, sent keys, or received an error. */
  async afterStep(step: Step, keys: readonly string[]): Promise<void> {
    const { evidence } = this.#deps
    const { node, before, after, received, sent, trace } = step
    const [successor] = after?.successors ?? []
    if (successor === undefined) return
    for (const owner of this.#stored.keys())
      if (between(node, owner, successor) && evidence.node(owner).state === 'running') this.#skipped.add(owner)
    // A hold must not delay the last tick of a node until after its `leave`.
    const isBeforeLeave = trace.kind !== 'request' && evidence.live().some(({ state }) => state === 'leaving')
    if (isForKey(trace) || isBeforeLeave) return
    const hasChanged = successor !== before.successors[0] || after?.predecessor !== before.predecessor
    const withKeys = sent.filter(({ body }) => {
      const text = JSON.stringify(body)
      return text.includes(this.#keyPrefix) || keys.some((key) => text.includes(JSON.stringify(key)))
    })
    if (!hasChanged && withKeys.length === 0 && received.body.type !== 'error') return
    const transfer = [node, after?.predecessor, successor, ...withKeys.map(({ body }) => body.type)].join()
    const description = hasChanged || received.body.type === 'error' ? String(step.number) : transfer
    if (this.#probed.size >= MAX_PROBES || this.#probed.has(description)) return
    this.#probed.add(description)
    // A node that leaves takes no requests from clients.
    const isRunning = evidence.node(node).state === 'running'
    await this.#probe(this.#probesAt(isRunning ? node : evidence.ideal(node).predecessor, this.#owners()))
  }

  results(): ProbeResults {
    const { evidence, driver } = this.#deps
    const lasting = [...this.#acknowledged].filter(
      ([key, { owner }]) => evidence.ownerOf(driver.hash(key)) === owner && !this.#skipped.has(owner)
    )
    return {
      acknowledged: new Map(lasting.map(([key, { value }]) => [key, value])),
      failed: [...this.#failed.values()].filter(({ from }) => evidence.isLive(from))
    }
  }

  /** The nodes that were there before the change, and stay. */
  #owners(): Id[] {
    return [...this.#stored.keys()].filter((id) => this.#deps.evidence.node(id).state === 'running')
  }

  #probesAt(from: Id, owners: readonly Id[]): Probe[] {
    const { evidence, driver } = this.#deps
    const keyFor = (type: ProbeType, owner: Id): string | null | undefined => {
      if (type === 'write') return this.#newKey(owner)
      if (!evidence.isLive(owner)) return type === 'overwrite' ? null : this.#stored.get(owner)
      const changesKey = type === 'overwrite' || type === 'delete'
      const key = changesKey ? this.#changeable.get(owner)?.shift() : this.#stored.get(owner)
      return key !== undefined && evidence.ownerOf(driver.hash(key)) === owner ? key : null
    }
    return owners.flatMap((owner) =>
      this.#types.flatMap((type): Probe[] => {
        const key = keyFor(type, owner)
        if (key == null) return []
        if (type === 'overwrite')
          return [
            { type: 'write', key, value: `new value ${++this.#values} of ${key}`, from, owner, isOverwrite: true }
          ]
        return [{ type, key, value: `value of ${key}`, from, owner }]
      })
    )
  }

  /** A key that only `owner` has ever owned since it joined; null if it has too few ids. */
  #newKey(owner: Id): string | null {
    const { evidence, driver } = this.#deps
    const { space, nodes } = evidence.ring
    const gaps = [...nodes.keys()].filter((id) => id !== owner).map((id) => distance(space, id, owner))
    const width = gaps.reduce((least, gap) => (gap < least ? gap : least), KEY_DISTANCE.most)
    if (width < KEY_DISTANCE.least) return null
    const start = addToId(space, owner, space.size - width)
    for (;;) {
      const key = `${this.#keyPrefix}${++this.#keys}`
      if (inArc(start, driver.hash(key), owner)) return key
    }
  }

  /** Sends the probes while the ring is held, and repeats at once those that fail. */
  async #probe(probes: readonly Probe[]): Promise<void> {
    const { lab, evidence } = this.#deps
    let isDone = false
    const send = async (probe: Probe): Promise<void> => {
      const { key, from, owner } = probe
      // An overwrite would hide that the previous one was undone.
      if (probe.isOverwrite === true) await this.#send({ type: 'read', key, from, owner }, false)
      if (!(await this.#send(probe, true))) await this.#send(probe, false)
    }
    const exchange = async (): Promise<void> => {
      // The lab refuses a request to a node until it has learned that the node has joined.
      await lab.callHost('sync', {})
      await Promise.all(probes.map(send))
    }
    const exchanged = exchange().finally(() => (isDone = true))
    await Promise.all([exchanged, evidence.ring.hold.during(() => this.#awaitProgress(() => isDone))])
  }

  /** Waits until `isDone`, or until the probes wait for the held ring, as for a lock that a hand-over has taken. */
  async #awaitProgress(isDone: () => boolean): Promise<void> {
    const { lab, evidence } = this.#deps
    const { steps } = evidence
    const first = steps.length
    const awaitsTimeout = ({ trace }: Step): boolean =>
      isForKey(trace) &&
      trace.calls.some(({ endedMs, message }) => endedMs === undefined && !evidence.isLive(message.dest))
    for (let seen = -1; !isDone() && (steps.length > seen || steps.slice(first).some(awaitsTimeout));) {
      seen = steps.length
      await lab.time.until(isDone, SILENCE_MS)
    }
  }

  /** Resolves to whether the probe got an answer. */
  async #send(probe: Probe, isFirst: boolean): Promise<boolean> {
    const { lab, evidence, driver, fail } = this.#deps
    const { type, key, from, owner } = probe
    const { length } = evidence.requests
    await sendRequest(lab, probe)
    const id = driver.hash(key)
    const isOwn = (one: ClientRequest): boolean => one.type === type && one.id === id && one.call.message.dest === from
    const request = evidence.requests.slice(length).find((one) => isOwn(one) && (type === 'lookup' || one.key === key))
    if (request === undefined) return true
    if (isChange(request)) this.#acknowledged.delete(key)
    if (!hasSucceeded(request)) this.#failed.set([type, from, owner].join(), probe)
    // The rules of every level still judge a request whose owner has crashed.
    if (request.owner !== owner) return hasSucceeded(request)
    fail(judgeTransientAnswer(evidence, request))
    if (!hasSucceeded(request)) return false
    if (!isChange(request) || !isBinding(evidence, request)) return true
    this.#acknowledged.set(key, { value: type === 'write' ? (probe.value ?? '') : null, owner })
    // An overwrite takes no new key, because it could hide that the key was lost.
    const isReusable = probe.isOverwrite === true || (type === 'write' && this.#types.includes('delete'))
    // A write that failed may still take effect, and undo a later change.
    if (isReusable && isFirst) this.#changeable.set(owner, [...(this.#changeable.get(owner) ?? []), key])
    if (this.#readsBack) await this.#send({ type: 'read', key, from, owner }, false)
    return true
  }
}
