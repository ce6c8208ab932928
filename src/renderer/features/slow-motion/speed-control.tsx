/** The control for slow motion: how long a message takes, and when. */
import * as Ariakit from '@ariakit/react'
import { ChevronUp } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'
import { MAX_MESSAGE_MS, MIN_MESSAGE_MS } from '../../../shared/model/slow-motion'
import { returnToRealTime, setMessageMs, setSlowMotion } from '../../actions/clock'
import { slowDown } from '../../actions/slow-down'
import {
  readOnlyReason,
  useLab,
  usePreference,
  useReadOnlyReason,
  useWindow,
  windowStore
} from '../../state/window/lab'
import { slowMotionBlocker } from '../../state/stage/slow-motion'
import { useMedia } from '../../state/window/use-media'
import { Segmented } from '../../ui/segmented'
import './slow-motion.css'

const MODES = [
  { value: 'off', label: 'Off' },
  { value: 'actions', label: 'For my actions' },
  { value: 'always', label: 'Always' }
] as const

/** The message times at the slider's positions. Faster is to the right. */
const STOPS = [MAX_MESSAGE_MS, 1500, 1200, 800, 600, 400, 200, MIN_MESSAGE_MS]

/** In a narrower window, the slider would leave no room for the session's strip. */
const WIDE_BAR = '(min-width: 1000px) and (min-height: 500px)'

const perMessage = (ms: number): string => `${ms / 1000} s per message`

export function SpeedControl() {
  const [mode, preferredMs] = [usePreference('slowMotion'), usePreference('messageMs')]
  const slowMs = useLab((lab) => lab.clock.slow?.messageMs)
  const rate = useLab((lab) => lab.clock.rate)
  const blocker = useLab(slowMotionBlocker)
  const readOnly = useReadOnlyReason()
  const isInline = useMedia(WIDE_BAR)
  const unavailable = slowMs === undefined && blocker !== null ? `Slow motion is unavailable: ${blocker}.` : null
  const isArmed = mode !== 'off' && unavailable === null && readOnly === null
  const state =
    slowMs !== undefined
      ? perMessage(slowMs)
      : rate !== 1
        ? `Maintenance at 1/${Math.round(1 / rate)}×`
        : isArmed
          ? `${preferredMs / 1000} s for my actions`
          : 'Real time'
  const slider = <Slider messageMs={slowMs ?? preferredMs} isOff={readOnly !== null} />
  return (
    <div className="speed" data-armed={isArmed || slowMs !== undefined || undefined}>
      {isInline ? slider : null}
      <Ariakit.PopoverProvider placement="top-start">
        <Ariakit.PopoverDisclosure
          className="button bare"
          aria-label={`Slow motion: ${state}`}
          title={readOnly ?? unavailable ?? 'Slow motion'}
          disabled={readOnly !== null}
        >
          {isInline ? state : state.replace(/ (per message|for my actions)/, '')}
          <ChevronUp size={14} strokeWidth={2} aria-hidden="true" />
        </Ariakit.PopoverDisclosure>
        <Ariakit.Popover className="menu speed-popover" gutter={4} portal unmountOnHide aria-label="Slow motion">
          <h2>Slow motion</h2>
          <Segmented label="When" choices={MODES} value={mode} onChange={(next) => void setSlowMotion(next)} />
          {isInline ? null : (
            <div className="speed">
              {slider}
              {perMessage(slowMs ?? preferredMs)}
            </div>
          )}
          <p className="soft">
            {unavailable ??
              'Timers slow down with the messages, so the nodes notice nothing. Click a message to read or drop it.'}
          </p>
          {slowMs === undefined && rate === 1 ? null : (
            <Ariakit.PopoverDismiss className="button" onClick={() => void returnToRealTime()}>
              Return to real time
            </Ariakit.PopoverDismiss>
          )}
        </Ariakit.Popover>
      </Ariakit.PopoverProvider>
    </div>
  )
}

function Slider({ messageMs, isOff }: { messageMs: number; isOff: boolean }) {
  // The thumb must not jump back while the lab has yet to report the chosen speed.
  const [choice, setChoice] = useState<{ from: number; to: number } | null>(null)
  if (choice !== null && choice.from !== messageMs) setChoice(null)
  const shownMs = choice?.to ?? messageMs
  const choose = (to: number): void => {
    setChoice({ from: messageMs, to })
    void setMessageMs(to)
  }
  return (
    <input
      type="range"
      aria-label="Speed of slow motion"
      aria-valuetext={perMessage(shownMs)}
      max={STOPS.length - 1}
      value={STOPS.findIndex((ms) => ms <= shownMs)}
      disabled={isOff}
      onChange={({ target }) => choose(STOPS[Number(target.value)] ?? shownMs)}
    />
  )
}

/** Applies the preference "always" whenever a ring becomes ready, such as after the start or a load. */
export function useSlowMotionAtStart(): void {
  const isReady = useWindow(
    (state) =>
      readOnlyReason(state) === null &&
      state.live.aside === undefined &&
      state.live.health.live > 0 &&
      slowMotionBlocker(state.live) === null
  )
  // A later join has the same level, so the preference is due only once for each time that the ring becomes ready.
  const isStarting = useWindow((state) => state.live.health.level === 'starting')
  const isDue = useRef(false)
  useEffect(() => void (isDue.current = isReady), [isReady])
  useEffect(() => {
    if (!isDue.current || isStarting) return
    isDue.current = false
    if (windowStore.get().preferences.slowMotion === 'always') void slowDown()
  }, [isReady, isStarting])
}
