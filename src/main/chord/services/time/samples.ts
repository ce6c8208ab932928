/**
 * Estimates another node's clock offset from the four timestamps of a request and its reply. The estimate assumes equal
 * delays in both directions, so its error is at most half the round-trip delay: the faster the reply, the better
 * (Cristian 1989; Mills, RFC 5905).
 */
import type { Reading } from './messages'

/** The number of samples retained per node. The fastest one is used. */
const MAX_SAMPLES = 8
/** The resolution of the clocks. */
export const GRAIN_MS = 1
/** An upper bound on the drift rate between two clocks: ten times that of a quartz oscillator. */
export const DRIFT = 1 / 1000

/** How far another clock is ahead of the local one. */
export interface OffsetSample {
  readonly aheadMs: number
  /** The error bound. */
  readonly withinMs: number
  /** When the sample was taken, by the local monotonic clock. */
  readonly atMs: number
}

/** The caller's timing of one request: by its uncorrected wall clock, and by its monotonic clock. */
export interface TimeProbe {
  readonly sentMs: number
  readonly gotMs: number
  readonly atMs: number
  readonly tookMs: number
}

/** The offset that one reply gives, against the peer's uncorrected clock or, with `isShown`, its corrected one. */
export function sampleOf(probe: TimeProbe, reading: Reading, isShown: boolean): OffsetSample {
  const { sentMs, gotMs, atMs, tookMs } = probe
  const { receivedMs, sentMs: answeredMs, shownMs } = reading
  const correctedMs = isShown ? shownMs - answeredMs : 0
  const aheadMs = (receivedMs - sentMs + (answeredMs - gotMs)) / 2 + correctedMs
  const delayMs = Math.max(0, tookMs - (answeredMs - receivedMs))
  return { aheadMs, withinMs: delayMs / 2 + GRAIN_MS, atMs }
}

/** A sample's error bound at a later time, allowing for drift. */
export function withinAt({ withinMs, atMs }: OffsetSample, nowMs: number): number {
  return withinMs + (nowMs - atMs) * DRIFT
}

/** Adds a sample. Older samples that contradict it are dropped, because one of the two clocks has since been skewed. */
export function withSample(before: readonly OffsetSample[], sample: OffsetSample): readonly OffsetSample[] {
  const agrees = (old: OffsetSample): boolean =>
    Math.abs(old.aheadMs - sample.aheadMs) <= withinAt(old, sample.atMs) + sample.withinMs
  return [...before.filter(agrees), sample].slice(-MAX_SAMPLES)
}

/** The sample with the smallest error bound now; undefined if there is none. */
export function quickest(samples: readonly OffsetSample[], nowMs: number): OffsetSample | undefined {
  let best: OffsetSample | undefined
  for (const one of samples) if (best === undefined || withinAt(one, nowMs) < withinAt(best, nowMs)) best = one
  return best
}

/** The correction to apply: how far the reference is ahead of the local clock, with its error bound. */
export interface Goal {
  readonly aheadMs: number
  readonly withinMs: number
}

/**
 * The mean of this clock and the others, all uncorrected, so that every node computes the same target (Lundelius and
 * Lynch 1984). Afterwards any two of n clocks differ by at most u(1 − 1/n), where u is the uncertainty in message
 * delay.
 */
export function meanOf(samples: readonly OffsetSample[], nowMs: number): Goal {
  const count = samples.length + 1
  const sum = (of: (one: OffsetSample) => number): number => samples.reduce((total, one) => total + of(one), 0) / count
  return { aheadMs: sum((one) => one.aheadMs), withinMs: sum((one) => withinAt(one, nowMs)) }
}
