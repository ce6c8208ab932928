/** Keeps a folder of grades from other accounts, but not from the teacher who runs `grade` through `sudo`. */
import { constants, existsSync, lchownSync, lstatSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { makePrivateFolders } from '../../util/make-folders'
import { writeError } from '../../util/write-whole'

interface Owner {
  readonly uid: number
  readonly gid: number
}

/** Creates a private folder and its missing parents, which under `sudo` belong to the calling user. Throws FileError. */
export function makeGradesFolder(folder: string): void {
  const missing: string[] = []
  for (let path = resolve(folder); !existsSync(path) && path !== dirname(path); path = dirname(path)) missing.push(path)
  try {
    makePrivateFolders(folder)
  } catch (cause) {
    throw writeError(folder, cause)
  }
  const caller = sudoCaller()
  if (caller !== null) for (const path of missing) give(path, caller)
}

/** Under `sudo`, gives the calling user those of root's paths that are in a folder of that user. List parents first. */
export function giveToCaller(paths: readonly string[]): void {
  const caller = sudoCaller()
  if (caller === null) return
  for (const path of paths)
    if (existsSync(path) && lstatSync(path).uid === 0 && statSync(dirname(path)).uid === caller.uid) give(path, caller)
}

/** Whether root has written a file for someone who cannot read it: the caller of `sudo`, or the owner of its folder. */
export function isOnlyForRoot(path: string): boolean {
  if (process.getuid?.() !== 0 || !existsSync(path)) return false
  const stats = statSync(path)
  const isRoots = stats.isFile() && stats.uid === 0 && (stats.mode & (constants.S_IRGRP | constants.S_IROTH)) === 0
  return isRoots && (sudoCaller() !== null || statSync(dirname(path)).uid !== 0)
}

function sudoCaller(): Owner | null {
  const [uid, gid] = [Number(process.env['SUDO_UID']), Number(process.env['SUDO_GID'])]
  return process.getuid?.() === 0 && uid > 0 && gid >= 0 ? { uid, gid } : null
}

function give(path: string, { uid, gid }: Owner): void {
  try {
    lchownSync(path, uid, gid)
  } catch {
    // A file system such as exFAT has no owners, which must not cost the grades.
  }
}
