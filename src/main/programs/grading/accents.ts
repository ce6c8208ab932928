/** macOS may store an accent apart from its letter. Linux then does not find the file by the name that a program writes. */
import { existsSync } from 'node:fs'
import { join, posix } from 'node:path'
import { renameOver } from '../../util/rename-over.mjs'
import { Sources } from './candidates'
import { ownFiles } from './folder-copy'

const composed = (path: string): string => posix.join(posix.dirname(path), posix.basename(path).normalize())
/** Without its type, as an import writes it. */
const nameOf = (path: string): string => posix.parse(path).name

/** The files and folders that cannot be opened by their composed names, each before its parent. */
function decomposedAmong(root: string, files: readonly string[]): string[] {
  const paths = files.flatMap((file) => file.split('/').map((_, i, parts) => parts.slice(0, i + 1).join('/')))
  return [...new Set(paths)]
    .filter((path) => composed(path) !== path && !existsSync(join(root, composed(path))))
    .sort((a, b) => b.length - a.length)
}

/** Whether the code in `folder` writes a name only with composed accents, and so cannot run in place. */
export function needsComposedAccents(folder: string, files: readonly string[], sources: Sources): boolean {
  return decomposedAmong(folder, files)
    .map(nameOf)
    .some((name) => sources.codeMentions(name.normalize()) && !sources.codeMentions(name))
}

/**
 * Composes the names in the copy `root`, as unpacking does, and lists its own files. A name stays if a file, a command
 * or one of `linkTargets` uses it as it is, and nothing uses the composed one.
 */
export function composeAccents(root: string, commands: readonly string[], linkTargets: readonly string[]): string[] {
  const files = ownFiles(root)
  const sources = new Sources(root, files, [])
  const isUsed = (name: string): boolean =>
    [...commands, ...linkTargets].some((text) => text.includes(name)) || sources.mentions(name)
  const renamed = decomposedAmong(root, files).filter(
    (path) => isUsed(nameOf(path).normalize()) || !isUsed(nameOf(path))
  )
  for (const path of renamed) renameOver(join(root, path), join(root, composed(path)))
  return renamed.length === 0 ? files : ownFiles(root)
}
