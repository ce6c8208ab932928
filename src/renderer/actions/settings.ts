/** What the lab keeps between runs: read when the door opens, changed on the settings sheet. */
import type { Request } from '../../shared/api/contract'
import { DEFAULT_NODES, DEFAULT_SAMPLE_KEYS } from '../../shared/limits'
import type { SettingsView } from '../../shared/api/settings'
import { sendRequest } from '../state/session'
import { failureMessage, startLab } from './lab'
import { windowStore } from '../state/lab'
import { DEFAULT_PREFERENCES } from '../state/preferences'
import { prefer, toast } from './window'
import type { WindowState } from '../state/window-state'

let problemTold: string | null = null
/** Resolves when the lab has answered every change that was sent. */
let settled: Promise<unknown> = Promise.resolve()

/** Reads the lab's settings; what was wrong with their file is said once. */
export async function readSettings(): Promise<void> {
  const answer = await sendRequest('settings.get', {})
  if (!answer.ok) return
  take(answer.value)
  const { problem } = answer.value
  if (problem === null || problem === problemTold) return
  problemTold = problem
  toast('warn', failureMessage({ message: problem }))
}

/** Changes the lab's settings; returns what was wrong, or null. */
export async function changeSettings(change: Request<'settings.set'>): Promise<string | null> {
  const asked = sendRequest('settings.set', change)
  settled = Promise.all([settled, asked])
  const answer = await asked
  if (!answer.ok) return failureMessage(answer.error)
  take(answer.value)
  return null
}

/** Everything as in a new lab, the layout of the window included; can be undone. */
export async function resetAllSettings(): Promise<string | null> {
  const { preferences, settings } = windowStore.get()
  const answer = await sendRequest('settings.reset', {})
  if (!answer.ok) return failureMessage(answer.error)
  take(answer.value)
  prefer({ ...DEFAULT_PREFERENCES, callout: preferences.callout })
  const undo = () => {
    prefer(preferences)
    if (settings !== null) void changeSettings(settings.kept)
  }
  toast('info', 'Settings reset', { action: { label: 'Undo', run: undo } })
  return null
}

/** The ring that one click starts: the one of the settings, or the usual one where they say none. */
export function usualRing({ settings }: WindowState): { nodes: number; sampleKeys: number } {
  const nodes = settings?.kept.nodes ?? DEFAULT_NODES
  return { nodes: nodes === 0 ? DEFAULT_NODES : nodes, sampleKeys: settings?.kept.sampleKeys ?? DEFAULT_SAMPLE_KEYS }
}

/** Starts the usual ring: by the settings as they are when the lab has taken what was just changed. */
export async function startUsualRing(): Promise<void> {
  await settled
  const { nodes, sampleKeys } = usualRing(windowStore.get())
  await startLab(nodes, sampleKeys)
}

const take = (settings: SettingsView): void => windowStore.update((state) => ({ ...state, settings }))
