/** The lab's saved settings: read when the connection opens, and changed in the settings dialog. */
import { defaultCount } from '../../shared/ring/ids'
import type { Request } from '../../shared/api/contract'
import { DEFAULT_NODES, DEFAULT_SAMPLE_KEYS } from '../../shared/ring/limits'
import type { SettingsView } from '../../shared/api/settings'
import { sendRequest } from '../state/queries/session'
import { failureMessage, requestOrToast, startLab } from './lab'
import { windowStore } from '../state/window/lab'
import { DEFAULT_PREFERENCES } from '../state/window/preferences'
import { dismissToast, prefer, toast } from './window'
import type { WindowState } from '../state/window/window-state'

let reportedProblem: string | null = null
/** Resolves when the lab has answered all pending changes. */
let settled: Promise<unknown> = Promise.resolve()

/** Reads the lab's settings. An error in the settings file is reported only once. */
export async function readSettings(): Promise<void> {
  const answer = await sendRequest('settings.get', {})
  if (!answer.ok) return
  apply(answer.value)
  const { problem } = answer.value
  if (problem === null || problem === reportedProblem) return
  reportedProblem = problem
  toast('warn', failureMessage({ message: problem }))
}

/** Changes the lab's settings. Returns an error message, or null. */
export async function changeSettings(change: Request<'settings.set'>): Promise<string | null> {
  const pending = sendRequest('settings.set', change)
  settled = Promise.all([settled, pending])
  const answer = await pending
  if (!answer.ok) return failureMessage(answer.error)
  apply(answer.value)
  return null
}

/** Restores the defaults, including the window layout, and offers an undo. Saving to disk stays as it is. */
export async function resetAllSettings(): Promise<string | null> {
  await settled
  const { preferences, settings } = windowStore.get()
  const answer = await sendRequest('settings.reset', {})
  if (!answer.ok) return failureMessage(answer.error)
  apply(answer.value)
  prefer({ ...DEFAULT_PREFERENCES, callout: preferences.callout })
  const undo = async (): Promise<void> => {
    prefer(preferences)
    if (settings === null) return
    // The lab applies any `replicas` that it is given, and the ring may have a value of its own.
    const { replicas, ...others } = settings.kept
    await changeSettings(replicas === windowStore.get().settings?.kept.replicas ? others : settings.kept)
  }
  toast('info', 'Settings reset', { action: { label: 'Undo', run: undo, isUndo: true } })
  return null
}

/** The size of the ring that one click starts: from the settings, or the default if they specify none. */
export function usualRing(
  { settings, live }: WindowState,
  bits = live.settings.bits
): { nodes: number; sampleKeys: number } {
  const nodes = settings?.kept.nodes ?? DEFAULT_NODES
  return {
    nodes: defaultCount(nodes === 0 ? DEFAULT_NODES : nodes, bits),
    sampleKeys: settings?.kept.sampleKeys ?? DEFAULT_SAMPLE_KEYS
  }
}

/** Starts that ring, after the lab has applied any pending change to the settings. */
export async function startUsualRing(): Promise<void> {
  await settled
  const { nodes, sampleKeys } = usualRing(windowStore.get())
  await startLab(nodes, sampleKeys)
}

/** After a failed start, opens the saved ring, or starts the usual one if none is saved. */
export async function retryStart(): Promise<void> {
  const opened = await requestOrToast('lab.reopen', {})
  if (opened === null) return
  // Errors stay until they are dismissed, and those of an empty lab are about its start.
  for (const { toast: id, tone } of windowStore.get().toasts) if (tone === 'bad') dismissToast(id)
  for (const error of opened.troubles ?? []) toast('bad', failureMessage({ message: error }))
  if (opened.nodes.length + opened.down === 0) await startUsualRing()
}

const apply = (settings: SettingsView): void => windowStore.update((state) => ({ ...state, settings }))
