/**
 * Who holds what, in one view, as far as its coordinator counted it. A record is *committed* when a majority of the members
 * of this very view holds it: then every later view has it, and it may be read. Whatever else lies at the coordinator was
 * only taken in, and is read by nobody.
 */
import type { Id } from '../../../shared/ids'
import { compareVersions } from '../records/records'
import type { StoredRecord, Version } from '../messages'
import { deferred } from '../timers'

/** `enough` members have the record, or confirmed the view; the view `ended` first; or too many are `unreachable`. */
export type CommitOutcome = 'enough' | 'ended' | 'unreachable'

/** Somebody waits until `need` members hold a version, or a newer one. */
interface Waiting {
  readonly version: Version
  readonly need: number
  readonly outcome: Promise<CommitOutcome>
  readonly end: (outcome: CommitOutcome) => void
}

/** The copies of one key. */
interface Holding {
  newest: Version
  /** What each other member is known to hold, by its place among them. */
  readonly held: (Version | undefined)[]
  waiting: readonly Waiting[]
}

export class CommitTracker {
  readonly #majority: number
  readonly #keys = new Map<string, Holding>()
  /** Members that hold all that lay at the coordinator when the view began. */
  readonly #even = new Set<Id>()

  constructor(majority: number) {
    this.#majority = majority
  }

  /** Whether everything that lay here when the view began is committed. */
  get #hasBegun(): boolean {
    return this.#even.size + 1 >= this.#majority
  }

  isCommitted({ key, version }: StoredRecord): boolean {
    const holding = this.#keys.get(key)
    return holding === undefined ? this.#hasBegun : count(holding, version) >= this.#majority
  }

  /** A record was taken in, which nobody else is known to hold. */
  took({ key, version }: StoredRecord): void {
    const holding = this.#keys.get(key)
    if (holding === undefined) this.#keys.set(key, { newest: version, held: [], waiting: [] })
    else holding.newest = version
  }

  /** Whether the copies of this key are being counted. */
  isCounted({ key }: StoredRecord): boolean {
    return this.#keys.has(key)
  }

  /** Resolves when `need` members hold the record or a newer one; it has to be on its way to them. */
  wait({ key, version }: Pick<StoredRecord, 'key' | 'version'>, need: number): Promise<CommitOutcome> {
    const holding = this.#keys.get(key)
    if (holding === undefined || count(holding, version) >= need) return Promise.resolve('enough')
    const same = holding.waiting.find((one) => one.need === need && compareVersions(one.version, version) === 0)
    if (same !== undefined) return same.outcome
    const { promise: outcome, resolve: end } = deferred<CommitOutcome>()
    holding.waiting = [...holding.waiting, { version, need, outcome, end }]
    return outcome
  }

  /** As `wait` for a majority, for each key whose copies are being counted. */
  waitForAll(): Promise<CommitOutcome>[] {
    return [...this.#keys].map(([key, { newest }]) => this.wait({ key, version: newest }, this.#majority))
  }

  /** The member at this place has this version, and so no need of those before it. */
  holds(place: number, { key, version }: StoredRecord): void {
    const holding = this.#keys.get(key)
    if (holding === undefined) return
    holding.held[place] = version
    holding.waiting = holding.waiting.filter((one) => {
      const isHeld = count(holding, one.version) >= one.need
      if (isHeld) one.end('enough')
      return !isHeld
    })
    this.#tidy(key, holding)
  }

  /** A member was seen to hold all that lay here when the view began. */
  noteInSync(member: Id): void {
    const hadBegun = this.#hasBegun
    this.#even.add(member)
    if (!hadBegun && this.#hasBegun) for (const [key, holding] of this.#keys) this.#tidy(key, holding)
  }

  /** Once the view has begun nothing is noted of committed records that nobody waits for. */
  #tidy(key: string, { newest, waiting, held }: Holding): void {
    if (this.#hasBegun && waiting.length === 0 && count({ held }, newest) >= this.#majority) this.#keys.delete(key)
  }

  /** The view is over. That says nothing of who holds what: whoever waits asks again in the next one. */
  close(): void {
    for (const { waiting } of this.#keys.values()) for (const { end } of waiting) end('ended')
    this.#keys.clear()
  }
}

/** Members that hold the version or a newer one, the coordinator included. */
function count({ held }: Pick<Holding, 'held'>, version: Version): number {
  let holders = 1
  for (const one of held) if (one !== undefined && compareVersions(one, version) >= 0) holders++
  return holders
}
