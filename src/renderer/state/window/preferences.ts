/** The window's preferences, saved between runs. */
import { DEFAULT_MESSAGE_MS, MAX_MESSAGE_MS, MIN_MESSAGE_MS } from '../../../shared/model/slow-motion'
import { PREFERENCES_KEY } from '../../../shared/api/saved-items'
import { changedFields, withChanges } from '../../../shared/util/fields'
import { onSavedByOtherTab, savedItems } from '../../ui/saved-items'
import { fieldsIn } from '../../ui/storage'

export type Theme = 'system' | 'dark' | 'light'
export type Spacing = 'true' | 'even'
export type Motion = 'system' | 'full' | 'reduced'
/** Which nodes get labels: as many as fit, only notable or selected ones, or none. */
export type Labels = 'fit' | 'few' | 'none'
/** When the ring runs in slow motion: never, during the user's own actions, or always. */
export type SlowMotion = 'off' | 'actions' | 'always'

/** The id of the Build Chord panel. */
export const BUILD_PANEL = 'build'

/** What the ring shows besides the nodes. */
export interface Layers {
  fingers: boolean
  successors: boolean
  predecessors: boolean
  keys: boolean
  /** The messages of requests. */
  traffic: boolean
  /** The messages that nodes exchange by themselves. */
  maintenance: boolean
  arcs: boolean
  /** The ranges that the selected node replicates, as a second ring. */
  copies: boolean
}

export interface Preferences {
  theme: Theme
  motion: Motion
  spacing: Spacing
  labels: Labels
  layers: Layers
  /** The id of the panel over the left side of the ring; empty for none. */
  leftPanel: string
  /** The panel to show when no other is open. */
  pinnedPanel: string
  /** The panel that the drawer shows, or showed last. */
  drawerPanel: string
  drawerOpen: boolean
  fingersOpen: boolean | null
  /** The height that the user dragged the drawer to; null for the panel's default. */
  drawerHeight: number | null
  /** Whether single-key shortcuts (without Ctrl) are enabled. */
  singleKeys: boolean
  slowMotion: SlowMotion
  /** The real time that a message takes in slow motion. */
  messageMs: number
  /** The first-run steps that were done or skipped, one bit each. */
  callout: number
}

export const DEFAULT_PREFERENCES: Preferences = {
  theme: 'system',
  motion: 'system',
  spacing: 'true',
  labels: 'fit',
  layers: {
    fingers: true,
    successors: true,
    predecessors: true,
    keys: true,
    traffic: true,
    maintenance: false,
    arcs: true,
    copies: false
  },
  leftPanel: '',
  pinnedPanel: '',
  drawerPanel: 'timeline',
  drawerOpen: false,
  fingersOpen: null,
  drawerHeight: null,
  singleKeys: true,
  slowMotion: 'actions',
  messageMs: DEFAULT_MESSAGE_MS,
  callout: 0
}

/** Reads the saved preferences field by field, so that an outdated or damaged field does not affect the others. */
export function readPreferences(storage: Pick<Storage, 'getItem'> = savedItems): Preferences {
  const saved = fieldsIn(storage.getItem(PREFERENCES_KEY))
  // Up to 0.4.0, `explain: false` kept walkthroughs from starting by themselves.
  const read = sameShape(DEFAULT_PREFERENCES, saved['explain'] === false ? { slowMotion: 'off', ...saved } : saved)
  return { ...read, messageMs: Math.min(MAX_MESSAGE_MS, Math.max(MIN_MESSAGE_MS, read.messageMs)) }
}

/** Saves what changed from `before` to `after`. Other fields stay as this or another tab last saved them. */
export function savePreferences(before: Preferences, after: Preferences, storage = savedItems): void {
  storage.setItem(
    PREFERENCES_KEY,
    JSON.stringify(withChanges(fieldsIn(storage.getItem(PREFERENCES_KEY)), changedFields(before, after)))
  )
}

/** Reports the speed and mode of slow motion when another tab saves them, because all tabs share one ring. */
export function onSpeedOfOtherTab(listener: (speed: Pick<Preferences, 'messageMs' | 'slowMotion'>) => void): void {
  onSavedByOtherTab(PREFERENCES_KEY, () => {
    const { messageMs, slowMotion } = readPreferences()
    listener({ messageMs, slowMotion })
  })
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

const CHOICES: Partial<Record<keyof Preferences, readonly unknown[]>> = {
  theme: ['system', 'dark', 'light'],
  motion: ['system', 'full', 'reduced'],
  spacing: ['true', 'even'],
  labels: ['fit', 'few', 'none'],
  slowMotion: ['off', 'actions', 'always']
}

function sameShape(model: Preferences, saved: Record<string, unknown>): Preferences {
  const result: Record<string, unknown> = { ...model }
  for (const [name, standard] of Object.entries(model)) {
    const value = saved[name]
    const allowed = CHOICES[name as keyof Preferences]
    if (allowed !== undefined) {
      if (allowed.includes(value)) result[name] = value
    } else if (isObject(standard)) result[name] = { ...standard, ...onlyBooleans(standard, value) }
    else if (
      standard === null ? typeof value === 'number' || typeof value === 'boolean' : typeof value === typeof standard
    )
      result[name] = value
  }
  return result as unknown as Preferences
}

function onlyBooleans(model: object, saved: unknown): Record<string, boolean> {
  if (!isObject(saved)) return {}
  return Object.fromEntries(
    Object.keys(model)
      .filter((name) => typeof saved[name] === 'boolean')
      .map((name) => [name, saved[name] as boolean])
  )
}
