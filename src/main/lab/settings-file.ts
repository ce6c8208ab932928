/** Keeps the settings between runs: one JSON file, replaced as a whole, validated when it is read. People edit it: comments and a last comma are taken. */
import { existsSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { MAX_SETTINGS_BYTES } from '../../shared/limits'
import {
  DEFAULT_SAVED_SETTINGS,
  type SavedSettings,
  settingsFields,
  type SettingsView
} from '../../shared/api/settings'
import { messageOf } from '../../shared/util/errors'
import { readBySchema } from '../util/commented-json'
import { readTextFileSync } from '../util/regular-file'
import { writeWhole } from '../util/write-whole'
import { LabFailure } from '../host/failure'

const FILE = 'settings.json'
const FORMAT = 'torus-lab-settings'
const VERSION = 1

/** What is missing in the file is as in a new lab, so that a later version may add to it. */
const fileSchema = z.object({
  format: z.literal(FORMAT),
  version: z.literal(VERSION),
  ...z.object(settingsFields).partial().shape
})

/** Where the lab keeps its settings. */
export interface SettingsFile {
  view(): SettingsView
  /** Keeps them first, and only then holds them to be true. Throws LabFailure. */
  keep(settings: SavedSettings): void
}

/** Settings that end with the lab. */
export function forgetfulSettings(): SettingsFile {
  return new JsonSettingsFile(DEFAULT_SAVED_SETTINGS, null, null)
}

/** The settings of a folder. What cannot be understood in their place is set aside, and the view says so. */
export function openSettings(folder: string): SettingsFile {
  const file = join(folder, FILE)
  try {
    return new JsonSettingsFile(parse(readTextFileSync(file, MAX_SETTINGS_BYTES)), file, null)
  } catch (cause) {
    const isMissing = (cause as NodeJS.ErrnoException).code === 'ENOENT'
    return new JsonSettingsFile(DEFAULT_SAVED_SETTINGS, file, isMissing ? null : parkRing(file, messageOf(cause)))
  }
}

/** The same settings with another number of copies, until somebody chooses one: the file goes on saying what it said. */
export function withCopies(inner: SettingsFile, copies: number): SettingsFile {
  let isSaid = true
  return {
    view: () => {
      const view = inner.view()
      return isSaid ? { ...view, kept: { ...view.kept, replicas: copies } } : view
    },
    keep: (settings) => {
      isSaid &&= settings.replicas === copies
      inner.keep(isSaid ? { ...settings, replicas: inner.view().kept.replicas } : settings)
    }
  }
}

class JsonSettingsFile implements SettingsFile {
  #kept: SavedSettings
  readonly #file: string | null
  #problem: string | null

  constructor(kept: SavedSettings, file: string | null, problem: string | null) {
    this.#kept = kept
    this.#file = file
    this.#problem = problem
  }

  view(): SettingsView {
    const kept = this.#kept
    const file = this.#file
    const problem = this.#problem
    return { kept, defaults: DEFAULT_SAVED_SETTINGS, file, problem }
  }

  keep(settings: SavedSettings): void {
    if (this.#file !== null) write(this.#file, { format: FORMAT, version: VERSION, ...settings })
    this.#kept = settings
    this.#problem = null
  }
}

function parse(text: string): SavedSettings {
  const { format: _format, version: _version, ...found } = readBySchema(fileSchema, text)
  const said = Object.entries(found).filter(([, value]) => value !== undefined)
  return { ...DEFAULT_SAVED_SETTINGS, ...Object.fromEntries(said) }
}

/** Moves a bad file out of the way without losing it; says where it is now. */
function parkRing(file: string, reason: string): string {
  let place = file.replace(/\.json$/, '.bad.json')
  for (let i = 2; existsSync(place); i++) place = file.replace(/\.json$/, `.bad-${i}.json`)
  try {
    renameSync(file, place)
    return `settings file set aside as ${place}: ${reason}`
  } catch (cause) {
    return `settings file not understood: ${reason}; and not set aside: ${messageOf(cause)}`
  }
}

function write(file: string, content: object): void {
  try {
    writeWhole(file, `${JSON.stringify(content, null, 2)}\n`)
  } catch (cause) {
    throw new LabFailure('unavailable', `settings not kept: ${messageOf(cause)}`, { cause })
  }
}
