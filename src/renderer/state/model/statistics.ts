/** Computes the Statistics tab's numbers from the events that the window has received. Pure. */
import { hopCount, isShortcut } from '../../../shared/model/hops'
import type { LabSettings, LookupView, NodeView } from '../../../shared/model/types'
import { LIVE_STATES } from '../../../shared/model/types'
import { arcShare, idSpace, nodeLabel } from '../../../shared/ring/ids'
import { isSpacedOut, MAX_SPACED } from '../../../shared/ring/spacing'
import type { SecondSample } from '../../../shared/recording/types'
import { count } from '../../../shared/util/words'
import type { RingStart } from '../../../shared/model/schemas/lab'
import { idleSecond, type LoggedLookup } from './lab-view'

export interface Bar {
  label: string
  value: number
  /** The value that theory predicts. */
  expected?: number
}

/** The requests of a ring, without those of earlier rings. */
export const ringLookups = (lookups: readonly LoggedLookup[], { afterSeq }: RingStart): LookupView[] =>
  lookups.filter(({ seq }) => seq > afterSeq)

/** Lookups by hop count, from 0 to the highest seen. */
export function hopHistogram(lookups: readonly LookupView[]): Bar[] {
  const counts = hopCounts(lookups)
  if (counts.length === 0) return []
  return Array.from({ length: Math.max(...counts) + 1 }, (_, hops) => ({
    label: String(hops),
    value: counts.filter((one) => one === hops).length
  }))
}

/** The hop count of each lookup that succeeded. */
export const hopCounts = (lookups: readonly LookupView[]): number[] => lookups.filter(({ ok }) => ok).map(hopCount)

/** Mean hops to the key's predecessor according to the Chord paper: ½·log2 N. */
export const expectedHops = (nodes: number): number => (nodes < 2 ? 0 : Math.log2(nodes) / 2)

/** Why the mean of these lookups can differ from `expectedHops`. */
export function whyHopsDiffer(lookups: readonly LookupView[], { fingersOnly, program }: LabSettings): string {
  const done = lookups.filter(({ ok }) => ok)
  if (done.length === 0) return ''
  if (fingersOnly === true || program === true) return '½·log₂ N is an estimate for many lookups between random ids.'
  const shortcuts = done.filter(isShortcut).length
  const share =
    shortcuts === 0 ? '' : `: in ${count(shortcuts)} of ${count(done.length)}, the origin’s list had the owner`
  return `½·log₂ N assumes random origins, and fingers only. Here successor lists save hops${share}.`
}

/** Says so if the ring is one that the lab has spaced out. It does that neither for machines nor for outside nodes. */
export function whyKeysAreEven(nodes: readonly NodeView[], bits: number): string {
  const ids = nodes.map(({ id }) => id).sort()
  if (nodes.some(({ machine, outside }) => machine !== undefined || outside === true)) return ''
  if (!isSpacedOut(idSpace(bits), ids)) return ''
  return `The lab spaces out its own rings of up to ${MAX_SPACED} nodes, so keys are more even than with random ids. Virtual nodes get random ids.`
}

export const mean = (values: readonly number[]): number =>
  values.length === 0 ? 0 : values.reduce((sum, value) => sum + value, 0) / values.length

/** The nearest-rank percentile, or NaN for an empty list. */
export function percentile(values: readonly number[], share: number): number {
  if (values.length === 0) return Number.NaN
  const sorted = [...values].sort((a, b) => a - b)
  return sorted[Math.min(sorted.length - 1, Math.max(0, Math.ceil(share * sorted.length) - 1))] ?? Number.NaN
}

/** Up to `most` completed seconds before `nowMs`, oldest first. Seconds with no sample are filled with zeros. */
export function lastSeconds(seconds: readonly SecondSample[], nowMs: number, most: number): SecondSample[] {
  const known = new Map(seconds.map((sample) => [sample.atMs, sample]))
  const first = seconds[0]
  if (first === undefined) return []
  // Samples are one second apart, so align the start with them.
  const over = Math.max(0, Math.ceil((nowMs - first.atMs) / 1000) - most)
  const from = first.atMs + over * 1000
  const shown: SecondSample[] = []
  for (let at = from; at < nowMs; at += 1000) shown.push(known.get(at) ?? idleSecond(at))
  return shown
}

export interface Spread {
  bars: Bar[]
  mean: number
  most: number
  least: number
}

/** The key count of each live node in ring order, with the count expected from the size of its arc. */
export function keysPerNode(nodes: readonly NodeView[], keys: number, bits: number): Spread {
  const live = nodes.filter((node) => LIVE_STATES.includes(node.state))
  const values = live.map((node) => node.keys)
  const space = idSpace(bits)
  return {
    bars: live.map((node, i) => ({
      label: nodeLabel(node.id),
      value: node.keys,
      expected: keys * arcShare(space, live.at(i - 1)?.id ?? node.id, node.id)
    })),
    mean: mean(values),
    most: Math.max(0, ...values),
    least: values.length === 0 ? 0 : Math.min(...values)
  }
}
