/**
 * The durability oracle: the ring owes its clients the newest acknowledged write of every key. Such a debt is forgiven
 * only when the last replica that is at least as new is destroyed with its disk.
 */
import { type Id, inArc } from '../../../shared/ring/ids'
import type { Version } from '../../chord/messages'
import type { Store } from '../../chord/ports'
import { compareVersions } from '../../chord/records/records'

/** The longest that a message can be in flight, even to a hung receiver, ms. */
const MESSAGE_LIFETIME_MS = 10_000

interface Debt {
  readonly key: string
  readonly version: Version
}

/** Versions of a key that no node holds any more: those above `left`, up to `newest`. */
interface Destroyed {
  readonly newest: Version
  readonly left: Version | undefined
}

export class AckedWrites {
  readonly #debts = new Map<Id, Debt>()
  /** The acknowledgement of such a version may still be in flight. */
  readonly #destroyed = new Map<Id, Destroyed>()
  /** The newest version of each key of which a replica was destroyed, and when. */
  readonly #replicas = new Map<Id, { version: Version; atMs: number }>()
  /** Total acknowledged writes, and debts whose last replica was destroyed. */
  acknowledged = 0
  forgiven = 0

  get debts(): ReadonlyMap<Id, Debt> {
    return this.#debts
  }

  acknowledge(keyId: Id, key: string, version: Version): void {
    this.acknowledged++
    const known = this.#debts.get(keyId)
    if (known !== undefined && compareVersions(known.version, version) >= 0) return
    if (this.#isGone(keyId, version)) this.forgiven++
    else this.#debts.set(keyId, { key, version })
  }

  /** `disk` is destroyed and `others` survive: forgives the writes that no disk holds any more. */
  destroy(disk: Store, others: readonly Store[], atMs: number): void {
    for (const { keyId, key, version } of disk.range('', '')) {
      const known = this.#replicas.get(keyId)
      if (known === undefined || compareVersions(version, known.version) >= 0)
        this.#replicas.set(keyId, { version, atMs })
      this.#forgive({ keyId, key, version }, others)
    }
  }

  /**
   * A process with a disk crashed. Whatever it `held` that is not `left` on any store never reached a disk, so it
   * cannot have been acknowledged, except by a replica that has since been destroyed.
   */
  cutOff(held: Store, left: readonly Store[]): void {
    for (const { keyId, key } of held.range('', '')) {
      const replica = this.#replicas.get(keyId)
      if (replica !== undefined) this.#forgive({ keyId, key, version: replica.version }, left)
    }
  }

  /** A replica is gone. An older write that other `disks` hold is still owed. */
  #forgive({ keyId, key, version }: Debt & { readonly keyId: Id }, disks: readonly Store[]): void {
    const left = newestOf(disks.map((one) => one.get(keyId, key)?.version))
    if (left !== undefined && compareVersions(left, version) >= 0) return
    this.#destroyed.set(keyId, { newest: newestOf([version, this.#destroyed.get(keyId)?.newest]) ?? version, left })
    const debt = this.#debts.get(keyId)
    if (debt === undefined || !this.#isGone(keyId, debt.version)) return
    this.#debts.delete(keyId)
    this.forgiven++
  }

  #isGone(keyId: Id, version: Version): boolean {
    const gone = this.#destroyed.get(keyId)
    if (gone === undefined || compareVersions(version, gone.newest) > 0) return false
    return gone.left === undefined || compareVersions(version, gone.left) > 0
  }

  /** Whether a replica at least as new as `version` was destroyed shortly before `atMs`, or later. */
  wasDestroyed(keyId: Id, version: Version, atMs: number): boolean {
    const replica = this.#replicas.get(keyId)
    return (
      replica !== undefined &&
      compareVersions(replica.version, version) >= 0 &&
      replica.atMs + MESSAGE_LIFETIME_MS >= atMs
    )
  }

  /**
   * A node dropped a record that a peer had confirmed. The peer may have been destroyed while its confirmation was in
   * flight: then the last replica is gone, and no node is at fault.
   */
  drop(keyId: Id, key: string, disks: readonly Store[], atMs: number): void {
    const replica = this.#replicas.get(keyId)
    if (replica === undefined || replica.atMs + MESSAGE_LIFETIME_MS < atMs) return
    this.#forgive({ keyId, key, version: replica.version }, disks)
  }
}

function newestOf(versions: readonly (Version | undefined)[]): Version | undefined {
  return versions
    .filter((one) => one !== undefined)
    .sort(compareVersions)
    .at(-1)
}

/** Whether a disk holds the key at `version` or newer. */
export function holds(disk: Pick<Store, 'get'>, keyId: Id, key: string, version: Version): boolean {
  const record = disk.get(keyId, key)
  return record !== undefined && compareVersions(record.version, version) >= 0
}

/** Whether a disk records that tombstones of this id and age were collected; that note replaces them. */
export function notesDeletion({ forgotten }: Pick<Store, 'forgotten'>, keyId: Id, version: Version): boolean {
  return forgotten.some(({ start, end, wallMs }) => inArc(start, keyId, end) && version.wallMs <= wallMs)
}
