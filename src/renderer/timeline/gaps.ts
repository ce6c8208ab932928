/** Where the record does not have all calls, and why. Pure. */
import type { RecordingSpan, SecondSample } from '../../shared/recording/types'
import { count } from '../../shared/util/words'
import { clockTime } from '../text/format'

export interface RecordGap {
  fromMs: number
  toMs: number
  reason: string
}

const REASONS = {
  quiet: 'single calls of this time made room for newer ones',
  coarse: 'of this time one moment and the events are kept'
} as const

/** The gaps of a record from its start on, by time; seconds that follow on each other are one. */
export function gapsOf(stretches: readonly RecordingSpan[], seconds: readonly SecondSample[]): RecordGap[] {
  const gaps: RecordGap[] = []
  const beginsMs = stretches[0]?.fromMs ?? 0
  // What came before the first batch is nothing that anybody misses.
  if (beginsMs >= 1000)
    gaps.push({
      fromMs: 0,
      toMs: beginsMs,
      reason: `the record begins at ${clockTime(beginsMs)}: older moments made room`
    })
  for (const { fromMs, toMs, detail } of stretches)
    if (detail !== 'whole') gaps.push({ fromMs, toMs, reason: REASONS[detail] })
  const wholeMs = gaps.at(-1)?.toMs ?? 0
  let open: { fromMs: number; toMs: number; dropped: number } | null = null
  const close = (): void => {
    if (open === null) return
    const { fromMs, toMs, dropped } = open
    gaps.push({ fromMs, toMs, reason: `${count(dropped)} events more than can be shown were counted alone` })
    open = null
  }
  for (const { atMs, dropped } of seconds) {
    if (dropped === 0 || atMs < wholeMs) continue
    if (open !== null && (open as { toMs: number }).toMs < atMs) close()
    open ??= { fromMs: atMs, toMs: atMs, dropped: 0 }
    open.toMs = atMs + 1000
    open.dropped += dropped
  }
  close()
  return gaps
}
