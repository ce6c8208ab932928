import { useState } from 'react'
import type { FaultEnd } from '../../shared/model/fault'
import { nodeLabel, type Id } from '../../shared/ring/ids'
import { plural } from '../../shared/util/words'
import { Select } from '../ui/select'
import { chosenNodes } from '../actions/multi-select'
import { shallowEqual, useLab, useWindow } from '../state/window/lab'

const ANY = ''
const CHOSEN = 'chosen'

/** One end of a fault as picked in a form: any node, a single node, or the nodes that are chosen at the time. */
export interface PickedEnd {
  end: FaultEnd
  value: string
  /** How many nodes are chosen. */
  chosen: number
  onChange: (value: string) => void
}

/** Remembers whether the chosen nodes are picked. The caller stores the single node. */
export function usePickedEnd(node: Id | null, onNode: (node: Id | null) => void): PickedEnd {
  const ids = useWindow(chosenNodes, shallowEqual).map(({ id }) => id)
  const [wantsChosen, wantChosen] = useState(false)
  const isChosen = wantsChosen && ids.length > 0
  return {
    end: isChosen ? ids : node,
    value: isChosen ? CHOSEN : (node ?? ANY),
    chosen: ids.length,
    onChange: (value) => {
      wantChosen(value === CHOSEN)
      if (value !== CHOSEN) onNode(value === ANY ? null : value)
    }
  }
}

/** A drop-down of "any node", the chosen nodes, and each single node. */
export function EndSelect({ label, picked }: { label: string; picked: PickedEnd }) {
  const ids = useLab((lab) => lab.nodes.map(({ id }) => id), shallowEqual)
  const options = [
    { value: ANY, label: 'any node' },
    ...(picked.chosen === 0 ? [] : [{ value: CHOSEN, label: `the ${plural(picked.chosen, 'chosen node')}` }]),
    ...ids.map((id: Id) => ({ value: id, label: <span className="mono">{nodeLabel(id)}</span> }))
  ]
  return <Select label={label} value={picked.value} options={options} onChange={picked.onChange} />
}
