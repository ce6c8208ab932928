import { QrCode } from 'lucide-react'
import { useEffect } from 'react'
import { plural } from '../../../shared/util/words'
import { openSheet } from '../../actions/window'
import { useWindow } from '../../state/window/lab'
import { useOffers } from '../../state/window/offered'
import { stopSharing, useLinkWarning, useShareStatus, watchSharing } from './share-status'
import './share.css'

/** While the ring is shared: the number of viewers, which opens the link again, and the button that ends it. */
export function ShareIndicator() {
  const canShare = useOffers()('lab.share')
  const isConnected = useWindow(({ connection }) => connection.state === 'open')
  useEffect(() => (canShare && isConnected ? watchSharing() : undefined), [canShare, isConnected])
  const sharing = useShareStatus()?.sharing ?? null
  const warning = useLinkWarning()
  if (sharing === null) return null
  return (
    <div className="share-indicator" role="group" aria-label="Sharing">
      <button type="button" className="button bare" title="Show the link" onClick={() => openSheet('share')}>
        <QrCode size={14} strokeWidth={1.75} className="tone-accent" aria-hidden="true" />
        {warning === null ? plural(sharing.viewers, 'viewer') : <b className="tone-warn">{warning}</b>}
      </button>
      {warning === null ? null : (
        <span className="unseen" role="alert">
          {warning}
        </span>
      )}
      <button type="button" className="button" onClick={() => void stopSharing()}>
        Stop sharing
      </button>
    </div>
  )
}
