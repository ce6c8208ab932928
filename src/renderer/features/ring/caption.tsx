import { Pencil } from 'lucide-react'
import type { ComponentType, ReactNode } from 'react'
import type { SummaryCaption } from '../../../shared/summary/caption'
import { keyOf } from '../../../shared/ring/key-text'
import { nodeLabel } from '../../../shared/ring/ids'
import { keyNameOf } from '../../../shared/walkthrough/route-words'
import type { Summary } from '../../../shared/summary/fold'
import { reopenRequest, WAITING_NOTICE_MS } from '../../actions/request'
import { WithTerms } from '../../ui/term'
import { useWaitedMs } from '../../state/window/use-now'
import { MomentLink } from '../../widgets/moment-link'
import { readOnlyReason, useLab, useWindow } from '../../state/window/lab'
import { useLatestSummary, useLeaderlessCaption } from '../../state/stage/summaries'
import { excerptOf } from '../../state/text/value'
import { type ShownRequest, showsOptions, type WindowState } from '../../state/window/window-state'
import { seconds } from '../../state/text/format'
import { ReplayButton } from '../../widgets/replay-button'
import { CAPTION_PX, type RingFrame } from '../../picture/geometry/frame'
import { stageScale } from '../../picture/geometry/stage-scale'
import { useIsDrawingRoute } from '../../state/stage/route-drawing'
import { useIsSlow } from '../../state/stage/slow-motion'
import { withKeyboard } from '../../ui/layout'
import { useMedia } from '../../state/window/use-media'
import { useIsProgram } from '../../state/window/offered'
import { hasCaption, programCaption } from '../../../shared/summary/program-caption'

/** Space for the legend's last row beside the caption, px. */
const LEGEND_PX = 100
/** The same for the legend's icon, which it becomes on a phone. */
const LEGEND_ICON_PX = 52
/** Where compact.css reduces the legend to that icon. */
const NARROW_STAGE = '(max-width: 599px), (max-height: 499px)'
const EDGE_PX = 12
const LETTER_PX = 6.3
const TIME_PX = 60
/** The width of Replay in each of its forms, and the room that the long one needs. */
const REPLAY_PX = { long: 156, short: 84, icon: 38 }
const LONG_REPLAY_FROM_PX = 1000
/** The width of the button that reopens a put, with its label. */
const REOPEN_PX = 132
const MIN_TEXT_PX = 160
/** Two lines hold less than twice as much as one, because they break at words. */
const TWO_LINES = 1.8
const MOST_CELLS = 40

/** Shows its own caption, or else its children. */
export type CaptionWrapper = ComponentType<{ frame: RingFrame; maxWidth: number; children: ReactNode }>

/** The caption under the ring. In slow motion and while a route is drawn, `Slow` narrates the present instead. */
export function Caption({ frame, Slow }: { frame: RingFrame; Slow: CaptionWrapper }) {
  // A program's fault fills the line, next to the legend's longest row.
  const listPx = useIsProgram() ? LEGEND_PX + 32 : LEGEND_PX
  const legendPx = useMedia(NARROW_STAGE) && frame.tiny ? LEGEND_ICON_PX : listPx
  const free = 2 * Math.min(frame.middle - frame.from - legendPx / stageScale(), frame.to - frame.middle - EDGE_PX)
  const latest = <LatestCaption frame={frame} free={free} />
  const [isSlow, isDrawingRoute] = [useIsSlow(), useIsDrawingRoute()]
  return isSlow || isDrawingRoute ? (
    <Slow frame={frame} maxWidth={free}>
      {latest}
    </Slow>
  ) : (
    latest
  )
}

/** What just happened, why, and its consequence. The time links to that moment. `free` is the width that it may take. */
function LatestCaption({ frame, free }: { frame: RingFrame; free: number }) {
  const latest = useLatestSummary()
  const caption = useCaption(latest)
  const refused = useWindow((state) => refusalOf(state, latest?.summary ?? null))
  const waiting = useWaiting()
  const canReopen = useWindow(canReopenPut)
  if (caption === null && refused === null && waiting === null && !canReopen) return null
  // On a phone, or between two panels of a narrow window, the text needs the room of Replay's label.
  const form = free >= LONG_REPLAY_FROM_PX ? 'long' : free < REPLAY_PX.short + TIME_PX + MIN_TEXT_PX ? 'icon' : 'short'
  const hasReopenLabel = free >= REPLAY_PX.short + REOPEN_PX + TIME_PX + 2 * MIN_TEXT_PX
  const textPx = free - REPLAY_PX[form] - (!canReopen ? 0 : hasReopenLabel ? REOPEN_PX : REPLAY_PX.icon)
  return (
    <div
      className="caption"
      data-testid="caption"
      data-wraps={frame.tiny || undefined}
      style={{ left: frame.middle, maxWidth: free, minHeight: CAPTION_PX - 24 }}
    >
      {waiting !== null ? (
        <p>
          <b>{waiting}</b>
          {withKeyboard(' Press Esc to stop waiting.')}
        </p>
      ) : refused !== null ? (
        <p role="alert">
          {refused.isInDoubt === true ? <b>Outcome unknown · </b> : null}
          {refused.message}
        </p>
      ) : caption === null ? null : (
        <>
          <Words caption={caption} space={textPx * (frame.tiny ? TWO_LINES : 1)} />
          <ReplayButton seq={caption.seq} form={form} />
        </>
      )}
      {canReopen ? <ReopenButton hasLabel={hasReopenLabel} /> : null}
      {latest === null || refused !== null || waiting !== null ? null : <Cells summary={latest.summary} />}
    </div>
  )
}

