/**
 * Machines with several places on the ring: each place is a whole node. Here is where places go: so many of one machine may
 * follow each other that a successor list always reaches beyond them.
 */
import { firstAbove, type Id, type IdSpace, toId } from './ids'

/** A node and its machine; left out where it is the only one there. */
export interface VirtualNode {
  readonly id: Id
  readonly machine?: string | undefined
}

/** Ids drawn for one place at most: with few machines there is no better one. */
const TRIES = 100

/** How many places of one machine may follow each other: fewer than half as many as a successor list names. */
export const mostInARow = (successors: number): number => Math.max(1, Math.ceil(successors / 2) - 1)

/** How many places of the machine at `at` lie beside each other there, in a list in the order of the circle. */
function rowAt(places: readonly VirtualNode[], at: number): number {
  const { length } = places
  const machine = places[at]?.machine
  if (machine === undefined) return 1
  const reach = (step: number): number => {
    let count = 0
    while (count < length - 1 && places[(at + step * (count + 1) + length * length) % length]?.machine === machine)
      count++
    return count
  }
  return Math.min(length, 1 + reach(1) + reach(-1))
}

/**
 * Ids for new places, one for each name of a machine, in a ring that has `taken`; drawn again while a machine would have too
 * many in a row.
 */
export function drawVirtualNodes(
  machines: readonly string[],
  taken: readonly VirtualNode[],
  { space, successors, random }: { space: IdSpace; successors: number; random: () => number }
): VirtualNode[] {
  const order = [...taken].sort((a, b) => (a.id < b.id ? -1 : 1))
  return machines.map((machine) => {
    for (let tried = 1; ; tried++) {
      const id = toId(space, anywhere(space, random))
      if (order.some((one) => one.id === id)) continue
      const place = firstAbove(order, id, (one) => one.id)
      order.splice(place, 0, { id, machine })
      if (tried >= TRIES || rowAt(order, place) <= mostInARow(successors)) return { id, machine }
      order.splice(place, 1)
    }
  })
}

/** Gives places that are there already, in the order of the circle, to machines with so many each, by chance. */
export function assignVirtualNodes(
  ids: readonly Id[],
  places: number,
  successors: number,
  random: () => number
): VirtualNode[] {
  const machines = Array.from({ length: ids.length }, (_, i) => machineName(1 + Math.floor(i / places)))
  for (let tried = 1; ; tried++) {
    const left = [...machines]
    const dealt = ids.map((id): VirtualNode => ({ id, machine: left.splice(Math.floor(random() * left.length), 1)[0] }))
    if (tried >= TRIES || dealt.every((_, at) => rowAt(dealt, at) <= mostInARow(successors))) return dealt
  }
}

/** A number anywhere on the circle. */
function anywhere({ bits }: IdSpace, random: () => number): bigint {
  let value = 0n
  for (let i = 0; i < 5; i++) value = (value << 32n) | BigInt(Math.floor(random() * 2 ** 32))
  return value >> BigInt(160 - bits)
}

export const MACHINE_NAME = /^m([1-9]\d{0,4})$/

/** What the machine of a number is called: `m1` is the first one. */
export const machineName = (number: number): string => `m${number}`

/** The number of a machine, or null for a text that is no name of one. */
export function machineNumber(name: string): number | null {
  const [, number] = MACHINE_NAME.exec(name) ?? []
  return number === undefined ? null : Number(number)
}

/** Names for the places of so many new machines beside those that are there: in turns, so that all of them lie everywhere. */
export function newMachines(there: Iterable<string>, count: number, places: number): string[] {
  const last = Math.max(0, ...[...there].map((name) => machineNumber(name) ?? 0))
  return Array.from({ length: count * places }, (_, i) => machineName(last + 1 + (i % count)))
}
