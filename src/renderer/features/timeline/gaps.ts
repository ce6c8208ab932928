/** Finds the periods for which a recording lacks some calls, and why. Pure. */
import type { RecordingSpan, SecondSample } from '../../../shared/recording/types'
import { plural } from '../../../shared/util/words'
import { clockTime } from '../../state/text/format'

export interface RecordGap {
  fromMs: number
  toMs: number
  reason: string
}

const REASONS = {
  quiet: 'individual calls were discarded to save space',
  coarse: 'only one moment and the events were saved'
} as const

/** The gaps in a recording, in time order. Consecutive seconds with dropped events form one gap. */
export function gapsOf(spans: readonly RecordingSpan[], seconds: readonly SecondSample[]): RecordGap[] {
  const gaps: RecordGap[] = []
  const beginsMs = spans[0]?.fromMs ?? 0
  // The short time before the first batch is not a gap.
  if (beginsMs >= 1000)
    gaps.push({
      fromMs: 0,
      toMs: beginsMs,
      reason: `the recording starts at ${clockTime(beginsMs)}: older moments were discarded`
    })
  for (const { fromMs, toMs, detail } of spans)
    if (detail !== 'whole') gaps.push({ fromMs, toMs, reason: REASONS[detail] })
  const wholeMs = gaps.at(-1)?.toMs ?? 0
  let open: { fromMs: number; toMs: number; dropped: number } | null = null
  const close = (): void => {
    if (open === null) return
    const { fromMs, toMs, dropped } = open
    gaps.push({ fromMs, toMs, reason: `${plural(dropped, 'event')} counted but not recorded` })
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
