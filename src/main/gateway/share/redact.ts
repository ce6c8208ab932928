/**
 * Removes from updates and replies what viewers must not learn. Any text may quote a path, a token or a value, so every
 * string is cut before its details unless its field is listed here. A new field is therefore cut by default.
 */
import type { ReasonCode } from '../../../shared/model/reasons'

/** What the lab and its presenter allow. */
export interface Disclosure {
  showsValues: boolean
  /** Whether the nodes run a student's program, whose output any error may quote. */
  isProgram: boolean
}

type Fields = Record<string, unknown>

/** Fields that hold names, the lab's own summaries, or the prose of a scenario's author. */
const VERBATIM: ReadonlySet<string> = new Set([
  'key',
  'sample',
  'address',
  'name',
  'title',
  'sentence',
  'short',
  'help',
  'caption',
  'about',
  'shown'
])

/** Events whose `text` describes an action or a fault. */
const DESCRIPTIONS: ReadonlySet<unknown> = new Set(['user', 'fault', 'break'])

const SHOWN_REASONS: ReadonlySet<unknown> = new Set<ReasonCode>(['restarting', 'ring-ended'])

/** Messages put their details last: after a colon, in quotes or brackets, or as a word that contains a slash. */
const DETAILS = /:|["“`{[]|(?:^|\s)(?:'|[^\s:/\\]*[/\\])/

/** A copy of plain data that is fit for viewers. */
export function redact<T>(data: T, disclosure: Disclosure): T {
  return copyOf(data, disclosure) as T
}

/** A message without its details: "data folder cannot be used: /srv/ring" becomes "data folder cannot be used". */
export function withoutDetails(text: string): string {
  const at = text.search(DETAILS)
  return at < 0 ? text : text.slice(0, at).trimEnd() || 'details hidden'
}

function copyOf(data: unknown, disclosure: Disclosure): unknown {
  if (typeof data === 'string') return withoutDetails(data)
  if (typeof data !== 'object' || data === null) return data
  if (Array.isArray(data)) return data.map((item) => copyOf(item, disclosure))
  const copy: Fields = {}
  for (const name of Object.keys(data)) {
    const field = fieldOf(data as Fields, name, disclosure)
    if (field !== undefined) copy[name] = field
  }
  return copy
}

function fieldOf(parent: Fields, name: string, disclosure: Disclosure): unknown {
  const field = parent[name]
  const { showsValues, isProgram } = disclosure
  if (typeof field !== 'string' && typeof field !== 'object') return field
  if (VERBATIM.has(name) && isText(field)) return field
  switch (name) {
    // The contents of a held message can include anything that nodes tell each other.
    case 'fields':
      return {}
    case 'value':
      return showsValues ? field : null
    case 'violation':
      return showsValues ? field : undefined
    // An unmet expectation quotes the value that the scenario found.
    case 'failures':
      return (field as unknown[]).map(() => 'An expectation was not met.')
    case 'text':
      if (typeof field !== 'string') break
      if ('term' in parent) return showsValues ? field : field.replace(/ = .*/s, ' = …')
      if (DESCRIPTIONS.has(parent['type']) && parent['action'] !== 'scenario.end') return field
      return isProgram ? PROGRAM_ERROR : withoutDetails(field)
    case 'error':
    case 'reason':
    case 'why':
      if (isProgram && field !== null && field !== 'timeout') return PROGRAM_ERROR
      break
    // Any other code would tell more than a text without its details does.
    case 'reasonCode':
      return !isProgram && SHOWN_REASONS.has(field) ? field : undefined
    case 'result':
      if (isProgram && parent['ok'] === false) return PROGRAM_ERROR
  }
  return copyOf(field, disclosure)
}

const PROGRAM_ERROR = 'an error that only the presenter sees'

const isText = (field: unknown): boolean =>
  typeof field === 'string' || (Array.isArray(field) && field.every((item) => typeof item === 'string'))
