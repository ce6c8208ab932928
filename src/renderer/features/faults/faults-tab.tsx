import { PRESETS } from '../../../shared/model/fault'
import { plural } from '../../../shared/util/words'
import { targetNodes, setPreset } from '../../actions/fault'
import { shallowEqual, useReadOnlyReason, useWindow } from '../../state/window/lab'
import { PRESET_WORDS } from '../../state/text/faults'
import { Breakpoints } from './breakpoints'
import { changeDraft } from './fault-draft'
import { FaultForm } from './fault-form'
import { FaultsOn, HeldMessageList } from './fault-lists'
import { FaultMatrix } from './fault-matrix'
import './faults.css'

/** Fault injection: the link matrix, the active faults and the held messages. */
export function FaultsTab() {
  return (
    <div className="tab">
      <Presets />
      <div className="faults">
        <FaultMatrix onPick={changeDraft} />
        <FaultForm />
        <div className="fault-lists scroll" tabIndex={0} role="group" aria-label="Active faults and held messages">
          <div>
            <FaultsOn />
            <Breakpoints />
          </div>
          <HeldMessageList />
        </div>
      </div>
    </div>
  )
}

/** Buttons that apply a fault preset to the chosen nodes. */
function Presets() {
  const nodes = useWindow(targetNodes, shallowEqual)
  const readOnly = useReadOnlyReason()
  const reason = readOnly ?? (nodes.length === 0 ? 'Choose nodes first: draw around them with O, or select one.' : null)
  return (
    <div className="tool-row" role="group" aria-label="Fault presets">
      {PRESETS.map((preset) => (
        <button
          key={preset}
          type="button"
          className="button small"
          disabled={reason !== null}
          title={reason ?? `${PRESET_WORDS[preset]}: ${plural(nodes.length, 'node')}`}
          onClick={() => void setPreset(preset, nodes)}
        >
          {PRESET_WORDS[preset]}
        </button>
      ))}
      <span className="hint cut">{reason ?? `for ${plural(nodes.length, 'node')}; all others are the other side`}</span>
    </div>
  )
}
