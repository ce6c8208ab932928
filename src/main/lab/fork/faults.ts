/** Converts the faults of a recorded run into those of a fork, and names what a fork cannot repeat. Pure. */
import { isForkable } from '../../../shared/api/fork'
import type { Recorded } from '../../../shared/model/events'
import type { Fault, FaultView } from '../../../shared/model/fault'
import type { LabState } from '../../../shared/model/types'
import { isActionOn } from '../../../shared/model/user-actions'

/** A recorded fault, which is on from `fromMs` to `toMs` after the moment. Null is before the moment, or never. */
export interface ForkFault extends Pick<FaultView, 'what' | 'flap'> {
  title?: string
  fromMs: number | null
  toMs: number | null
}

export interface RecordedFaults {
  faults: ForkFault[]
  /** What the fork leaves out, in words. */
  omitted: string[]
}

/** Acts repeat crashes and hangs. A silent crash also needs its fault, which hides it from the other nodes. */
const isRepeated = (fault: Fault): boolean => isForkable(fault) || (fault.kind === 'crash' && fault.silent === true)

/** The faults that are on in `state`, and those that `events` begin and end. `views` describe the latter. */
export function faultsIn(state: LabState, events: readonly Recorded[], views: readonly FaultView[]): RecordedFaults {
  const faults = new Map<string, ForkFault>()
  const omitted = new Set<string>()
  const begin = ({ fault, what, title, flap }: FaultView, fromMs: number | null): void => {
    if (isRepeated(what)) faults.set(fault, { what, title, flap, fromMs, toMs: null })
    else if (what.kind === 'hold') omitted.add('held messages')
  }
  if (state.held.length > 0) omitted.add('held messages')
  for (const view of state.faults) if (view.state === 'on') begin(view, null)
  for (const event of events) {
    if (event.seq <= state.seq) continue
    if (isActionOn(event, 'flight')) omitted.add('messages dropped or delivered by hand')
    if (event.type === 'clock-changed' && (event.paused || event.rate !== 1))
      omitted.add('paused or slowed maintenance')
    if (event.type !== 'fault' || event.phase === 'set') continue
    const afterMs = Math.max(0, event.atMs - state.atMs)
    const known = faults.get(event.fault)
    if (known !== undefined) known.toMs = afterMs
    if (event.phase !== 'began') continue
    const view = views.find(({ fault }) => fault === event.fault)
    // No batch lists a fault that began and ended between two of them.
    if (view !== undefined) begin(view, afterMs)
    else if (event.kind !== 'crash' && event.kind !== 'hang')
      omitted.add(event.kind === 'hold' ? 'held messages' : event.text)
  }
  return { faults: [...faults.values()], omitted: [...omitted] }
}
