/** Turns the groups of a class into named submissions. */
import { basename, dirname, relative, sep } from 'node:path'
import type { Student } from './download-names'
import { isClassFile } from './earlier-output'
import { listFolder, reasonOf, stemOf } from './entries'
import type { Group, Item, Layout } from './layout'
import type { Upload } from './restore-names'
import { safeName } from './unpack'

export interface Submission {
  /** Unique among the submissions, and safe as a file name. */
  readonly name: string
  readonly student: Student | null
  /** The latest upload first. */
  readonly entries: readonly Upload[]
  /** Set if the submission is one folder on the disk. */
  readonly folder: string | null
  /** Whether the command line names it as a folder. */
  readonly isNamed: boolean
  /** Whether the class has no other submission. */
  readonly isAlone: boolean
  readonly remarks: readonly string[]
}

/** A file name may have 255 bytes. */
const MAX_NAME_BYTES = 240

/** `folders` are the items that the command line names as folders. Their names are their paths below a common parent. */
export function submissionsOf({ groups, doubt }: Layout, folders: readonly string[] = []): Submission[] {
  const folderNames = namesBelowParent(folders)
  const taken = new Set<string>()
  return groups.map((group) => {
    const { student, items, remark } = group
    const [{ entry, file }] = items
    const isFolder = entry.kind === 'folder' && items.length === 1
    const given = folderNames.get(entry.path ?? '')
    // A download may lie beside its unpacked copy.
    const isCopy = (item: Item, i: number): boolean =>
      student?.platform === 'canvas' && item.entry.name === items[i - 1]?.entry.name
    return {
      name: uniqueName(given ?? safeName(nameOf(group, doubt === null)), taken),
      student: doubt === null ? student : null,
      entries: items.filter((item, i) => !isCopy(item, i)).flatMap(uploadsOf),
      folder: isFolder && (file === '' || given !== undefined) ? (entry.path ?? null) : null,
      isNamed: given !== undefined,
      isAlone: groups.length === 1,
      remarks: remark === undefined ? [] : [remark]
    }
  })
}

function nameOf({ student, items: [{ entry }, ...others] }: Group, isCertain: boolean): string {
  if (student !== null && (isCertain || others.length > 0)) return [student.name, student.id].filter(Boolean).join('_')
  return entry.kind === 'file' ? stemOf(entry.name) : entry.name
}

function uploadsOf({ entry, file, formerNames = [] }: Item): readonly Upload[] {
  try {
    return entry.kind === 'folder' && file === '' ? listFolder(entry) : [{ ...entry, name: file, formerNames }]
  } catch (cause) {
    return [{ name: entry.name, kind: 'refused', reason: reasonOf(cause) }]
  }
}

function namesBelowParent(folders: readonly string[]): Map<string, string> {
  let parent = dirname(folders[0] ?? '')
  const isBelow = (folder: string): boolean => !['..', ''].includes(relative(parent, folder).split(sep)[0] ?? '')
  while (!folders.every(isBelow) && dirname(parent) !== parent) parent = dirname(parent)
  const pathName = (folder: string): string =>
    relative(parent, folder).replaceAll(/[\p{Cc}\\/:]/gu, '-') || basename(folder) || 'submission'
  return new Map(folders.map((folder) => [folder, pathName(folder)]))
}

/** File systems may ignore case. */
function uniqueName(wanted: string, taken: Set<string>): string {
  const chars = [...wanted.slice(0, MAX_NAME_BYTES)]
  while (Buffer.byteLength(chars.join('')) > MAX_NAME_BYTES) chars.pop()
  const base = chars.join('')
  let name = base
  for (let n = 2; taken.has(name.toLowerCase()) || isClassFile(name.toLowerCase()); n++) name = `${base}-${n}`
  taken.add(name.toLowerCase())
  return name
}
