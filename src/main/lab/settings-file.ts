/**
 * Saves the settings between runs in one JSON file, which is replaced whole and validated on reading. Users edit it, so
 * comments and trailing commas are accepted.
 */
import { existsSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { MAX_SETTINGS_BYTES } from '../../shared/limits'
import { DEFAULT_SAVED_SETTINGS, type SavedSettings, settingsFields } from '../../shared/api/settings'
import { messageOf } from '../../shared/util/errors'
import { readBySchema } from '../util/commented-json'
import { readTextFileSync } from '../util/regular-file'
import { writeWhole } from '../util/write-whole'
import { LabFailure } from '../host/failure'
import { type SettingsFile, SettingsStore } from './settings-store'

const FILE = 'settings.json'
const FORMAT = 'torus-lab-settings'
const VERSION = 1

/** Missing fields take their defaults, so that a later version can add fields. */
const fileSchema = z.object({
  format: z.literal(FORMAT),
  version: z.literal(VERSION),
  ...z.object(settingsFields).partial().shape
})

/** Opens a folder's settings. An unreadable file is quarantined, and the view reports that. */
export function openSettings(folder: string): SettingsFile {
  const file = join(folder, FILE)
  const target = { file, write: (saved: SavedSettings) => write(file, { format: FORMAT, version: VERSION, ...saved }) }
  try {
    return new SettingsStore(parse(readTextFileSync(file, MAX_SETTINGS_BYTES)), target, null)
  } catch (cause) {
    const isMissing = (cause as NodeJS.ErrnoException).code === 'ENOENT'
    return new SettingsStore(DEFAULT_SAVED_SETTINGS, target, isMissing ? null : quarantine(file, messageOf(cause)))
  }
}

function parse(text: string): SavedSettings {
  const { format: _format, version: _version, ...found } = readBySchema(fileSchema, text)
  const present = Object.entries(found).filter(([, value]) => value !== undefined)
  return { ...DEFAULT_SAVED_SETTINGS, ...Object.fromEntries(present) }
}

/** Renames a bad file instead of deleting it. Returns a message with its new path. */
function quarantine(file: string, reason: string): string {
  let target = file.replace(/\.json$/, '.bad.json')
  for (let i = 2; existsSync(target); i++) target = file.replace(/\.json$/, `.bad-${i}.json`)
  try {
    renameSync(file, target)
    return `settings file set aside as ${target}: ${reason}`
  } catch (cause) {
    return `settings file is invalid: ${reason}; it could not be set aside: ${messageOf(cause)}`
  }
}

function write(file: string, content: object): void {
  try {
    writeWhole(file, `${JSON.stringify(content, null, 2)}\n`)
  } catch (cause) {
    throw new LabFailure('unavailable', `settings not saved: ${messageOf(cause)}`, { cause })
  }
}
