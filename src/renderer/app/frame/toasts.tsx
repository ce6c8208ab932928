import { Check, CircleAlert, Info, TriangleAlert, X } from 'lucide-react'
import { useEffect, useRef, useState } from 'react'
import { TaskList, useCutOffWarning, useUnseenTasks } from '../../widgets/tasks'
import { useBridgeWarning } from '../../features/faults/bridges'
import { useHasOpenQuestion } from '../../features/lessons/lesson-store'
import { useLab, useWindow } from '../../state/window/lab'
import { dismissToast } from '../../actions/window'
import { type Toast, toastWords } from '../../state/window/toasts'
import { useLatestSummary } from '../../state/stage/summaries'

const ICONS = { info: Info, ok: Check, warn: TriangleAlert, bad: CircleAlert } as const
const TONES = { info: 'soft', ok: 'tone-ok', warn: 'tone-warn', bad: 'tone-bad' } as const

/** Short messages in the corner of the stage, each with at most one action, and the progress of long tasks. */
export function Toasts() {
  const toasts = useWindow((state) => state.toasts)
  const tasks = useUnseenTasks()
  useBridgeWarning()
  useCutOffWarning()
  if (toasts.length + tasks.length === 0) return null
  return (
    <section className="toasts" aria-label="Messages">
      {tasks.length === 0 ? null : <TaskList running={tasks} className="toast task" />}
      <ul aria-label="Messages">
        {toasts.map((entry) => (
          <ToastLine key={entry.toast} entry={entry} />
        ))}
      </ul>
    </section>
  )
}

function ToastLine({ entry }: { entry: Toast }) {
  const Icon = ICONS[entry.tone]
  const { action } = entry
  return (
    <li className="toast" data-tone={entry.tone}>
      <Icon size={16} strokeWidth={1.75} className={TONES[entry.tone]} aria-hidden="true" />
      <p>{toastWords(entry)}</p>
      {action === undefined ? null : (
        <button
          type="button"
          className="button small"
          onClick={() => {
            dismissToast(entry.toast)
            action.run()
          }}
        >
          {action.label}
        </button>
      )}
      <button
        type="button"
        className="button bare icon small"
        aria-label="Dismiss"
        onClick={() => dismissToast(entry.toast)}
      >
        <X size={14} strokeWidth={1.75} />
      </button>
    </li>
  )
}

const SPOKEN_EVERY_MS = 2_000

/** The only polite live region. It announces the newest toast, the latest caption and the ring's health, throttled. */
export function LiveRegion() {
  const toast = useWindow((state) => state.toasts.map(toastWords).at(-1) ?? '')
  const level = useLab((lab) => lab.health.level)
  const summary = useLab((lab) => (lab.loaded ? lab.health.short : ''))
  const hasOpenQuestion = useHasOpenQuestion()
  const what = useLatestSummary()?.caption.what ?? ''
  const caption = hasOpenQuestion ? '' : what
  const latest = useRef('')
  const spokenAt = useRef(0)
  const [spoken, setSpoken] = useState('')
  latest.current = [toast === '' ? '' : `${toast}.`, caption, summary].filter(Boolean).join(' ')
  useEffect(() => {
    const wait = Math.max(0, SPOKEN_EVERY_MS - (performance.now() - spokenAt.current))
    const timer = setTimeout(() => {
      spokenAt.current = performance.now()
      setSpoken(latest.current)
    }, wait)
    return () => clearTimeout(timer)
  }, [toast, caption, level])
  return (
    <div className="unseen" role="status" aria-live="polite" data-testid="live-region">
      {spoken}
    </div>
  )
}
