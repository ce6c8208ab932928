import { useState } from 'react'
import { shortId, type Id } from '../../shared/ids'
import { sendRequest } from '../state/session'
import { useReadOnlyReason } from '../state/lab'
import { failureMessage } from '../actions/lab'
import { millis } from '../text/format'

/** What came of a ping, in words. */
const ERROR_WORDS: Record<string, string> = { timeout: 'no answer', unavailable: 'refused' }

/** One node asks another one whether it is there: the quickest way to see what a fault does to a call. */
export function PingButton({ from, to }: { from: Id; to: Id }) {
  const readOnly = useReadOnlyReason()
  const [said, setSaid] = useState<{ text: string; isBad: boolean } | null>(null)
  const [isWaiting, setWaiting] = useState(false)
  const ping = async () => {
    setWaiting(true)
    const answer = await sendRequest('fault.ping', { from, to })
    setWaiting(false)
    if (!answer.ok) return setSaid({ text: failureMessage(answer.error), isBad: true })
    const { tookMs, error } = answer.value
    const text = error === null ? millis(tookMs) : `${ERROR_WORDS[error] ?? error} after ${millis(tookMs)}`
    setSaid({ text, isBad: error !== null })
  }
  return (
    <>
      <span role="status" className={said?.isBad === true ? 'tone-bad cut' : 'cut'} title={said?.text}>
        {isWaiting ? '…' : said?.text}
      </span>
      <button
        type="button"
        className="button small"
        disabled={readOnly !== null || isWaiting}
        title={readOnly ?? `${shortId(from)} asks ${shortId(to)} whether it is there`}
        onClick={() => void ping()}
      >
        Ping
      </button>
    </>
  )
}
