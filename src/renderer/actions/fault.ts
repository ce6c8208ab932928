/** Actions that inject and clear faults, set breakpoints and release held messages. */
import type { Condition } from '../../shared/model/condition'
import type { FaultInput, Preset } from '../../shared/model/fault'
import type { Decision, HeldView } from '../../shared/model/held-messages'
import type { Id } from '../../shared/ring/ids'
import { plural } from '../../shared/util/words'
import { PRESET_WORDS } from '../state/text/faults'
import { chosenNodes } from './multi-select'
import { shownLab, windowStore } from '../state/window/lab'
import { clearFaults, requestOrToast } from './lab'
import { toast } from './window'
import type { WindowState } from '../state/window/window-state'

/** The targets of a fault: the multi-selection, or else the selected node. */
export function targetNodes(state: WindowState): readonly Id[] {
  const chosen = chosenNodes(state)
  if (chosen.length > 0) return chosen.map(({ id }) => id)
  const { selection } = state
  return selection?.kind === 'node' && shownLab(state).byId.has(selection.id) ? [selection.id] : []
}

/** Injects faults together, now or when a condition holds. Returns false if the lab refuses. */
export async function setFaults(
  faults: FaultInput[],
  more: { forMs?: number; when?: Condition; title?: string } = {}
): Promise<boolean> {
  return (await requestOrToast('fault.set', { faults, ...more })) !== null
}

/** Injects a fault preset and offers an undo. */
export async function setPreset(preset: Preset, nodes: readonly Id[]): Promise<void> {
  const answer = await requestOrToast('fault.preset', { preset, nodes: [...nodes] })
  if (answer === null) return
  const names = answer.faults.map(({ fault }) => fault)
  toast('info', `${PRESET_WORDS[preset]}: ${plural(nodes.length, 'node')}`, {
    action: { label: 'Undo', run: () => undoFaults(names), isUndo: true }
  })
}

/** Clears those of the named faults that have not ended or been replaced since. */
export async function undoFaults(names: readonly string[]): Promise<void> {
  const active = windowStore.get().live.faults.flatMap(({ fault }) => (names.includes(fault) ? [fault] : []))
  if (active.length > 0) await clearFaults(active)
}

/** Breakpoints hold messages too, but they are not faults. */
const isHeldByFault = ({ caughtBy }: HeldView): boolean => caughtBy === null

/** Whether a fault is active, or has ended and left messages held. */
export const hasFaultsToUndo = ({ faults, held }: WindowState['live']): boolean =>
  faults.length > 0 || held.some(isHeldByFault)

/** Clears all faults, and delivers the messages that they held. */
export async function clearAllFaults(): Promise<void> {
  const answer = await requestOrToast('fault.clear', {})
  if (answer === null) return
  const delivered = await deliverHeldByFaults()
  const messages = delivered === 0 ? '' : `, ${plural(delivered, 'held message')} delivered`
  toast('ok', `${plural(answer.cleared, 'fault')} cleared${messages}`)
}

async function deliverHeldByFaults(): Promise<number> {
  const all = (await requestOrToast('held.list', {}))?.held ?? []
  const held = all.filter(isHeldByFault).map((message) => message.held)
  if (held.length === 0) return 0
  // The lab refuses a list if one of its messages has left in the meantime.
  const which = held.length === all.length ? {} : { held }
  return (await requestOrToast('held.decide', { decision: 'deliver', ...which }))?.decided ?? 0
}

/** Sets a breakpoint, which stops the protocol clock when the condition becomes true. */
export async function setBreakpoint(when: Condition): Promise<void> {
  await requestOrToast('break.set', { when })
}

export async function clearBreakpoint(name: string): Promise<void> {
  await requestOrToast('break.clear', { name })
}

/** Applies a decision to held messages in the given order, or to all of them if none is named. */
export async function decide(decision: Decision, held?: readonly string[], ms?: number): Promise<void> {
  await requestOrToast('held.decide', {
    decision,
    ...(held === undefined ? {} : { held: [...held] }),
    ...(ms === undefined ? {} : { ms })
  })
}
