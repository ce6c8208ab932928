/**
 * The disks of a run that has faults of disks: there a node whose records outlive it has the store of real nodes, on a disk
 * that fails. In other runs whatever a node holds is on its disk at once.
 */
import { DiskStore, loadStore } from '../../store/disk-store'
import type { DataChecker } from './data-checker'
import type { AckedWrites } from './acked-writes'
import type { Process } from '../../sim/process'
import { DISK_KINDS, type Profile } from './profile'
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

/** The share of processes that have one where disks have faults. */
const SHARE = 0.8

export class Disks {
  readonly #world: Around
  readonly #haveFaults: boolean

  constructor(world: Around) {
    this.#world = world
    this.#haveFaults = world.profile.faults.some(({ kind }) => DISK_KINDS.some((one) => one === kind))
  }

  /** The share of processes whose records outlive them. */
  get share(): number {
    return this.#haveFaults ? SHARE : this.#world.profile.disks
  }

  /** A process begins at a slot, with the store that lies there. */
  begin(slot: Slot, process: Process): void {
    if (!this.#haveFaults) return
    if (slot.disk === null && slot.hasDisk) {
      const disk = new SimDisk(new SimRandom(`${this.#world.profile.seed}/disk/${slot.index}/${slot.incarnations}`))
      slot.disk = disk
      slot.store = new DiskStore(disk, this.#options(slot, disk))
    }
    slot.hasDisk = slot.disk !== null
    slot.disk?.runs(process)
  }

  #options(slot: Slot, disk: SimDisk, told: string[] = []): Parameters<typeof loadStore>[1] {
    const onError = (text: string): void => {
      told.push(text)
      this.#world.log(`${name(slot)}: ${text}`)
    }
    return { onError, later: (ms, task) => disk.later(ms, task) }
  }

  /** Reads what lies on the disk of a slot, for its next process. Returns why that cannot begin now, or null. */
  async open(slot: Slot, disk: SimDisk): Promise<string | null> {
    const { ledger, data, clock } = this.#world
    const [trouble] = disk.errors
    if (trouble !== undefined) return trouble.why
    const damaged = disk.spoil()
    ledger.destroy(damaged, [disk.image(), ...this.#others(slot)], clock.now())
    const told: string[] = []
    slot.store = await loadStore(disk, this.#options(slot, disk, told))
    if (damaged.size > 0 !== told.length > 0)
      data.found(
        'K10 what a disk lost is told',
        `${name(slot)} lost ${damaged.size}, and said ${told.join() || 'nothing'}`
      )
    return null
  }

  /** The process of a slot with a disk ended at once: what had not come there yet is gone. */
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
