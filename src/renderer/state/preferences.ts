/** The window's preferences, saved between runs. */
import { fieldsIn, mergeChanges, pageStorage } from '../ui/storage'

export type Theme = 'system' | 'dark' | 'light'
export type Spacing = 'true' | 'even'
export type Motion = 'system' | 'full' | 'reduced'
/** Which nodes get labels: as many as fit, only notable or selected ones, or none. */
export type Labels = 'fit' | 'few' | 'none'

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
  /** Whether a walkthrough plays after the user's own join, crash or request. */
  explain: boolean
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
  explain: true,
  callout: 0
}

const STORAGE_KEY = 'torus-lab.preferences'

/** Reads the saved preferences field by field, so that an outdated or damaged field does not affect the others. */
export const readPreferences = (storage: Pick<Storage, 'getItem'> = pageStorage): Preferences =>
  sameShape(DEFAULT_PREFERENCES, fieldsIn(storage.getItem(STORAGE_KEY)))

/** Saves what changed from `before` to `after`. Other fields stay as this or another tab last saved them. */
export function savePreferences(before: Preferences, after: Preferences, storage = pageStorage): void {
  storage.setItem(STORAGE_KEY, JSON.stringify(mergeChanges(fieldsIn(storage.getItem(STORAGE_KEY)), before, after)))
}

const isObject = (value: unknown): value is Record<string, unknown> => typeof value === 'object' && value !== null

const CHOICES: Partial<Record<keyof Preferences, readonly unknown[]>> = {
  theme: ['system', 'dark', 'light'],
  motion: ['system', 'full', 'reduced'],
  spacing: ['true', 'even'],
  labels: ['fit', 'few', 'none']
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
