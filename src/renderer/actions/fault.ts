/** Faults: set, by name or one by one; taken back; and messages in hand. */
import type { Condition } from '../../shared/formats/condition'
import type { FaultInput, Preset } from '../../shared/api/fault'
import type { Decision } from '../../shared/api/held-messages'
import type { Id } from '../../shared/ids'
import { plural } from '../../shared/util/words'
import { PRESET_WORDS } from '../text/faults'
import { chosenNodes } from './multi-select'
import { shownLab } from '../state/lab'
import { clearFaults, requestOrToast } from './lab'
import { toast } from './window'
import type { WindowState } from '../state/window-state'

/** The nodes that a fault is meant for: the chosen ones, else the selected one. */
export function meantNodes(state: WindowState): readonly Id[] {
  const chosen = chosenNodes(state)
  if (chosen.length > 0) return chosen.map(({ id }) => id)
  const { selection } = state
  return selection?.kind === 'node' && shownLab(state).byId.has(selection.id) ? [selection.id] : []
}

/** Sets faults off together, now or at a moment; false when the lab refused. */
export async function setFaults(
  faults: FaultInput[],
  more: { forMs?: number; when?: Condition; title?: string } = {}
): Promise<boolean> {
  return (await requestOrToast('fault.set', { faults, ...more })) !== null
}

/** Sets what people call by a name, and offers to take it back. */
export async function setPreset(preset: Preset, nodes: readonly Id[]): Promise<void> {
  const answer = await requestOrToast('fault.preset', { preset, nodes: [...nodes] })
  if (answer === null) return
  const names = answer.faults.map(({ fault }) => fault)
  toast('info', `${PRESET_WORDS[preset]}: ${plural(nodes.length, 'node')}`, {
    action: { label: 'Take back', run: () => void clearFaults(names) }
  })
}

/** Takes all faults back at once. */
export async function clearAllFaults(): Promise<void> {
  const answer = await requestOrToast('fault.clear', {})
  if (answer !== null) toast('ok', `${plural(answer.cleared, 'fault')} taken back`)
}

/** Stops the protocol clock at the moment at which a condition comes true. */
export async function setBreak(when: Condition): Promise<void> {
  await requestOrToast('break.set', { when })
}

/** Takes a break back. */
export async function clearBreak(name: string): Promise<void> {
  await requestOrToast('break.clear', { name })
}

/** Decides over messages in hand, in this order; all of them when none is named. */
export async function decide(decision: Decision, held?: readonly string[], ms?: number): Promise<void> {
  await requestOrToast('held.decide', {
    decision,
    ...(held === undefined ? {} : { held: [...held] }),
    ...(ms === undefined ? {} : { ms })
  })
}
