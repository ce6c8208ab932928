import { Gauge, X } from 'lucide-react'
import { useState } from 'react'
import { count } from '../../../shared/util/words'
import { setRate, toggleMaintenance } from '../../actions/clock'
import { showInDrawer } from '../../actions/window'
import { useLab, useWindow } from '../../state/window/lab'
import { overloadMs } from '../../state/model/overload'
import { IS_VIEWER } from '../../state/window/viewer'

/** Shown while the host is overloaded, with a button that reduces its work. Once closed, it waits for the next overload. */
export function OverloadNotice() {
  const lateMs = useLab((lab) => overloadMs(lab.lags, lab.atMs))
  const clock = useLab((lab) => lab.clock)
  const isLive = useWindow(
    (state) => state.snapshot === null && state.rewound === null && state.connection.state !== 'closed'
  )
  const [isClosed, setClosed] = useState(false)
  if (lateMs === null && isClosed) setClosed(false)
  if (lateMs === null || isClosed || !isLive || IS_VIEWER) return null
  const [verb, run] = clock.paused
    ? (['Show statistics', () => showInDrawer('statistics')] as const)
    : clock.rate === 1
      ? (['Run at ¼×', () => void setRate(1 / 4)] as const)
      : (['Pause maintenance', () => void toggleMaintenance()] as const)
  return (
    <div className="banner busy" role="status">
      <Gauge size={16} strokeWidth={1.75} aria-hidden="true" />
      <p className="cut">
        <b>Host is overloaded</b>
        {`: its event loop runs ${count(lateMs)} ms late, which inflates all measured times.`}
      </p>
      <button type="button" className="button" onClick={run}>
        {verb}
      </button>
      <button
        type="button"
        className="button bare icon"
        aria-label="Close the overload notice"
        onClick={() => setClosed(true)}
      >
        <X size={16} strokeWidth={1.75} />
      </button>
    </div>
  )
}
