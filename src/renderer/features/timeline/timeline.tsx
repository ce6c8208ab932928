/** The timeline: recent events in lanes. */
import { Flag } from 'lucide-react'
import { useEffect, useMemo, useRef } from 'react'
import type { Recorded } from '../../../shared/model/events'
import { useNow } from '../../state/window/use-now'
import { useSize } from '../../state/window/use-media'
import { useSession, useWindow } from '../../state/window/lab'
import { goTo } from '../../actions/rewind'
import type { Rewound } from '../../state/window/window-state'
import { clockTime } from '../../state/text/format'
import { Gutter } from './gutter'
import { Axis, HealthLane, KeyLane, MemberLane, RateLane, UserLane } from './lane-views'
import { type Scale, tickTimes } from './lanes'
import { useSpan } from './span'
import { useScrub } from './use-scrub'
import { useTimelineModel } from './use-timeline-model'
import { ReplayButton } from '../../widgets/replay-button'
import './timeline.css'

/** Margins before the first and after the last moment. */
const START_PX = 12
const LIVE_PX = 57
/** A click within this distance of a user action goes to that action, px. */
const SNAP_PX = 6
const NO_TICKS: readonly number[] = []
/** The lanes move five times a second. */
const LANES_MS = 200

/** The timeline as the content of the drawer. */
export function TimelineDrawer() {
  const model = useTimelineModel()
  const idle = useSession((lab) => lab.nodes.length === 0)
  const windowMs = useSpan()
  const lanes = useRef<HTMLDivElement>(null)
  const size = useSize(lanes)
  return (
    <div className="timeline" data-testid="timeline">
      <Gutter />
      <div ref={lanes} className="timeline-lanes">
        {size === null || size.width < 120 ? null : (
          <Lanes width={size.width} windowMs={windowMs} model={model} idle={idle} />
        )}
      </div>
    </div>
  )
}

function Lanes(props: { width: number; windowMs: number; model: ReturnType<typeof useTimelineModel>; idle: boolean }) {
  const { width, windowMs, model, idle } = props
  const now = useNow(idle ? 1000 : LANES_MS)
  const rewound = useWindow((state) => state.rewound)
  const empty = idle && model.lastSeq === 0
  const shownEndMs = useRef<number | null>(null)
  const nowMs = empty ? 0 : rewound === null ? now : lanesEnd(rewound, windowMs, shownEndMs.current)
  useEffect(() => void (shownEndMs.current = nowMs), [nowMs])
  const pxPerMs = Math.max(1, width - START_PX - LIVE_PX) / windowMs
  const fromMs = Math.max(0, nowMs - windowMs)
  // The lanes are laid out once a second and only shifted in between.
  const second = Math.floor(nowMs / 1000)
  const scale = useMemo(
    (): Scale => ({
      fromMs: Math.max(0, (second - 1) * 1000 - windowMs),
      toMs: Math.max(windowMs, (second + 2) * 1000),
      pxPerMs,
      liveMs: second * 1000
    }),
    [second, windowMs, pxPerMs]
  )
  const times = useMemo(() => tickTimes(scale), [scale])
  const ticks = empty ? NO_TICKS : times
  const shift = START_PX - fromMs * pxPerMs
  const liveX = shift + nowMs * pxPerMs
  const lane = { scale, ticks, shift }
  const scrub = useScrub(({ phase, x }) => {
    const atMs = (x - shift) / pxPerMs
    goTo(phase === 'press' ? snapped(atMs, model.user, SNAP_PX / pxPerMs) : atMs, phase === 'drag')
  })
  return (
    <>
      <div className="lanes-time" {...scrub} data-testid="lanes">
        <Axis scale={scale} ticks={times} shift={shift} liveX={idle ? null : liveX} />
        <UserLane {...lane} marks={model.user} faults={model.faults} nowMs={nowMs} empty={empty} />
        <MemberLane {...lane} marks={model.members} episodes={model.episodes} liveX={liveX} />
        <KeyLane {...lane} buckets={model.keys} liveX={liveX} />
        <HealthLane {...lane} spans={model.health} losses={model.losses} nowMs={nowMs} />
        <RateLane {...lane} />
      </div>
      <Bookmarks shift={shift} pxPerMs={pxPerMs} toMs={nowMs} />
      {idle ? null : rewound === null ? (
        <LiveEdge width={width} windowMs={windowMs} />
      ) : (
        <PastEdge x={shift + rewound.atMs * pxPerMs} liveX={liveX} atMs={rewound.atMs} />
      )}
    </>
  )
}

