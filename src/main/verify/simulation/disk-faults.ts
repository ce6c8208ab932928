/** Faults of disks: they take no writes for a while, fail one, or lose what they had, which the next start finds. */
import type { PlannedFault } from './profile'
import { IO_ERROR, NO_SPACE, type SimDisk, STALLED } from '../../sim/disk'
import { name, type Slot } from './slot'
import type { World } from './world'

/** What carries the other parts of a fault out. */
interface Hands {
  log(text: string): void
  crash(slot: Slot, fault: PlannedFault, what: string): boolean
  restart(slot: Slot, fault: PlannedFault): void
}

type WithDisk = Slot & { readonly disk: SimDisk }

export class DiskFaults {
  readonly #world: World
  readonly #hands: Hands

  constructor(world: World, hands: Hands) {
    this.#world = world
    this.#hands = hands
  }

  play(fault: PlannedFault): void {
    const all = this.#world.slots.filter((slot): slot is WithDisk => slot.disk !== null)
    // An empty disk has little to lose.
    const filled = all.filter(({ store }) => store.size > 0)
    const from = filled.length === 0 ? all : filled
    const one = from[Math.floor(fault.a * from.length)]
    if (one === undefined) return
    if (fault.kind === 'disk-damage') return this.#damage(one, fault)
    // All nodes of a machine may share one disk.
    const met = fault.c < 0.3 ? all : [one]
    const who = met.length > 1 ? 'all disks' : `the disk of ${name(one)}`
    if (fault.kind === 'disk-error') {
      this.#hands.log(`${who} will fail one write`)
      for (const { disk } of met) disk.failsOnce = true
    } else this.#refuse(met, who, fault)
  }

  /** Some nodes die meanwhile: what they could not write is gone with them. */
  #refuse(met: readonly WithDisk[], who: string, fault: PlannedFault): void {
    const { clock } = this.#world
    const drawn = (fault.c * 10) % 1
    const trouble = { why: drawn < 0.4 ? NO_SPACE : drawn < 0.7 ? STALLED : IO_ERROR }
    this.#hands.log(`${who} will take no writes for ${Math.ceil(fault.ms)} ms: ${trouble.why}`)
    // Whoever leaves meanwhile has none any more.
    const disks = met.map(({ disk }) => disk)
    for (const disk of disks) disk.errors.add(trouble)
    clock.deadline(fault.ms, () => disks.forEach((disk) => disk.errors.delete(trouble)))
    const [slot] = met
    if (fault.b >= 0.4 || slot === undefined) return
    const { endpoint } = slot
    clock.deadline(fault.ms * fault.b * 2, () => {
      if (endpoint !== null && slot.endpoint === endpoint) this.#hands.crash(slot, fault, 'crashes with such a disk')
    })
    // The first try meets the same trouble.
    for (const share of [0.9, 1.5]) this.#startAgain(slot, fault, fault.ms * share)
  }

  #startAgain(slot: Slot, fault: PlannedFault, afterMs: number): void {
    this.#world.clock.deadline(afterMs, () => {
      if (slot.node === null && slot.disk !== null) this.#hands.restart(slot, fault)
    })
  }

  /** Its node ends, unless it is down already, and starts again on what is left. */
  #damage(slot: WithDisk, fault: PlannedFault): void {
    if (slot.node !== null && !this.#hands.crash(slot, fault, 'crashes, and its disk is damaged')) return
    slot.disk.damage = fault.c < 0.3 ? 1 : fault.c
    this.#startAgain(slot, fault, fault.ms * fault.b)
  }

  /** All disks are in order from now on; what they lost stays lost. */
  stop(): void {
    for (const { disk } of this.#world.slots) {
      disk?.errors.clear()
      if (disk !== null) disk.failsOnce = false
    }
  }
}
