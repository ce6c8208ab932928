/**
 * Saves the settings between runs in one JSON file, which is validated on reading. Users edit it, so comments and
 * trailing commas are accepted and preserved.
 */
import { existsSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { applyEdits, modify } from 'jsonc-parser'
import { z } from 'zod'
import { MAX_SETTINGS_BYTES } from '../../shared/limits'
import { DEFAULT_SAVED_SETTINGS, type SavedSettings, settingsFields } from '../../shared/api/settings'
import { messageOf } from '../../shared/util/errors'
import { quoted, wholeText } from '../../shared/util/text'
import { plural } from '../../shared/util/words'
import { readBySchema, readCommented } from '../util/commented-json'
import { readTextFileSync } from '../util/regular-file'
import { writeWhole } from '../util/write-whole'
import { LabFailure } from '../host/failure'
import { type SettingsFile, SettingsStore } from './settings-store'

const FILE = 'settings.json'
const FORMAT = 'torus-lab-settings'
const VERSION = 1
const MAX_LISTED = 5

/** Every field is optional, so that a file written by hand needs only the settings that it changes. */
const fileFields = { format: z.literal(FORMAT), version: z.literal(VERSION), ...settingsFields }
const fileSchema = z.object(fileFields).partial()

interface Content {
  /** Null if there is no usable file. */
  readonly text: string | null
  readonly settings: SavedSettings
  readonly problem: string | null
}

/** Opens a folder's settings. The view reports unknown names, and an unreadable file, which is quarantined. */
export function openSettings(folder: string): SettingsFile {
  const file = join(folder, FILE)
  const { settings, problem } = read(file)
  return new SettingsStore(settings, { file, write: (next, before) => write(file, next, before) }, problem)
}

function read(file: string): Content {
  try {
    const text = wholeText(readTextFileSync(file, MAX_SETTINGS_BYTES))
    const { format: _format, version: _version, ...found } = readBySchema(fileSchema, text)
    const present = Object.entries(found).filter(([, value]) => value !== undefined)
    const settings = { ...DEFAULT_SAVED_SETTINGS, ...Object.fromEntries(present) }
    return { text, settings, problem: unknownNames(file, text) }
  } catch (cause) {
    const isMissing = ['ENOENT', 'ENOTDIR'].includes((cause as NodeJS.ErrnoException).code ?? '')
    const problem = isMissing ? null : quarantine(file, messageOf(cause))
    return { text: null, settings: DEFAULT_SAVED_SETTINGS, problem }
  }
}

/** An unknown name may be a typo or a setting of a later version, so it is reported but stays in the file. */
function unknownNames(file: string, text: string): string | null {
  const { value, positionOf } = readCommented(text)
  const known = Object.keys(fileFields)
  const unknown = Object.keys(value as object).filter((name) => !known.includes(name))
  if (unknown.length === 0) return null
  const described = unknown.slice(0, MAX_LISTED).map((name) => {
    const meant = known.find((one) => one.toLowerCase() === name.toLowerCase().replaceAll(/[-_ ]/g, ''))
    const hint = meant === undefined ? '' : `; did you mean "${meant}"?`
    return `${quoted(name)} (line ${positionOf([name]).line}${hint})`
  })
  if (unknown.length > MAX_LISTED) described.push(`and ${unknown.length - MAX_LISTED} more`)
  return `${plural(unknown.length, 'unknown setting')} ignored in ${file}: ${described.join(', ')}`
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

/** Edits only the changed values, so that comments and edits made since the start survive. Returns the file's problem. */
function write(file: string, next: SavedSettings, before: SavedSettings): string | null {
  const { text, problem } = read(file)
  try {
    // An invalid file that could not be set aside must not be overwritten.
    if (text === null && problem !== null && existsSync(file)) throw new Error(problem)
    const fresh = `${JSON.stringify({ format: FORMAT, version: VERSION, ...next }, null, 2)}\n`
    const changed = Object.entries(next).filter(([name, value]) => before[name as keyof SavedSettings] !== value)
    writeWhole(file, text === null ? fresh : changed.reduce(withValue, text))
  } catch (cause) {
    throw new LabFailure('unavailable', `settings not saved: ${messageOf(cause)}`, { cause })
  }
  return problem
}

function withValue(text: string, [name, value]: [string, unknown]): string {
  // A new name goes first: at the end it would take over the comment of the last line.
  const options = { formattingOptions: { insertSpaces: true, tabSize: 2 }, getInsertionIndex: () => 0 }
  return applyEdits(text, modify(text, [name], value, options))
}
