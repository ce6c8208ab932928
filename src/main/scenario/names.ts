/**
 * How scenarios name nodes: `n3` is the fourth of those that the ring began with, clockwise; `a0` the first that was added;
 * `owner:K` whoever owns the key K now; `n3+2` the second live node clockwise after n3. Anything else is an id or its beginning.
 * `m1` is a machine with all its places, where something is done to nodes.
 */
import type { Id } from '../../shared/ids'
import { machineNumber } from '../../shared/machines'

/** What a name is resolved by. */
export interface NamedRing {
  readonly started: readonly Id[]
  readonly added: readonly Id[]
  /** Ids of live nodes, in the order of the circle. */
  live(): readonly Id[]
  all(): readonly Id[]
  /** The places of a machine; left out where none has several. */
  virtualNodesOf?(machine: string): readonly Id[]
  hash(key: string): Id
}

const NUMBERED = /^([na])(\d{1,4})$/
const AFTER = /^(.*)\+(\d{1,3})$/

/** What is wrong with a name before anything runs, or null. */
export function nameError(name: string, known: { started: number; added: number }): string | null {
  const after = AFTER.exec(name)
  if (after !== null) return nameError(after[1] as string, known)
  if (name.startsWith('owner:')) return name === 'owner:' ? `owner of no key: ${name}` : null
  const numbered = NUMBERED.exec(name)
  if (numbered !== null) {
    const [count, what] = numbered[1] === 'n' ? [known.started, 'nodes'] : [known.added, 'added nodes']
    return Number(numbered[2]) < count ? null : `unknown node: ${name} (there are ${count} ${what})`
  }
  return /^[0-9a-f]{1,40}$/.test(name) ? null : `unknown node: ${name}`
}

/** The same for a name that may be that of one of so many machines. */
export function namesError(name: string, known: { started: number; added: number; machines: number }): string | null {
  const number = machineNumber(name)
  if (number === null) return nameError(name, known)
  return number <= known.machines ? null : `unknown machine: ${name} (there are ${known.machines})`
}

/** What is wrong with so many more nodes on a circle of 2^`bits` places, or null. */
export function capacityError(bits: number, taken: number, more: number): string | null {
  const places = 2 ** bits
  if (taken + more <= places) return null
  return taken >= places
    ? `all ${places} places are taken`
    : `no places for ${more} more nodes: ${taken} of ${places} are taken`
}

/** The node that a name stands for now. Throws an Error that names it. */
export function resolve(name: string, ring: NamedRing): Id {
  const after = AFTER.exec(name)
  if (after !== null) {
    const start = resolve(after[1] as string, ring)
    const others = clockwise(ring.live(), start).filter((id) => id !== start)
    const found = others[(Number(after[2]) - 1) % Math.max(1, others.length)]
    if (found === undefined) throw new Error(`no node after it: ${name}`)
    return Number(after[2]) === 0 ? start : found
  }
  if (name.startsWith('owner:')) {
    const owner = clockwise(ring.live(), ring.hash(name.slice('owner:'.length)))[0]
    if (owner === undefined) throw new Error(`no live node: ${name}`)
    return owner
  }
  const numbered = NUMBERED.exec(name)
  if (numbered !== null) {
    const found = (numbered[1] === 'n' ? ring.started : ring.added)[Number(numbered[2])]
    if (found === undefined) throw new Error(`unknown node: ${name}`)
    return found
  }
  const matches = ring.all().filter((id) => id.startsWith(name))
  if (matches.length !== 1) throw new Error(`${matches.length === 0 ? 'unknown' : 'ambiguous'} node: ${name}`)
  return matches[0] as Id
}

/** All nodes that a name stands for now: those of a machine, or one. */
export function resolveAll(name: string, ring: NamedRing): readonly Id[] {
  if (machineNumber(name) === null) return [resolve(name, ring)]
  const places = ring.virtualNodesOf?.(name) ?? []
  if (places.length === 0) throw new Error(`unknown machine: ${name}`)
  return places
}

/** Ids in the order of the circle, from `start` on. */
function clockwise(ids: readonly Id[], start: Id): Id[] {
  const sorted = [...ids].sort()
  const first = sorted.findIndex((id) => id >= start)
  return first === -1 ? sorted : [...sorted.slice(first), ...sorted.slice(0, first)]
}

/** One name or several as a list. */
export function listOf(names: string | readonly string[] | undefined): readonly string[] {
  if (names === undefined) return []
  return typeof names === 'string' ? [names] : names
}
