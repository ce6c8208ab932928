/** Reads the names of a class as one download of Canvas, and checks that Canvas can have written them all. */
import { extname } from 'node:path'
import { canvasReadings, type DownloadName, formerNames } from './download-names'
import { type Entry, isArchive, stemOf } from './entries'

export interface CanvasItem extends DownloadName {
  readonly entry: Entry
  /** Another possible user id, if the download does not decide. */
  readonly otherId: string | undefined
}

const GROUP_WORD = /(^|_)(team|group|pair)$/
const YEAR = /^20[23]\d$/
const DATE = /^20[23]\d(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])$/
/** More files than this, in a download of one user, may be those of a class. */
const MAX_LONE_FILES = 8

export const isMost = (some: readonly unknown[], all: readonly unknown[]): boolean => some.length > all.length / 2
const distinct = <T>(all: readonly T[], keyOf: (one: T) => unknown): number => new Set(all.map(keyOf)).size
/** Canvas counts ids upwards, so those of one assignment's files have the same magnitude. */
const isNear = (a: number, b: number): boolean => a > 0 && a <= 2 * b && b <= 2 * a
const userOf = ({ student }: DownloadName): string => `${student.name}_${student.id}`

/** The items that share a key, in the order of their first ones. */
export const groupBy = <T>(all: readonly T[], keyOf: (one: T) => unknown): [T, ...T[]][] =>
  [...Map.groupBy(all, keyOf).values()] as [T, ...T[]][]

/** The entries whose names have Canvas's form, each with the reading that fits the others. */
export function canvasItems(entries: readonly Entry[]): CanvasItem[] {
  const all = entries.map((entry) => ({ entry, readings: canvasReadings(entry.name) }))
  const certain = all.flatMap(({ entry, readings }) =>
    readings.length === 1 && entry.kind !== 'folder' ? readings : []
  )
  const open = all.map(({ readings }) => readings).filter((readings) => readings.length > 1)
  const items = all.flatMap(({ entry, readings }): CanvasItem[] => {
    const [first, other] = readings.length > 1 ? narrow(readings, certain, open) : readings
    return first === undefined ? [] : [{ entry, ...first, otherId: other?.student.id }]
  })
  // Canvas writes no folders, but a teacher may have unpacked an archive beside the other files.
  const files = items.filter(({ entry }) => entry.kind !== 'folder')
  const fits = (one: CanvasItem): boolean =>
    files.some((file) => userOf(file) === userOf(one) || isNear(file.upload, one.upload))
  return items.filter((one) => one.entry.kind !== 'folder' || files.length === 0 || fits(one))
}

/** The likeliest readings of a name. `certain` has the names with one reading, and `open` those with several. */
function narrow(
  readings: DownloadName[],
  certain: readonly DownloadName[],
  open: readonly DownloadName[][]
): DownloadName[] {
  const [first] = readings as [DownloadName]
  const { name, id } = first.student
  const firsts = open.map(([one]) => (one as DownloadName).student)
  // A site has more files than users.
  const isPlausible = (one: DownloadName): boolean => one.upload === 0 || one.upload > Number(one.student.id)
  const hasNumberedName = (one: DownloadName): boolean => one !== first && isPlausible(one)
  const tests: ((one: DownloadName) => boolean)[] = [
    // Another file has the same user. Two groups of one name would share their first reading, so that needs proof.
    (one) =>
      [certain, ...(one === first ? [] : open)]
        .flat()
        .some((other) => other.upload !== one.upload && userOf(other) === userOf(one)),
    // The id is not that of another user.
    ({ student }) => !certain.some((other) => other.student.id === student.id && other.student.name !== student.name),
    (one) => hasNumberedName(one) && GROUP_WORD.test(name),
    (one) => certain.some((other) => isNear(other.upload, one.upload)),
    // `red_1` and `red_2` are groups.
    (one) => hasNumberedName(one) && firsts.some((other) => other.name === name && other.id !== id),
    isPlausible,
    (one) => hasNumberedName(one) && certain.some((other) => isNear(Number(other.student.id), Number(one.student.id))),
    (one) => hasNumberedName(one) && id.length < 3 && one.student.id.length >= 3,
    // All students began their file names with a number.
    (one) => one === first && id.length > 3 && certain.length === 0 && distinct(firsts, (other) => other.name) > 2
  ]
  // From the strongest evidence to the weakest. A test that no reading passes says nothing.
  return tests.reduce((left, test) => (left.length > 1 && left.some(test) ? left.filter(test) : left), readings)
}

