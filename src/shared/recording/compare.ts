/** Compares two recordings: what differs between their rings, and since when. */
import { withoutSlowMotion } from '../model/slow-motion'
import type { LabState, NodeView } from '../model/types'
import type { Comparison, Difference } from './types'
import type { FaultView } from '../model/fault'

export type { Comparison, Difference }

/** Access to the states of a recording. */
export interface ComparedRecord {
  /** Lab times of the first and last moments. */
  fromMs: number
  toMs: number
  /** The ring at a lab time. Called with ascending times. */
  at(atMs: number): LabState
  /** Lab times at which something changed, in order. */
  changesMs: readonly number[]
}

/** Limits on the moments compared and the differences listed. */
const MAX_MOMENTS = 2000
const MAX_DIFFERENCES = 500

/** Aligns two recordings at their starts and compares them at every time at which one of them changed. */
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
  // Sample evenly, and always include the end.
  const step = Math.ceil(all.length / MAX_MOMENTS)
  return all.filter((_, i) => i % step === 0 || i === all.length - 1)
}

/** The fields compared for the ring as a whole. */
const RING_FIELDS = ['settings', 'faults', 'clock', 'keys']

/** What a fault does. Its id, its times and its counters differ between any two runs. */
export type FaultEffect = Pick<FaultView, 'what' | 'state' | 'when' | 'flap'>

/** Sorted, because the order in which faults were set does not matter. */
const effectsOf = (faults: readonly FaultView[]): FaultEffect[] =>
  faults
    .map(({ what, state, when, flap }) => ({ what, state, when: state === 'waiting' ? when : null, flap }))
    .sort((a, b) => (shown(a) as string).localeCompare(shown(b) as string))

type Found = Omit<Difference, 'sinceMs' | 'untilMs'>

/** The differences between two states, keyed by node and field. */
function differencesOf(a: LabState, b: LabState): Map<string, Found> {
  const found = new Map<string, Found>()
  const note = (node: string | null, field: string, one: unknown, other: unknown): void => {
    const [left, right] = [shown(one), shown(other)]
    if (left !== right) found.set(`${node ?? ''} ${field}`, { node, field, a: left, b: right })
  }
  const [one, other] = [a, b].map((state): Record<string, unknown> => ({
    ...state,
    clock: withoutSlowMotion(state.clock),
    faults: effectsOf(state.faults)
  }))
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
  // An unchanged value is the same object in both moments, so its text is cached.
  const known = TEXTS.get(value)
  if (known !== undefined) return known
  const text = JSON.stringify(value, withSortedFields)
  TEXTS.set(value, text)
  return text
}

/** Equal objects get equal texts, whatever the order in which their fields were set. */
function withSortedFields(_name: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
}

const TEXTS = new WeakMap<object, string>()