/** The offer lasts until the next request, so that the user can repair the ring first. */
function canReopenPut(state: WindowState): boolean {
  return state.hasSubmitFailed && state.submitted.op === 'put' && !showsOptions(state) && readOnlyReason(state) === null
}

function ReopenButton({ hasLabel }: { hasLabel: boolean }) {
  const key = useWindow(({ submitted }) => submitted.key)
  return (
    <button
      type="button"
      className="button small reopen"
      aria-label="Reopen the put"
      title={`Reopen the put of ${key}, with its value and options`}
      data-export="skip"
      onClick={() => reopenRequest('value')}
    >
      <Pencil size={12} aria-hidden="true" />
      {hasLabel ? 'Reopen the put' : null}
    </button>
  )
}

/** A ring of a student's program gets captions that do not describe the lab's own protocol. */
function useCaption(latest: ReturnType<typeof useLatestSummary>): SummaryCaption | null {
  const event = useLab(({ settings, events }) => (settings.program === true ? events.findLast(hasCaption) : undefined))
  const outcome = useWindow((state) => state.outcome)
  const leaderless = useLeaderlessCaption(latest?.summary)
  if (!useIsProgram()) return leaderless ?? (latest && withValue(latest.caption, latest.summary, outcome))
  const isPartition = latest?.summary.kind === 'split' && latest.caption.seq > (event?.seq ?? 0)
  return isPartition ? { ...latest.caption, follows: '' } : event === undefined ? null : programCaption(event)
}

/** Adds the value to the caption of the user's get. Only the reply has it: events carry no values. */
function withValue(caption: SummaryCaption, summary: Summary, outcome: ShownRequest): SummaryCaption {
  if (summary.kind !== 'request' || outcome.state !== 'done') return caption
  const { lookup, value } = outcome
  if (lookup.lookup !== summary.lookup.lookup || value === null || lookup.owner === null) return caption
  return { ...caption, what: `${keyNameOf(lookup)} is ${excerptOf(value)}, found at ${nodeLabel(lookup.owner)}.` }
}

/** The message for a slow pending request, with its elapsed time. */
function useWaiting(): string | null {
  const waitedMs = useWaitedMs(useWindow(({ outcome }) => (outcome.state === 'running' ? outcome.startedAtMs : null)))
  const key = useWindow(({ submitted }) => `${submitted.op} ${submitted.key}`)
  const isSlow = useIsSlow()
  if (waitedMs < WAITING_NOTICE_MS) return null
  // In slow motion, even a healthy request takes seconds.
  return isSlow ? `The request to ${key} is under way.` : `No answer to ${key} after ${seconds(waitedMs)}.`
}

/** The failure of a request that left no event: it was never sent, or its outcome is unknown. */
function refusalOf({ outcome, submitted }: WindowState, summary: Summary | null) {
  if (outcome.state !== 'failed') return null
  if (summary === null || outcome.isInDoubt === true) return outcome
  const isNarrated = summary.kind === 'request' && !summary.lookup.ok && summary.lookup.key === keyOf(submitted.key)
  return isNarrated || summary.seq > outcome.afterSeq ? null : outcome
}

/** Drops sentences from the end if they do not all fit. */
function Words({ caption, space }: { caption: SummaryCaption; space: number }) {
  const { atMs, seq, what, why, follows } = caption
  const letters = (space - TIME_PX) / LETTER_PX
  const hasWhy = what.length + why.length < letters
  const hasMore = hasWhy && what.length + why.length + follows.length < letters
  const rest = `${hasWhy && why !== '' ? ` ${why}` : ''}${hasMore && follows !== '' ? ` ${follows}` : ''}`
  return (
    <p title={hasMore ? undefined : [what, why, follows].filter(Boolean).join(' ')}>
      <MomentLink atMs={atMs} seq={seq} className="mono caption-time" />
      <b>{what}</b>
      {hasMore ? <WithTerms text={rest} /> : rest}
    </p>
  )
}

/** A progress bar with one cell per key, while a joining node takes over its range. */
function Cells({ summary }: { summary: Summary }) {
  const [newcomer, ...others] = summary.kind === 'join' ? summary.newcomers : []
  const owned =
    newcomer?.state === 'joining' && others.length === 0 ? newcomer.ranges.find(({ isOwned }) => isOwned) : undefined
  if (owned === undefined || owned.total === 0) return null
  const cells = Math.min(MOST_CELLS, owned.total)
  const done = Math.floor((owned.moved / owned.total) * cells)
  return (
    <div className="caption-cells" aria-hidden="true">
      {Array.from({ length: cells }, (_, index) => (
        <i key={index} data-done={index < done || undefined} />
      ))}
    </div>
  )
}
