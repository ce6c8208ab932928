/** Tells what a file is meant to be. Its reader then validates it, so a damaged file gets that reader's error. */

export type FileKind = 'snapshot' | 'lesson' | 'scenario' | 'keys' | 'program' | 'unknown'

/** The first that matches decides. A recording is a snapshot followed by more lines. */
const MARKERS: readonly (readonly [RegExp, FileKind])[] = [
  [/"format"\s*:\s*"torus-lab-snapshot"/, 'snapshot'],
  [/"format"\s*:\s*"torus-lab-lesson"|"frames"\s*:\s*\[/, 'lesson'],
  [/"steps"\s*:\s*\[/, 'scenario']
]

/** Fields that mark a snapshot whose `format` is damaged, or comes after its events because a tool sorted the fields. */
const SNAPSHOT_FIELD = /"exportedAt"\s*:|"clock"\s*:\s*\{\s*"(paused|rate)"/

/** A JSON string, and the bracket after it if it names an object or a list. The text may end inside the string. */
const STRING = /("[^"\\]*(?:\\.[^"\\]*)*"?)(?:\s*:\s*([[{]))?/g

/** If the text is a JSON object, its first field that holds an object or a list, as a key file's must not. */
export function nestedValue(head: string): { quotedKey: string; type: 'an object' | 'a list' } | null {
  if (!/^\s*\{/.test(head)) return null
  for (const [, quotedKey = '', bracket] of head.matchAll(STRING))
    if (bracket !== undefined) return { quotedKey, type: bracket === '{' ? 'an object' : 'a list' }
  return null
}

/** The kind of a file, from its name and the start of its text. */
export function fileKind(name: string, head: string): FileKind {
  if (/\.py(\.txt)?$/i.test(name)) return 'program'
  // The import refuses a workbook, but says how to save it.
  if (/\.(csv|tsv|tab|xlsx?|ods|numbers)$/i.test(name)) return 'keys'
  if (/\.torus( ?\(\d+\))?\.json$/i.test(name)) return 'snapshot'
  if (/^\s*\[\s*[{\]]/.test(head)) return 'keys'
  if (/^\s*[{/]/.test(head)) {
    const marked = MARKERS.find(([marker]) => marker.test(head))
    if (marked !== undefined) return marked[1]
    if (/^\s*\{\s*"/.test(head)) {
      if (nestedValue(head) === null) return 'keys'
      if (SNAPSHOT_FIELD.test(head)) return 'snapshot'
      if (!/\.jsonc$/i.test(name)) return 'keys'
    }
  }
  if (/\.jsonc$/i.test(name)) return 'scenario'
  if (/\.json$/i.test(name)) return 'snapshot'
  return /\.txt$/i.test(name) ? 'keys' : 'unknown'
}
