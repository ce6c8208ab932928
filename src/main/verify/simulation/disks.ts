/**
 * The disks of a run with disk faults: each node with persistent records uses the real disk store on a simulated disk
 * that can fail. In other runs, whatever a node holds counts as being on its disk immediately.
 */
import { DiskStore, loadStore, type StoreEnvironment } from '../../store/disk-store'
import type { DataChecker } from './data-checker'
import type { AckedWrites } from './acked-writes'
import type { Process } from '../../sim/process'
import { DISK_KINDS } from './planned-fault'
import type { Profile } from './profile'
import type { SimClock } from '../../sim/clock'
import { SimDisk } from '../../sim/disk'
import { SimRandom } from '../../sim/random'
import { name, type Slot } from './slot'

interface Around {
  readonly profile: Profile
  readonly clock: SimClock
  readonly ledger: AckedWrites
  readonly data: DataChecker
  readonly slots: readonly Slot[]
  log(text: string): void
}

/** Fraction of processes that have a disk in runs with disk faults. */
const SHARE = 0.8

export class Disks {
  readonly #world: Around
  readonly #haveFaults: boolean
  /** The order of disk ids decides which node restarts a ring. */
  readonly #ids: SimRandom

  constructor(world: Around) {
    this.#world = world
    this.#ids = new SimRandom(`${world.profile.seed}/disk-ids`)
    this.#haveFaults = world.profile.faults.some(({ kind }) => DISK_KINDS.some((one) => one === kind))
  }

  /** Fraction of processes whose records outlive them. */
  get share(): number {
    return this.#haveFaults ? SHARE : this.#world.profile.disks
  }

  /** Attaches a new process to the slot's store. */
  begin(slot: Slot, process: Process): void {
    if (!this.#haveFaults) return
    if (slot.disk === null && slot.hasDisk) {
      const disk = new SimDisk(new SimRandom(`${this.#world.profile.seed}/disk/${slot.index}/${slot.incarnations}`))
      slot.disk = disk
      slot.store = new DiskStore(disk, this.#environment(slot, disk))
    }
    slot.hasDisk = slot.disk !== null
    slot.disk?.runs(process)
  }

  #environment(slot: Slot, disk: SimDisk, reported: string[] = []): StoreEnvironment {
    const onError = (text: string): void => {
      reported.push(text)
      this.#world.log(`${name(slot)}: ${text}`)
    }
    return {
      onError,
      later: (ms, task) => disk.later(ms, task),
      newDiskId: () => this.#ids.next().toString(16).slice(2)
    }
  }

  /** Loads a slot's disk for its next process. Resolves to the reason why that process cannot start, or null. */
  async open(slot: Slot, disk: SimDisk): Promise<string | null> {
    const { ledger, data, clock } = this.#world
    const [error] = disk.errors
    if (error !== undefined) return error.why
    const damaged = disk.spoil()
    ledger.destroy(damaged, [disk.image(), ...this.#others(slot)], clock.now())
    const reported: string[] = []
    const { forgotten } = slot.store
    slot.store = await loadStore(disk, this.#environment(slot, disk, reported))
    // Damage also voids the notes on collected tombstones.
    if (damaged.size > 0) data.destroyed(Object.assign(damaged, { forgotten }))
    if (damaged.size > 0 !== reported.length > 0)
      data.found(
        'K10 what a disk lost is told',
        `${name(slot)} lost ${damaged.size}, and reported ${reported.join() || 'nothing'}`
      )
    return null
  }

  /** The slot's process crashed: whatever had not reached its disk is lost. */
  cutOff(slot: Slot): void {
    if (slot.disk === null) return
    const held = slot.store
    slot.disk.runs(null)
    slot.store = slot.disk.image()
    this.#world.ledger.cutOff(held, [slot.store, ...this.#others(slot)])
  }

  #others(slot: Slot): Slot['store'][] {
    return this.#world.slots.filter((one) => one !== slot).map(({ store }) => store)
  }
}
