import { useState } from 'react'
import { nodeLabel, type Id } from '../../../shared/ring/ids'
import { sendRequest } from '../../state/queries/session'
import { useReadOnlyReason } from '../../state/window/lab'
import { failureMessage } from '../../actions/lab'
import { millis } from '../../../shared/util/words'
import { useIsProgram } from '../../state/window/offered'

/** Display text for a failed ping. */
const ERROR_WORDS: Record<string, string> = { timeout: 'no answer', unavailable: 'refused' }

/** Makes one node ping another, which is the quickest way to see what a fault does to a call. */
export function PingButton({ from, to }: { from: Id; to: Id }) {
  const readOnly = useReadOnlyReason()
  const [result, setResult] = useState<{ text: string; isBad: boolean } | null>(null)
  const [isWaiting, setWaiting] = useState(false)
  if (useIsProgram()) return null
  const ping = async () => {
    setWaiting(true)
    const answer = await sendRequest('fault.ping', { from, to })
    setWaiting(false)
    if (!answer.ok) return setResult({ text: failureMessage(answer.error), isBad: true })
    const { tookMs, error } = answer.value
    const text = error === null ? millis(tookMs) : `${ERROR_WORDS[error] ?? error} after ${millis(tookMs)}`
    setResult({ text, isBad: error !== null })
  }
  return (
    <>
      <span role="status" className={result?.isBad === true ? 'tone-bad cut' : 'cut'} title={result?.text}>
        {isWaiting ? '…' : result?.text}
      </span>
      <button
        type="button"
        className="button small"
        disabled={readOnly !== null || isWaiting}
        title={readOnly ?? `${nodeLabel(from)} pings ${nodeLabel(to)}`}
        onClick={() => void ping()}
      >
        Ping
      </button>
    </>
  )
}
