/** Recognizes what earlier runs of `grade` wrote, in any release. */
import { join } from 'node:path'
import { readTextOrNull } from '../../util/regular-file'
import { PLATFORMS } from './download-names'
import { diskEntry, type Entry, isDocument, listFolder } from './entries'

/** The files that `grade` writes beside the submissions' folders. */
export const CLASS_FILES = ['grades.csv', ...PLATFORMS.map((one) => `${one}.csv`), 'junit.xml', 'index.html']

/** The first lines of a page, as every release has written them. */
const HEAD = ['^<!doctype html>', '<html .*', '<meta http-equiv="content-security-policy".*', '<meta [^>]*>'].join(
  '\\r?\\n'
)
const pageTitled = (title: string): RegExp => new RegExp(`${HEAD}<title>${title}</title>`)
export const CLASS_PAGE = pageTitled('Grades')
export const STUDENT_PAGE = pageTitled('[^<]*: (needs attention|[\\d.]+ of [\\d.]+ points)')

/** Recordings, Gradescope's results, and what a spreadsheet saves beside a table. */
const OTHER_OUTPUT = /^(level-\d+\.torus|results)\.json$|(grades|canvas|moodle).*\.(csv#?|xlsx?|ods|numbers)$/
/** Bounds the search, since symbolic links may form a loop. */
const MAX_DEPTH = 2

/** Whether a name is one of `CLASS_FILES`, or that of a kept copy. */
export const isClassFile = (name: string): boolean => CLASS_FILES.includes(name.replace(/(\.\d+)?\.old$/, ''))

/** The names of the folders in `out` that have a student's page, other than `current`. */
export function earlierFolders(out: string, current: readonly string[]): string[] {
  // File systems may ignore case.
  const keyOf = (name: string): string => name.normalize().toLowerCase()
  const written = new Set(current.map(keyOf))
  const others = entriesOf(diskEntry(out)).filter(({ name }) => !written.has(keyOf(name)))
  return others.filter((entry) => hasPage(entry, STUDENT_PAGE)).map(({ name }) => name)
}

/**
 * Whether a folder on the disk holds nothing but grades. A student may hand in the grades of a trial run with a program
 * or a report. Documents among the grades of several students are the teacher's notes.
 */
export function isOutputFolder(folder: Entry, depth = 0): boolean {
  const entries = depth > MAX_DEPTH ? [] : entriesOf(folder)
  const students = entries.filter((entry) => hasPage(entry, STUDENT_PAGE)).length
  const isOutput = ({ kind, name }: Entry): boolean =>
    kind === 'file' && (isClassFile(name) || OTHER_OUTPUT.test(name) || (students > 1 && isDocument(name)))
  const holdsOutput = (entry: Entry): boolean => (entry.kind === 'folder' ? entriesOf(entry) : [entry]).every(isOutput)
  // A stopped run, and release 0.3.0, write no page for the class.
  if (hasPage(folder, CLASS_PAGE) || students > 0) return entries.every(holdsOutput)
  return entries.length > 0 && entries.every((entry) => isOutputFolder(entry, depth + 1))
}

const hasPage = ({ kind, path }: Entry, page: RegExp): boolean =>
  kind === 'folder' && path !== undefined && page.test(readTextOrNull(join(path, 'index.html')) ?? '')

function entriesOf(entry: Entry): readonly Entry[] {
  try {
    return entry.kind === 'folder' ? listFolder(entry) : []
  } catch {
    // Grading the folder reports the error.
    return []
  }
}
