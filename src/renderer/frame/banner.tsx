import { FlaskConical, Gauge, History, PlugZap } from 'lucide-react'
import { count } from '../../shared/util/words'
import { Kbd } from '../controls/kbd'
import { openFork, startFromHere } from '../fork/fork-actions'
import { useLessonRun } from '../lessons/lesson-store'
import { reconnect } from '../state/session'
import { restoreSnapshot, returnToLive } from '../actions/file'
import { type HostEnd, hostEnd } from '../state/host-end'
import { setRate, togglePause } from '../actions/lab'
import { useLab, useWindow } from '../state/lab'
import { BRING_BACK, noReturn, returnToParkedRing } from '../state/parked-ring'
import { returnToPresent } from '../state/rewind'
import { overloadMs } from '../state/overload'
import { showInDrawer } from '../actions/window'
import type { Rewound } from '../state/window-state'
import { ago, clockTime } from '../text/format'
import { waitingWords } from '../text/parked-ring'
import { HostEnded } from './host-ended'
import { usePresent } from './use-now'

/** One line under the top bar, when the window does not show one's own living ring or cannot reach it. */
export function Banner() {
  const snapshot = useWindow((state) => state.snapshot)
  const door = useWindow((state) => state.connection)
  const rewound = useWindow((state) => state.rewound)
  const ended = useLab((lab) => hostEnd(lab.nodes), sameEnd)
  if (snapshot !== null && rewound !== null) return <Rewinding {...rewound} file={snapshot.fileName} />
  if (snapshot !== null)
    return (
      <div className="banner past" role="status">
        <History size={16} strokeWidth={1.75} aria-hidden="true" />
        <p className="cut">
          <b>{`Viewing ${snapshot.fileName}`}</b>
          {` · exported ${exportTime(snapshot.snapshot.exportedAt)} at ${clockTime(snapshot.lab.atMs)}${snapshot.isChanged ? ', changed since' : ''}, read-only`}
        </p>
        <button type="button" className="button" onClick={restoreSnapshot}>
          Restore as live ring
        </button>
        <button type="button" className="button" aria-keyshortcuts="L" onClick={returnToLive}>
          Return to live <Kbd>L</Kbd>
        </button>
      </div>
    )
  if (rewound !== null) return <Rewinding {...rewound} file={null} />
  if (door.state !== 'closed') return ended === null ? <Overloaded /> : <HostEnded {...ended} />
  return (
    <div className="banner lost" role="alert">
      <PlugZap size={16} strokeWidth={1.75} aria-hidden="true" />
      <p className="cut">
        <b>Disconnected</b>
        {`: ${door.reason}. The window shows the last known state.`}
      </p>
      {door.final ? null : <span className="hint">Trying again</span>}
      <button type="button" className="button" onClick={door.final ? () => location.reload() : reconnect}>
        {door.final ? 'Reload' : 'Reconnect'}
      </button>
    </div>
  )
}

/** The window shows a moment of the record, of the living lab or of the file that is open. */
function Rewinding({ atMs, detail, rate, file }: Rewound & { file: string | null }) {
  const now = usePresent()
  const mode = rate === null ? 'read-only' : `playing at ${rate === 1 ? '1×' : `1/${1 / rate}×`}`
  const dropped = useLab(
    (lab) => lab.seconds.findLast((second) => second.atMs <= atMs && atMs < second.atMs + 1000)?.dropped
  )
  const missing =
    detail === 'coarse'
      ? ' · of this stretch only one moment is kept'
      : detail === 'quiet'
        ? ' · single calls of then are no longer kept'
        : dropped === undefined || dropped === 0
          ? ''
          : ` · ${count(dropped)} events of this second were only counted`
  return (
    <div className="banner past" role="status">
      <History size={16} strokeWidth={1.75} aria-hidden="true" />
      <p className="cut">
        <b>{`Viewing ${clockTime(atMs)}${file === null ? '' : ` of ${file}`}`}</b>
        {file === null ? ` · ${ago(now - atMs)}` : ` · it ends at ${clockTime(now)}`}
        {` — ${mode}${missing}. L returns to live`}
      </p>
      <button type="button" className="button" aria-keyshortcuts="F" onClick={openFork}>
        What if… <Kbd>F</Kbd>
      </button>
      <button type="button" className="button" onClick={startFromHere}>
        Start from here…
      </button>
      {file === null ? null : (
        <button type="button" className="button" onClick={returnToPresent}>
          To its end
        </button>
      )}
      <button
        type="button"
        className="button"
        aria-keyshortcuts="L"
        onClick={file === null ? returnToPresent : returnToLive}
      >
        Return to live <Kbd>L</Kbd>
      </button>
    </div>
  )
}

const sameEnd = (a: HostEnd | null, b: HostEnd | null) =>
  a?.reason === b?.reason && a?.nodes === b?.nodes && a?.isPartial === b?.isPartial

/** The host has more to do than it can; the way forward is to ask less of it. */
function Overloaded() {
  const lateMs = useLab((lab) => overloadMs(lab.lags, lab.atMs))
  const clock = useLab((lab) => lab.clock)
  if (lateMs === null) return <TryingOut />
  const [verb, run] = clock.paused
    ? (['Show statistics', () => showInDrawer('statistics')] as const)
    : clock.rate === 1
      ? (['Run at ¼×', () => void setRate(1 / 4)] as const)
      : (['Pause maintenance', () => void togglePause()] as const)
  return (
    <div className="banner busy" role="status">
      <Gauge size={16} strokeWidth={1.75} aria-hidden="true" />
      <p className="cut">
        <b>Host is overloaded</b>
        {`: its event loop runs ${count(lateMs)} ms late, so that times are longer than the ring's own.`}
      </p>
      <button type="button" className="button" onClick={run}>
        {verb}
      </button>
    </div>
  )
}

/** One's own ring waits while that of a lesson or a scenario takes its place. */
function TryingOut() {
  const aside = useLab((lab) => lab.aside)
  const isReturning = useWindow((state) => state.isReturning)
  const canReturn = useWindow((state) => noReturn(state) === null)
  const isLesson = useLessonRun() !== null
  if (aside === undefined || isReturning || isLesson) return null
  return (
    <div className="banner aside" role="status">
      <FlaskConical size={16} strokeWidth={1.75} aria-hidden="true" />
      <p className="cut">
        <b>This ring is for trying out</b>
        {waitingWords(aside)}
      </p>
      {canReturn ? (
        <button type="button" className="button" onClick={() => void returnToParkedRing()}>
          {BRING_BACK}
        </button>
      ) : null}
    </div>
  )
}

function exportTime(iso: string): string {
  const when = new Date(iso)
  return Number.isNaN(when.getTime()) ? iso : when.toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'short' })
}
