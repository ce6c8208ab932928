import type { Caption as Sentences } from '../../shared/caption'
import type { Narrative } from '../../shared/narrative'
import { useWaitedMs } from '../frame/use-now'
import { MomentLink } from '../inspector/moment-link'
import { useHasOpenQuestion } from '../lessons/lesson-store'
import { useWindow } from '../state/lab'
import { useLatestNarrative } from '../state/narrative'
import type { WindowState } from '../state/window-state'
import { seconds } from '../text/format'
import { CAPTION_PX, type RingFrame } from './geometry/frame'

/** The last row of the legend stands beside the caption, px. */
const LEGEND_PX = 100
const EDGE_PX = 12
const LETTER_PX = 6.3
const TIME_PX = 60
const MOST_CELLS = 40

/** Under the ring: what just happened, why, and what follows from it; its time leads to the moment. */
export function Caption({ frame }: { frame: RingFrame }) {
  const told = useLatestNarrative()
  const refused = useWindow((state) => refusalOf(state, told?.narrative ?? null))
  const waiting = useWaiting()
  const isAsked = useHasOpenQuestion()
  if (isAsked || (told === null && refused === null && waiting === null)) return null
  const free = 2 * Math.min(frame.middle - frame.from - LEGEND_PX, frame.to - frame.middle - EDGE_PX)
  return (
    <div
      className="caption"
      data-testid="caption"
      style={{ left: frame.middle, maxWidth: free, minHeight: CAPTION_PX - 24 }}
    >
      {waiting !== null ? (
        <p>
          <b>{waiting}</b> Esc stops waiting for it.
        </p>
      ) : refused !== null ? (
        <p role="alert">
          {refused.isInDoubt === true ? <b>Outcome unknown · </b> : null}
          {refused.message}
        </p>
      ) : told === null ? null : (
        <Words caption={told.caption} space={free} />
      )}
      {told === null || refused !== null || waiting !== null ? null : <Cells narrative={told.narrative} />}
    </div>
  )
}

/** Nobody reads of a request that takes less, ms. */
const SOON_MS = 500

/** A request that is under way for a while, and for how long. */
function useWaiting(): string | null {
  const waitedMs = useWaitedMs(useWindow(({ outcome }) => (outcome.state === 'running' ? outcome.startedAtMs : null)))
  const key = useWindow(({ request }) => `${request.op} ${request.key}`)
  return waitedMs < SOON_MS ? null : `No answer yet to ${key}, for ${seconds(waitedMs)}.`
}

/** What became of a request that nothing was recorded of: it never left the window, or nobody can say. */
function refusalOf({ outcome, request }: WindowState, story: Narrative | null) {
  if (outcome.state !== 'failed') return null
  if (story === null || outcome.isInDoubt === true) return outcome
  const isTold = story.kind === 'request' && !story.lookup.ok && story.lookup.key === request.key
  return isTold || story.seq > outcome.afterSeq ? null : outcome
}

/** Where there is no room for all sentences, they drop from the end. */
function Words({ caption, space: room }: { caption: Sentences; space: number }) {
  const { atMs, seq, what, why, follows } = caption
  const letters = (room - TIME_PX) / LETTER_PX
  const hasWhy = what.length + why.length < letters
  const hasMore = hasWhy && what.length + why.length + follows.length < letters
  return (
    <p title={[what, why, follows].filter(Boolean).join(' ')}>
      <MomentLink atMs={atMs} seq={seq} className="mono" />
      <b>{what}</b>
      {hasWhy && why !== '' ? ` ${why}` : null}
      {hasMore && follows !== '' ? ` ${follows}` : null}
    </p>
  )
}

/** One cell a key while a node takes over what it will own. */
function Cells({ narrative: story }: { narrative: Narrative }) {
  const [newcomer, ...others] = story.kind === 'join' ? story.newcomers : []
  const owned = newcomer?.state === 'joining' && others.length === 0 ? newcomer.owned : null
  if (owned === null || owned.total === 0) return null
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
