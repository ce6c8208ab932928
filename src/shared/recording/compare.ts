/** Two records side by side: what differs between their rings, and from when on. */
import type { LabState, NodeView } from '../model'

/** A moment of a record by the time since its start. */
export interface ComparedRecord {
  /** Lab time of the first and the last moment, ms. */
  fromMs: number
  toMs: number
  /** The ring at a lab time; asked for in their order. */
  at(atMs: number): LabState
  /** Lab times at which something changed, in order. */
  changesMs: readonly number[]
}

export interface Difference {
  /** Whom it is about: a node by its id, or null for the ring as a whole. */
  node: string | null
  field: string
  /** How it was in each record when it first differed; null where there is no such node. */
  a: string | null
  b: string | null
  /** Time since the start of both records from which on it differs, ms; `until` when it was the same again, or null. */
  sinceMs: number
  untilMs: number | null
}

export interface Comparison {
  /** Time since the start from which on the rings differ; null when they never do. */
  firstMs: number | null
  differences: Difference[]
  /** How far both records reach, from the start of each, ms. */
  comparedMs: number
  /** Whether more differed than are listed. */
  more: boolean
}

/** Moments that are looked at, and differences that are listed, at most. */
const MAX_MOMENTS = 2000
const MAX_DIFFERENCES = 500

/** Compares two records from the start of each on, at every time at which one of them changed. */
export function compareRecords(a: ComparedRecord, b: ComparedRecord): Comparison {
  const comparedMs = Math.min(a.toMs - a.fromMs, b.toMs - b.fromMs)
  const open = new Map<string, Difference>()
  const differences: Difference[] = []
  let more = false
  for (const sinceMs of momentsOf(a, b, comparedMs)) {
    const now = differencesOf(a.at(a.fromMs + sinceMs), b.at(b.fromMs + sinceMs))
    for (const [name, difference] of open) {
      if (now.has(name)) continue
      difference.untilMs = sinceMs
      open.delete(name)
    }
    for (const [name, found] of now) {
      if (open.has(name)) continue
      if (differences.length === MAX_DIFFERENCES) {
        more = true
        continue
      }
      const difference: Difference = { ...found, sinceMs, untilMs: null }
      open.set(name, difference)
      differences.push(difference)
    }
  }
  return { firstMs: differences[0]?.sinceMs ?? null, differences, comparedMs, more }
}

function momentsOf(a: ComparedRecord, b: ComparedRecord, comparedMs: number): number[] {
  const since = ({ changesMs, fromMs }: ComparedRecord): number[] => changesMs.map((atMs) => atMs - fromMs)
  const all = [...new Set([0, ...since(a), ...since(b), comparedMs])]
    .filter((ms) => ms >= 0 && ms <= comparedMs)
    .sort((x, y) => x - y)
  // Evenly thinned: the end is always looked at.
  const step = Math.ceil(all.length / MAX_MOMENTS)
  return all.filter((_, i) => i % step === 0 || i === all.length - 1)
}

/** What is compared of the ring as a whole. */
const RING_FIELDS = ['settings', 'latency', 'faults', 'clock', 'keys']

type Found = Omit<Difference, 'sinceMs' | 'untilMs'>

/** What differs between two states, by a name for each thing. */
function differencesOf(a: LabState, b: LabState): Map<string, Found> {
  const found = new Map<string, Found>()
  const note = (node: string | null, field: string, one: unknown, other: unknown): void => {
    const [left, right] = [shown(one), shown(other)]
    if (left !== right) found.set(`${node ?? ''} ${field}`, { node, field, a: left, b: right })
  }
  const [one, other] = [a, b].map((state) => state as unknown as Record<string, unknown>)
  for (const field of RING_FIELDS) note(null, field, one?.[field], other?.[field])
  note(null, 'lost keys', a.health.lostKeys, b.health.lostKeys)
  note(null, 'condition', a.health.level, b.health.level)
  const theirs = new Map(b.nodes.map((node) => [node.id, node]))
  for (const node of a.nodes) {
    noteNode(note, node, theirs.get(node.id))
    theirs.delete(node.id)
  }
  for (const node of theirs.values()) note(node.id, 'state', undefined, node.state)
  return found
}

function noteNode(
  note: (node: string, field: string, one: unknown, other: unknown) => void,
  node: NodeView,
  other: NodeView | undefined
): void {
  note(node.id, 'state', node.state, other?.state)
  if (other === undefined) return
  for (const field of ['predecessor', 'successors', 'fingers', 'servedFrom', 'keys'] as const)
    note(node.id, field, node[field], other[field])
}

function shown(value: unknown): string | null {
  if (value === undefined) return null
  if (typeof value !== 'object' || value === null) return String(value)
  // What did not change between two moments is the same object, and has been written before.
  const known = TEXTS.get(value)
  if (known !== undefined) return known
  const text = JSON.stringify(value)
  TEXTS.set(value, text)
  return text
}

const TEXTS = new WeakMap<object, string>()
