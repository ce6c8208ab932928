import { RotateCcw } from 'lucide-react'
import { useMemo } from 'react'
import { isOneMoment, useWindow } from '../state/lab'
import { replay, subjectOfEvent } from '../actions/player'

/** Opens the walkthrough that explains an event. Renders nothing if there is none. */
export function ReplayButton({ seq, isIcon = false }: { seq: number; isIcon?: boolean }) {
  const hasRecording = useWindow((state) => !isOneMoment(state))
  const hasSubject = useMemo(() => hasRecording && subjectOfEvent(seq) !== null, [hasRecording, seq])
  if (!hasSubject) return null
  return (
    <button
      type="button"
      className="button small replay"
      aria-label="Replay"
      title={isIcon ? 'Replay' : undefined}
      onClick={() => void replay(subjectOfEvent(seq))}
    >
      <RotateCcw size={12} aria-hidden="true" />
      {isIcon ? null : 'Replay'}
    </button>
  )
}
