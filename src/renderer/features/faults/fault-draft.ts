/** The content of the form for a new fault. It is in a store so that the matrix and the experiments can fill it. */
import type { FaultInput, FaultKind } from '../../../shared/model/fault'
import { showInDrawer } from '../../actions/window'
import { createStore, useStore } from '../../ui/store'
import type { StoredEnd } from '../../widgets/end-select'
import { firstTyped, type Typed } from './fault-fields'
import { ANY_MESSAGE, type HoldFilter } from './hold-fields'

/** The `start` of a fault that waits for nothing. */
export const NOW = 'now'

export interface FaultDraft {
  kind: FaultKind
  /** The sender of a link fault, or the node of a node fault. */
  from: StoredEnd
  to: StoredEnd
  typed: Typed
  held: HoldFilter
  /** `NOW`, or a key of `MOMENTS`. */
  start: string
  forText: string
}

const EMPTY: FaultDraft = { kind: 'cut', from: null, to: null, typed: {}, held: ANY_MESSAGE, start: NOW, forText: '' }
const store = createStore(EMPTY)

export const useFaultDraft = (): FaultDraft => useStore(store, (draft) => draft)
export const changeDraft = (change: Partial<FaultDraft>): void => store.update((draft) => ({ ...draft, ...change }))

/** Opens the form with the fault of an experiment, whose ends are single nodes or any node. */
export function editFault(fault: FaultInput): void {
  const [from, to] = 'nodes' in fault ? [fault.nodes, null] : [fault.from, fault.to]
  const numbers = Object.entries(fault).filter(([, value]) => typeof value === 'number')
  const trace = fault.kind === 'hold' && typeof fault.trace === 'string' ? fault.trace : ''
  changeDraft({
    ...EMPTY,
    kind: fault.kind,
    from: typeof from === 'string' ? from : null,
    to: typeof to === 'string' ? to : null,
    typed: { ...firstTyped(fault.kind), ...Object.fromEntries(numbers.map(([name, value]) => [name, String(value)])) },
    held: { ...ANY_MESSAGE, trace }
  })
  showInDrawer('faults')
}
