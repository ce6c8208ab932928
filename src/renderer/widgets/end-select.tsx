import type { FaultEnd } from '../../shared/model/fault'
import { nodeLabel, type Id } from '../../shared/ring/ids'
import { plural } from '../../shared/util/words'
import { Select } from '../ui/select'
import { chosenNodes } from '../actions/multi-select'
import { shallowEqual, useLab, useWindow } from '../state/window/lab'

const ANY = ''
const CHOSEN = 'chosen'

/** What a form stores for one end: a node, the chosen nodes, or null for any node. */
export type StoredEnd = Id | typeof CHOSEN | null

/** One end of a fault as picked in a form: any node, a single node, or the nodes that are chosen at the time. */
export interface PickedEnd {
  end: FaultEnd
  value: string
  /** How many nodes are chosen. */
  chosen: number
  onChange: (value: string) => void
}

/**
 * Resolves what a form has stored for one end against the displayed ring. A node that is not on it, or chosen nodes
 * when none are, count as any node.
 */
export function usePickedEnd(stored: StoredEnd, onStore: (stored: StoredEnd) => void): PickedEnd {
  const ids = useWindow(chosenNodes, shallowEqual).map(({ id }) => id)
  const node = useListedNode(stored)
  const isChosen = stored === CHOSEN && ids.length > 0
  return {
    end: isChosen ? ids : node,
    value: isChosen ? CHOSEN : (node ?? ANY),
    chosen: ids.length,
    onChange: (value) => onStore(value === ANY ? null : value)
  }
}

/** `node` if the displayed ring lists it, else null. A form outlives the ring that it was filled in for. */
export const useListedNode = (node: Id | null): Id | null =>
  useLab(({ byId }) => (node !== null && byId.has(node) ? node : null))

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
