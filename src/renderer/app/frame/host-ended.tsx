import { Unplug } from 'lucide-react'
import { plural } from '../../../shared/util/words'
import { exportSnapshot } from '../../actions/file'
import { type HostEnd, restartHost } from '../../actions/host-end'

/** The banner shown when a host thread has exited unexpectedly. */
export function HostEnded({ reason, nodes, isPartial }: HostEnd) {
  const rest = isPartial ? 'the others keep running' : 'the recording is still available'
  return (
    <div className="banner lost" role="alert">
      <Unplug size={16} strokeWidth={1.75} aria-hidden="true" />
      <p className="cut">
        <b>{isPartial ? 'A host thread has ended' : 'The host has ended'}</b>
        {`: ${reason}. ${plural(nodes, 'node')} stopped with it; ${rest}.`}
      </p>
      <button type="button" className="button" onClick={exportSnapshot}>
        Export recording
      </button>
      <button type="button" className="button" onClick={() => void restartHost()}>
        {isPartial ? `Restart ${plural(nodes, 'node')}` : 'Restart the lab'}
      </button>
    </div>
  )
}