/**
 * The right end of the lanes during a rewind. It stays at `shownMs` while the moment is in view, so that a click does
 * not move the lanes. Otherwise it is where it was when the rewind began, moved to keep the moment visible.
 */
function lanesEnd({ atMs, lanesToMs }: Rewound, windowMs: number, shownMs: number | null): number {
  if (shownMs !== null && atMs <= shownMs && atMs >= shownMs - windowMs) return shownMs
  if (atMs > lanesToMs) return atMs
  return atMs >= lanesToMs - windowMs ? lanesToMs : atMs + windowMs / 2
}

/** The time of the nearest mark within `nearMs`, or `atMs` if there is none. */
function snapped(atMs: number, marks: readonly { atMs: number }[], nearMs: number): number {
  const distance = (mark: { atMs: number }): number => Math.abs(mark.atMs - atMs)
  const [nearest] = marks.filter((mark) => distance(mark) < nearMs).sort((a, b) => distance(a) - distance(b))
  return nearest?.atMs ?? atMs
}

/** The number of the last action or change of state up to a moment: the mark that the user has gone to. */
const markAt = (events: readonly Recorded[], atMs: number): number | undefined =>
  events.findLast((event) => event.atMs <= atMs + 1 && ['user', 'node-state', 'lookup', 'fault'].includes(event.type))
    ?.seq

/** Marks the displayed moment and shades the time after it. */
function PastEdge({ x, liveX, atMs }: { x: number; liveX: number; atMs: number }) {
  const mark = useSession(({ events }) => markAt(events, atMs))
  return (
    <>
      <div className="lanes-future" style={{ left: x, width: Math.max(0, liveX - x) }} />
      <div className="live-edge future" style={{ left: liveX }} />
      <div className="live-edge" style={{ left: x }}>
        <output className="live-flag mono" aria-label="Moment shown">
          {clockTime(atMs)}
        </output>
        {mark === undefined ? null : <ReplayButton seq={mark} />}
      </div>
    </>
  )
}

/** Bookmark flags above the lanes. A click shows the bookmarked moment. */
function Bookmarks({ shift, pxPerMs, toMs }: { shift: number; pxPerMs: number; toMs: number }) {
  const bookmarks = useWindow((state) => state.bookmarks)
  return bookmarks.map(({ atMs, name }) => {
    const x = atMs * pxPerMs + shift
    if (x < 0 || atMs > toMs) return null
    return (
      <button
        key={atMs}
        type="button"
        className="bookmark"
        style={{ left: x }}
        title={`${name}, ${clockTime(atMs)}`}
        onClick={() => goTo(atMs)}
      >
        <Flag size={14} strokeWidth={1.75} aria-hidden="true" />
        <span>{name}</span>
      </button>
    )
  })
}

/** Marks the present. It updates more often than the lanes, which are more expensive to draw. */
function LiveEdge({ width, windowMs }: { width: number; windowMs: number }) {
  const nowMs = useNow(100)
  const span = Math.max(1, width - START_PX - LIVE_PX)
  return (
    <div className="live-edge" style={{ left: START_PX + Math.min(1, nowMs / windowMs) * span }}>
      <output className="live-flag mono" aria-label="Now">
        {clockTime(nowMs)}
      </output>
    </div>
  )
}
