import { RotateCcw } from 'lucide-react'
import { useMemo } from 'react'
import { isOneMoment, useWindow } from '../state/window/lab'
import { replay, subjectOfEvent } from '../actions/player'

const LABELS = { icon: null, short: 'Replay', long: 'Replay step by step' } as const

/** Opens the walkthrough that explains an event. Renders nothing if there is none. */
export function ReplayButton({ seq, form = 'short' }: { seq: number; form?: keyof typeof LABELS }) {
  const hasRecording = useWindow((state) => !isOneMoment(state))
  const hasSubject = useMemo(() => hasRecording && subjectOfEvent(seq) !== null, [hasRecording, seq])
  if (!hasSubject) return null
  return (
    <button
      type="button"
      className="button small replay"
      aria-label={LABELS.long}
      title={form === 'long' ? undefined : LABELS.long}
      onClick={() => void replay(subjectOfEvent(seq))}
    >
      <RotateCcw size={12} aria-hidden="true" />
      {LABELS[form]}
    </button>
  )
}
