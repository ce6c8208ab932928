/** Writes files atomically: completely or not at all, even if the disk fails. */
import {
  closeSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  openSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync
} from 'node:fs'
import { randomBytes } from 'node:crypto'
import { dirname, join, resolve } from 'node:path'
import { makeFolders, makePrivateFolders } from './make-folders'
import { FileError } from './regular-file'
import { renameOver } from './rename-over.mjs'

/** Messages for system error codes. */
const REFUSALS: Readonly<Record<string, string>> = {
  ENOSPC: 'no space left on the disk',
  EDQUOT: 'no space left in the quota',
  EROFS: 'file system is read-only',
  EACCES: 'not allowed to write',
  EPERM: 'not allowed to write',
  EISDIR: 'is a folder',
  ENOENT: 'no such folder',
  ENOTDIR: 'no such folder',
  EEXIST: 'file exists',
  EFBIG: 'file is too large for its file system',
  EIO: 'disk failed',
  ENAMETOOLONG: 'name is too long'
}

/**
 * Replaces one of the program's own files. A reader sees the old or the new content, never a part. Anything at the path
 * that is not a regular file is replaced, not written to. Throws FileError and leaves the old file intact.
 */
export function writeWhole(file: string, text: string): void {
  withFileError(file, () => {
    makePrivateFolders(dirname(file))
    replace(file, Buffer.from(text), 0o600)
  })
}

/**
 * Writes a file that the user named, in the same way, but follows symbolic links, preserves the permissions, and writes
 * directly to a pipe or device. With `isPrivate`, only the user can read a new file or folder. Throws FileError.
 */
export function writeNamed(
  file: string,
  content: string | Buffer,
  { makesFolder = false, isPrivate = false } = {}
): void {
  withFileError(file, () => {
    const make = isPrivate ? makePrivateFolders : makeFolders
    if (makesFolder) make(dirname(file))
    const bytes = typeof content === 'string' ? Buffer.from(content) : content
    const before = statSync(file, { throwIfNoEntry: false })
    if (before === undefined) replace(missingTarget(file), bytes, isPrivate ? 0o600 : 0o666)
    else if (before.isFile()) replaceExisting(realpathSync(file), bytes, before)
    else writeFileSync(file, bytes)
  })
}

/** Whether the path itself is a symbolic link, with or without a target. */
export const isSymbolicLink = (path: string): boolean =>
  lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true

/** The path at which to create a missing file: the end of its chain of links, which `realpathSync` does not resolve. */
function missingTarget(file: string): string {
  return isSymbolicLink(file) ? missingTarget(resolve(realpathSync(dirname(file)), readlinkSync(file))) : file
}

/** Creates a file; `isSecret` makes it private to the owner. Throws FileError, with `EEXIST` if the file exists. */
export function writeNew(file: string, text: string, isSecret = false): void {
  withFileError(file, () => {
    const handle = openSync(file, 'wx', isSecret ? 0o600 : 0o666)
    try {
      fill(handle, Buffer.from(text))
    } catch (cause) {
      rmSync(file, { force: true })
      throw cause
    }
  })
}

/** Writes a temporary file in the same folder, syncs it, and renames it over `file`. */
function replace(file: string, bytes: Buffer, mode: number, prepare?: (handle: number) => void): void {
  const fresh = join(dirname(file), `.${randomBytes(6).toString('hex')}.new`)
  try {
    const handle = openSync(fresh, 'wx', mode)
    fill(handle, bytes, prepare)
    renameOver(fresh, file)
  } catch (cause) {
    try {
      rmSync(fresh, { force: true })
    } catch {
      // If the folder itself is the problem, there is nothing to remove.
    }
    throw cause
  }
}

/** Errors that mean that the temporary file cannot be created or renamed, so the file is written in place. */
const IN_PLACE: ReadonlySet<string> = new Set(['EACCES', 'EPERM', 'EBUSY', 'EXDEV'])

function replaceExisting(file: string, bytes: Buffer, { uid, gid, mode }: Stats): void {
  try {
    replace(file, bytes, 0o600, (handle) => {
      const { uid: ours, gid: group } = fstatSync(handle)
      if (ours !== uid || group !== gid) fchownSync(handle, uid, gid)
      fchmodSync(handle, mode & 0o777)
    })
  } catch (cause) {
    if (!IN_PLACE.has((cause as NodeJS.ErrnoException).code ?? '')) throw cause
    const before = readFileSync(file)
    try {
      fill(openSync(file, 'w'), bytes)
    } catch (failed) {
      // Restore the old content, whose space is free again.
      if ((failed as NodeJS.ErrnoException).syscall !== 'open') fill(openSync(file, 'w'), before)
      throw failed
    }
  }
}

/** Writes, syncs and closes. A full disk may not be reported until then. */
function fill(handle: number, bytes: Buffer, prepare: (handle: number) => void = () => undefined): void {
  try {
    prepare(handle)
    writeFileSync(handle, bytes)
    fsyncSync(handle)
    const { size } = fstatSync(handle)
    if (size !== bytes.length) throw new Error(`only ${size} of ${bytes.length} bytes were written`)
  } finally {
    closeSync(handle)
  }
}

function withFileError(file: string, work: () => void): void {
  try {
    work()
  } catch (cause) {
    throw writeError(file, cause)
  }
}

/** Converts the system error of a write to one that gives the cause and names the file. */
export function writeError(file: string, cause: unknown): FileError {
  const { code = '', message } = cause as NodeJS.ErrnoException
  return new FileError(`${REFUSALS[code] ?? message}: ${file}`, code)
}
