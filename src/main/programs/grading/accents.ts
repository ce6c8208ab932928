/** macOS may store an accent apart from its letter. Linux then does not find the file by the name that a program writes. */
import { existsSync, rmSync, symlinkSync } from 'node:fs'
import { dirname, join, posix, relative } from 'node:path'
import { renameOver } from '../../util/rename-over.mjs'
import { Sources } from './candidates'
import { isDocument } from './entries'
import { type Copy, linkTypeFor, ownFiles } from './folder-copy'

const composed = (path: string): string => posix.join(posix.dirname(path), posix.basename(path).normalize())
const withParents = (path: string): string[] => path.split('/').map((_, i, parts) => parts.slice(0, i + 1).join('/'))

/** An import leaves out the type of a file. A document is not imported, and its name is often an ordinary word. */
function nameOf(path: string): string {
  const { base, name } = posix.parse(path)
  return isDocument(base) ? base : name
}

/** The paths and their parents that cannot be opened by their composed names, each before its parent. */
const decomposedAmong = (root: string, paths: readonly string[]): string[] =>
  [...new Set(paths.flatMap(withParents))]
    .filter((path) => composed(path) !== path && !existsSync(join(root, composed(path))))
    .sort((a, b) => b.length - a.length)

/** Whether the code in `folder` writes a name only with composed accents, and so cannot run in place. */
export function needsComposedAccents(folder: string, files: readonly string[], sources: Sources): boolean {
  return decomposedAmong(folder, files)
    .map(nameOf)
    .some((name) => sources.codeMentions(name.normalize()) && !sources.codeMentions(name))
}

/**
 * Composes the names in the copy at `root`, as unpacking does, and lists its own files. A name stays if a file or a
 * command uses it as it is, and nothing uses the composed one.
 */
export function composeAccents(root: string, { files, folders, links }: Copy, commands: readonly string[]): string[] {
  const own = ownFiles(root)
  const sources = new Sources(root, own, [])
  const isUsed = (name: string): boolean => commands.some((text) => text.includes(name)) || sources.mentions(name)
  const renamed = new Set(
    decomposedAmong(root, [...files, ...folders, ...links.keys()]).filter(
      (path) => isUsed(nameOf(path).normalize()) || !isUsed(nameOf(path))
    )
  )
  const afterRenaming = (path: string): string =>
    join(root, ...withParents(path).map((part) => posix.basename(renamed.has(part) ? composed(part) : part)))
  for (const path of renamed) renameOver(join(root, path), join(root, composed(path)))
  for (const [link, target] of links) {
    if (!withParents(target).some((part) => renamed.has(part))) continue
    const [from, to] = [afterRenaming(link), afterRenaming(target)]
    rmSync(from)
    symlinkSync(relative(dirname(from), to) || '.', from, linkTypeFor(to))
  }
  return renamed.size === 0 ? own : ownFiles(root)
}
