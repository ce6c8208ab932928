/**
 * Placement of virtual nodes. Each virtual node is a full Chord node. Runs of adjacent virtual nodes from one machine
 * are kept short, so that a successor list always reaches past them.
 */
import { firstAbove, type Id, type IdSpace, toId } from './ids'

/** A node and its machine; `machine` is absent if the machine has no other node. */
export interface VirtualNode {
  readonly id: Id
  readonly machine?: string | undefined
}

/** Attempts per placement. With few machines, a valid one may not exist. */
const TRIES = 100

/** The longest allowed run of one machine's virtual nodes: less than half the successor list. */
export const mostInARow = (successors: number): number => Math.max(1, Math.ceil(successors / 2) - 1)

/** The length of the same-machine run that contains index `at`, in a list in ring order. */
function runAt(ring: readonly VirtualNode[], at: number): number {
  const { length } = ring
  const machine = ring[at]?.machine
  if (machine === undefined) return 1
  const reach = (step: number): number => {
    let count = 0
    while (count < length - 1 && ring[(at + step * (count + 1) + length * length) % length]?.machine === machine)
      count++
    return count
  }
  return Math.min(length, 1 + reach(1) + reach(-1))
}

/**
 * Draws an id for each entry of `machines`, on a ring that already has `taken`. Redraws an id that would make a run too
 * long.
 */
export function drawVirtualNodes(
  machines: readonly string[],
  taken: readonly VirtualNode[],
  { space, successors, random }: { space: IdSpace; successors: number; random: () => number }
): VirtualNode[] {
  const sorted = [...taken].sort((a, b) => (a.id < b.id ? -1 : 1))
  return machines.map((machine) => {
    for (let tried = 1; ; tried++) {
      const id = toId(space, anywhere(space, random))
      if (sorted.some((one) => one.id === id)) continue
      const index = firstAbove(sorted, id, (one) => one.id)
      sorted.splice(index, 0, { id, machine })
      if (tried >= TRIES || runAt(sorted, index) <= mostInARow(successors)) return { id, machine }
      sorted.splice(index, 1)
    }
  })
}

/** Randomly assigns existing ids, given in ring order, to machines with `perMachine` virtual nodes each. */
export function assignVirtualNodes(
  ids: readonly Id[],
  perMachine: number,
  successors: number,
  random: () => number
): VirtualNode[] {
  const machines = Array.from({ length: ids.length }, (_, i) => machineName(1 + Math.floor(i / perMachine)))
  for (let tried = 1; ; tried++) {
    const left = [...machines]
    const dealt = ids.map((id): VirtualNode => ({ id, machine: left.splice(Math.floor(random() * left.length), 1)[0] }))
    if (tried >= TRIES || dealt.every((_, at) => runAt(dealt, at) <= mostInARow(successors))) return dealt
  }
}

/** A uniformly random position on the ring. */
function anywhere({ bits }: IdSpace, random: () => number): bigint {
  let value = 0n
  for (let i = 0; i < 5; i++) value = (value << 32n) | BigInt(Math.floor(random() * 2 ** 32))
  return value >> BigInt(160 - bits)
}

export const MACHINE_NAME = /^m([1-9]\d{0,4})$/

/** The name of a machine; the first is `m1`. */
export const machineName = (number: number): string => `m${number}`

/** The number of a machine, or null if `name` is not a machine name. */
export function machineNumber(name: string): number | null {
  const [, number] = MACHINE_NAME.exec(name) ?? []
  return number === undefined ? null : Number(number)
}

/** The machine of each virtual node of `count` new machines, round-robin so that each is spread over the ring. */
export function newMachines(existing: Iterable<string>, count: number, perMachine: number): string[] {
  const last = Math.max(0, ...[...existing].map((name) => machineNumber(name) ?? 0))
  return Array.from({ length: count * perMachine }, (_, i) => machineName(last + 1 + (i % count)))
}

/** The virtual nodes of a machine with this weight, where one of weight 1 has `base`. At least one. */
export const weightedCount = (base: number, weight: number): number => Math.max(1, Math.round(base * weight))

/** Whether rounding to whole virtual nodes cancels the weight. */
export const isWeightLost = (base: number, weight: number): boolean =>
  weight !== 1 && weightedCount(base, weight) === base
