/** Detects when a student saves the program. */
import { readdirSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { Program } from './node-process'

/** Only sources count, because a run may write logs and build products. */
const SOURCE =
  /\.(py|[cm]?[jt]s|go|rs|java|kts?|scala|c|cc|cpp|h|hpp|cs|fs|rb|php|pl|lua|exs?|erl|hs|ml|clj|swift|zig|dart|jl|sh)$/
const SKIPPED = /^(\.|node_modules$|__pycache__$|target$|build$|venv$)/
const MAX_DEPTH = 4
const MAX_ENTRIES = 2000

/** The newest of the folder's source files and of the files that the command names; null if there is none. */
export function lastSaved({ folder, command }: Program): { file: string; at: number } | null {
  // A command of several parts may itself write the files that it names.
  const files = /[;&|<>]/.test(command) ? [] : command.split(/[\s"']+/)
  let entries = 0
  const visit = (path: string, depth: number): void => {
    for (const entry of attempt(() => readdirSync(join(folder, path), { withFileTypes: true })) ?? []) {
      if (SKIPPED.test(entry.name) || ++entries > MAX_ENTRIES) continue
      if (entry.isDirectory() && depth < MAX_DEPTH) visit(join(path, entry.name), depth + 1)
      else if (SOURCE.test(entry.name)) files.push(join(path, entry.name))
    }
  }
  visit('', 1)
  const saved = files.flatMap((file) => {
    const stat = attempt(() => statSync(resolve(folder, file)))
    return stat?.isFile() === true ? [{ file, at: stat.mtimeMs }] : []
  })
  return saved.sort((a, b) => b.at - a.at)[0] ?? null
}

/** An editor may replace a file or a folder at any moment. */
function attempt<T>(read: () => T): T | null {
  try {
    return read()
  } catch {
    return null
  }
}
