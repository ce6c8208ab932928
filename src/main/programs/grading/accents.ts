/** macOS may store an accent apart from its letter. Linux then does not find the file by the name that a program writes. */
import { existsSync, linkSync, rmSync, statSync, symlinkSync } from 'node:fs'
import { basename, dirname, join, posix, relative } from 'node:path'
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

/** The paths and their parents that cannot be opened by their composed names. */
const decomposedAmong = (root: string, paths: readonly string[]): string[] =>
  [...new Set(paths.flatMap(withParents))].filter(
    (path) => composed(path) !== path && !existsSync(join(root, composed(path)))
  )

/**
 * The Python files and packages that the code names, but cannot import. Python composes the name in an `import`, and
 * looks for it in the folder's listing, so it does not help that macOS opens a file by both names.
 */
function decomposedModules(paths: readonly string[], sources: Sources): string[] {
  const modules = new Set(paths.filter((path) => path.endsWith('.py')).flatMap(withParents))
  const taken = new Set(paths.flatMap(withParents))
  return [...modules].filter((path) => !taken.has(composed(path)) && sources.pythonMentions(nameOf(path)))
}

/** Whether the code in `folder` needs a name with composed accents, and so cannot run in place. */
export function needsComposedAccents(folder: string, files: readonly string[], sources: Sources): boolean {
  const isOnlyComposed = (name: string): boolean =>
    sources.codeMentions(name.normalize()) && !sources.codeMentions(name)
  return decomposedAmong(folder, files).map(nameOf).some(isOnlyComposed) || decomposedModules(files, sources).length > 0
}

/**
 * Composes the names in the copy at `root`, as unpacking does, and lists its own files. A name stays if a file or a
 * command uses it as it is, and nothing uses the composed one. A Python module in use as it is gets both names.
 */
export function composeAccents(root: string, { files, folders, links }: Copy, commands: readonly string[]): string[] {
  const own = ownFiles(root)
  const sources = new Sources(root, own, [])
  const isUsed = (name: string): boolean => commands.some((text) => text.includes(name)) || sources.mentions(name)
  const paths = [...files, ...folders, ...links.keys()]
  const modules = decomposedModules(own, sources)
  const aliased = modules.filter((path) => isUsed(nameOf(path)))
  const others = decomposedAmong(root, paths).filter(
    (path) => isUsed(nameOf(path).normalize()) || !isUsed(nameOf(path))
  )
  // A path is renamed before its parent.
  const renamed = new Set([...modules, ...others].sort((a, b) => b.length - a.length))
  const afterRenaming = (path: string): string =>
    join(root, ...withParents(path).map((part) => posix.basename(renamed.has(part) ? composed(part) : part)))
  for (const path of renamed) renameOver(join(root, path), join(root, composed(path)))
  for (const [link, target] of links) {
    if (!withParents(target).some((part) => renamed.has(part))) continue
    const [from, to] = [afterRenaming(link), afterRenaming(target)]
    rmSync(from)
    symlinkSync(relative(dirname(from), to) || '.', from, linkTypeFor(to))
  }
  // Listed first, so that a second name does not count as a second program.
  const listed = renamed.size === 0 ? own : ownFiles(root)
  for (const path of aliased) addName(afterRenaming(path), posix.basename(path))
  return listed
}

/** On Windows, only hard links and junctions need no privilege. */
function addName(path: string, name: string): void {
  const alias = join(dirname(path), name)
  if (existsSync(alias)) return
  if (statSync(path).isDirectory()) symlinkSync(basename(path), alias, 'junction')
  else linkSync(path, alias)
}