/** The items of each user. */
export const byUser = (items: readonly CanvasItem[]): [CanvasItem, ...CanvasItem[]][] => groupBy(items, userOf)

/** The items whose id also appears with another name. */
export const withSharedId = (items: readonly CanvasItem[]): CanvasItem[] =>
  groupBy(items, ({ student }) => student.id)
    .filter((same) => distinct(same, userOf) > 1)
    .flat()

/** The items that Canvas cannot have written: a user has one name, and each file has its own id and name. */
export function contradictory(items: readonly CanvasItem[]): CanvasItem[] {
  const isImpossible = (own: readonly CanvasItem[]): boolean =>
    groupBy(own, ({ upload }) => upload).some(
      (same) => same[0].upload > 0 && distinct(same, ({ file }) => stemOf(file)) > 1
    ) ||
    // Two files of one name may come from two downloads.
    groupBy(own, ({ file }) => file).some((same) => distinct(same, ({ upload }) => upload) > 2)
  return [...new Set([...withSharedId(items), ...byUser(items).filter(isImpossible).flat()])]
}

/** Whether the items of one user could each be the submission of another student. */
export function mayBeSeveral(own: readonly CanvasItem[], programFiles: readonly string[]): boolean {
  const uploads = groupBy(own, ({ upload }) => upload).map(([one]) => one)
  if (distinct(uploads, ({ file }) => file) < uploads.length) return true
  const restored = ({ file }: CanvasItem): string => formerNames(file).at(-1) ?? file
  const archives = uploads.filter(({ entry, file }) => entry.kind === 'folder' || isArchive(file))
  const sources = uploads.filter(({ file }) => programFiles.some((name) => extname(name) === extname(file)))
  const hasProgram = sources.some((one) => programFiles.includes(restored(one)))
  const prefixed = sources.filter((one) => programFiles.some((name) => restored(one).endsWith(name)))
  return (
    distinct(archives, restored) + (hasProgram ? 1 : distinct(prefixed, restored) || distinct(sources, restored)) > 1
  )
}

/** Why the items may not be a download of Canvas, or may be misread; null if nothing says so. */
export function doubtAbout(items: readonly CanvasItem[], programFiles: readonly string[]): string | null {
  const users = byUser(items)
  const about = (some: readonly CanvasItem[], what: string): string | null =>
    some[0] === undefined ? null : `${some[0].entry.name} ${what}`
  const ifMost = (some: readonly CanvasItem[]): readonly CanvasItem[] => (isMost(some, items) ? some : [])
  const undecided = items.filter(({ otherId }) => otherId !== undefined)
  const crowded = users.filter(
    (own) => mayBeSeveral(own, programFiles) || (users.length === 1 && own.length > MAX_LONE_FILES)
  )
  // The members of a group share the group's files.
  const shared = groupBy(items, ({ upload }) => upload).filter(
    (same) => same[0].upload > 0 && distinct(same, userOf) > 1
  )
  const isYear = (numberOf: (one: CanvasItem) => number) => (one: CanvasItem) =>
    YEAR.test(String(numberOf(one))) &&
    !items.some((other) => numberOf(other) !== numberOf(one) && isNear(numberOf(other), numberOf(one)))
  const years = [isYear(({ upload }) => upload), isYear(({ student }) => Number(student.id))].flatMap((is) =>
    items.filter(is)
  )
  const dated = items.filter(({ student, upload }) => DATE.test(student.id) || DATE.test(String(upload)))
  const hasOneName =
    users.length > 2 && items[0]?.student.name !== '' && distinct(items, ({ student }) => student.name) === 1
  return (
    about(contradictory(items), 'has the form of Canvas, but its ids contradict those of another file') ??
    about(undecided, `may be from Canvas user ${undecided[0]?.student.id} or ${undecided[0]?.otherId}`) ??
    about(isMost(crowded, users) ? crowded.flat() : [], 'and similar files may be from one student or from several') ??
    about(ifMost(shared.flat()), 'has the form of Canvas, but other students have the same file id') ??
    about([...years, ...ifMost(dated)], 'has the form of Canvas, but one of its ids looks like a year or a date') ??
    about(hasOneName ? items : [], 'has the form of Canvas, but all students have the same name') ??
    about(ifMost(items.filter(({ entry }) => entry.kind === 'folder')), 'has the form of Canvas, but is a folder') ??
    about(ifMost(items.filter(({ student }) => /[A-Z]/.test(student.name))), 'has the form of Canvas, but has capitals')
  )
}
