import { Pause, PlugZap } from 'lucide-react'
import { useEffect } from 'react'
import { useWindow } from '../../state/window/lab'
import { reconnect } from '../../state/queries/session'
import './share.css'

/** Tells a viewer why the ring stands still. */
export function ViewerBanner() {
  const connection = useWindow((state) => state.connection)
  const isPaused = useWindow(({ live }) => live.clock.paused)
  const isClosed = connection.state === 'closed'
  // A phone that wakes up should not wait for its next attempt.
  useEffect(() => {
    if (!isClosed) return
    document.addEventListener('visibilitychange', reconnect)
    addEventListener('online', reconnect)
    return () => {
      document.removeEventListener('visibilitychange', reconnect)
      removeEventListener('online', reconnect)
    }
  }, [isClosed])
  if (isClosed)
    return (
      <div className={`banner viewer-banner ${connection.final ? 'calm' : 'lost'}`} role="alert">
        <PlugZap size={16} strokeWidth={1.75} aria-hidden="true" />
        <p>
          <b>{connection.reason}.</b> {connection.final ? 'This is the last known state.' : 'Trying again…'}
        </p>
      </div>
    )
  if (!isPaused) return null
  return (
    <div className="banner viewer-banner past" role="status">
      <Pause size={16} strokeWidth={1.75} aria-hidden="true" />
      <p>The presenter has paused the ring.</p>
    </div>
  )
}
