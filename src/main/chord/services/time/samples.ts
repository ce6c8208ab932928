/**
 * What a node learns of another one's clock by asking it. Four times are known of a question: when it went and came there, when
 * the answer went and came here. Half of the way is guessed, so the result is wrong by half of the way at most: the quicker the
 * answer, the better (Cristian 1989; Mills, RFC 5905).
 */
import type { Reading } from './messages'

/** Answers that are kept of each node: the quickest of them counts. */
const KEPT = 8
/** Clocks tick in whole ms. */
export const GRAIN_MS = 1
/** Two clocks drift apart by less than this share of the time that passes: ten times what a quartz does. */
export const DRIFT = 1 / 1000

/** How far another clock is ahead of this one. */
export interface OffsetSample {
  readonly aheadMs: number
  /** It is wrong by so much at most. */
  readonly withinMs: number
  /** When it was taken, on this node's monotonic clock. */
  readonly atMs: number
}

/** One question as the asking node saw it: by its wall clock without corrections, and on its monotonic clock, ms. */
export interface TimeProbe {
  readonly sentMs: number
  readonly gotMs: number
  readonly atMs: number
  readonly tookMs: number
}

/** What one answer says: of the clock as it runs by itself, or as its node uses it (`isShown`). */
export function sampleOf(question: TimeProbe, reading: Reading, isShown: boolean): OffsetSample {
  const { sentMs, gotMs, atMs, tookMs } = question
  const { receivedMs, sentMs: answeredMs, shownMs } = reading
  const correctedMs = isShown ? shownMs - answeredMs : 0
  const aheadMs = (receivedMs - sentMs + (answeredMs - gotMs)) / 2 + correctedMs
  const wayMs = Math.max(0, tookMs - (answeredMs - receivedMs))
  return { aheadMs, withinMs: wayMs / 2 + GRAIN_MS, atMs }
}

/** By how much a sample may be wrong later on. */
export function withinAt({ withinMs, atMs }: OffsetSample, nowMs: number): number {
  return withinMs + (nowMs - atMs) * DRIFT
}

/** The samples to keep. Those that the new one contradicts were taken before somebody turned one of the two clocks. */
export function withSample(before: readonly OffsetSample[], sample: OffsetSample): readonly OffsetSample[] {
  const agrees = (old: OffsetSample): boolean =>
    Math.abs(old.aheadMs - sample.aheadMs) <= withinAt(old, sample.atMs) + sample.withinMs
  return [...before.filter(agrees), sample].slice(-KEPT)
}

/** The one that says most now; undefined when there is none. */
export function quickest(samples: readonly OffsetSample[], nowMs: number): OffsetSample | undefined {
  let best: OffsetSample | undefined
  for (const one of samples) if (best === undefined || withinAt(one, nowMs) < withinAt(best, nowMs)) best = one
  return best
}

/** What a node is to correct: by how much its clock lags behind what it keeps to, and within which error. */
export interface Goal {
  readonly aheadMs: number
  readonly withinMs: number
}

/**
 * The mean of this clock and of others, each as it runs by itself, so that all come to the same (Lundelius and Lynch 1984): two
 * of n clocks are apart by u(1 − 1/n) at most afterwards, where ways take longer than one another by u at most.
 */
export function meanOf(samples: readonly OffsetSample[], nowMs: number): Goal {
  const count = samples.length + 1
  const sum = (of: (one: OffsetSample) => number): number => samples.reduce((total, one) => total + of(one), 0) / count
  return { aheadMs: sum((one) => one.aheadMs), withinMs: sum((one) => withinAt(one, nowMs)) }
}
