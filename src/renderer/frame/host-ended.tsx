import { Unplug } from 'lucide-react'
import { plural } from '../../shared/util/words'
import { exportSnapshot } from '../actions/file'
import { type HostEnd, restartHost } from '../state/host-end'

/** The line under the top bar when a thread of the nodes has ended by itself. */
export function HostEnded({ reason, nodes, isPartial }: HostEnd) {
  const rest = isPartial ? 'the others go on' : 'all that was recorded is still here'
  return (
    <div className="banner lost" role="alert">
      <Unplug size={16} strokeWidth={1.75} aria-hidden="true" />
      <p className="cut">
        <b>{isPartial ? 'A thread of the host has ended' : 'The host has ended'}</b>
        {`: ${reason}. ${plural(nodes, 'node')} stopped with it; ${rest}.`}
      </p>
      <button type="button" className="button" onClick={() => void exportSnapshot()}>
        Export recording
      </button>
      <button type="button" className="button" onClick={() => void restartHost()}>
        {isPartial ? `Restart ${plural(nodes, 'node')}` : 'Restart the lab'}
      </button>
    </div>
  )
}
