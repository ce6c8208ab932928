/** Decides what the archives in a submission's folder mean for its grade and its build. */
import { existsSync } from 'node:fs'
import { Sources } from './candidates'
import { innermost, type Located } from './locate'
import { isPacked, pathBelow, removeFromCopy } from './unpack'

const folderOf = (root: string, archive: string): string => pathBelow(root, `${archive}.unpacked`)
const within = (archive: string, files: Iterable<string>): string[] =>
  [...files].filter((file) => file.startsWith(`${archive}.unpacked/`))

/** Leaves out those that a command names, as `python app.zip` does. */
export const archivesAmong = (files: readonly string[], named: readonly string[]): string[] =>
  files.filter((file) => isPacked(file) && !named.includes(file))

/**
 * The archives that the program does not run from. If the folder's `own` files have no node, a build or a script may find
 * one among the files of any archive.
 */
export function idleAmong(
  root: string,
  archives: readonly string[],
  own: readonly string[],
  program: Located
): string[] {
  const mayUseAny = program.file === null && archives.some((one) => existsSync(folderOf(root, one)))
  if (mayUseAny && !new Sources(root, own, []).holdNode()) return []
  return archives.filter((archive) => !program.folder.startsWith(folderOf(root, archive)))
}

/** Those of the archives that hold another program, which may be the final one, unless `program` lists it already. */
export function withOtherNodes(
  archives: readonly string[],
  sources: Sources,
  saved: ReadonlySet<string>,
  program: Located
): string[] {
  const own = saved.difference(new Set(archives.flatMap((archive) => within(archive, saved))))
  return archives.filter(
    (one) => within(one, program.unused).length === 0 && sources.holdOtherNode(within(one, saved), own, program.file)
  )
}

/** Removes the unpacked files of the `idle` archives from the copy, because a build may take all sources below its folder. */
export function withoutUnpacked(root: string, idle: readonly string[], program: Located): Located {
  for (const archive of idle) removeFromCopy(folderOf(root, archive))
  return idle.length > 0 && program.file === null ? { ...program, folder: innermost(root, program) } : program
}
