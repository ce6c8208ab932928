/** Files that this program writes: whole or not at all, whatever the disk does meanwhile. */
import {
  closeSync,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  lstatSync,
  openSync,
  readFileSync,
  realpathSync,
  rmSync,
  type Stats,
  statSync,
  writeFileSync
} from 'node:fs'
import { randomBytes } from 'node:crypto'
import { dirname, join } from 'node:path'
import { makeFolders } from './make-folders'
import { FileError } from './regular-file'
import { renameOver } from './rename-over'

/** What people are told in place of the system's names. */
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
 * Puts a file of this program's own in the place of another: a reader sees the old one or the new one, never a part, and
 * what is no file there is replaced and not written to. Throws FileError with the old one as it was.
 */
export function writeWhole(file: string, text: string): void {
  telling(file, () => {
    makeFolders(dirname(file))
    replace(file, Buffer.from(text), (handle) => fchmodSync(handle, 0o600))
  })
}

/**
 * Writes a file that a person named, in the same way. Links are followed, and the rights of the old file stay; a pipe or a
 * device is written to. Throws FileError.
 */
export function writeNamed(file: string, text: string, { makesFolder = false } = {}): void {
  telling(file, () => {
    if (makesFolder) makeFolders(dirname(file))
    const bytes = Buffer.from(text)
    const before = statSync(file, { throwIfNoEntry: false })
    const isNew = before === undefined && lstatSync(file, { throwIfNoEntry: false }) === undefined
    if (isNew) replace(file, bytes)
    else if (before?.isFile() === true) replaceKept(realpathSync(file), bytes, before)
    else writeFileSync(file, bytes)
  })
}

/** Writes a file that must not be there yet; `isSecret` keeps it from others. Throws FileError, `EEXIST` when there is one. */
export function writeNew(file: string, text: string, isSecret = false): void {
  telling(file, () => {
    const handle = openSync(file, 'wx', isSecret ? 0o600 : 0o666)
    try {
      fill(handle, Buffer.from(text))
    } catch (cause) {
      rmSync(file, { force: true })
      throw cause
    }
  })
}

/** Writes the bytes beside the file, and puts them in its place once all of them are on the disk. */
function replace(file: string, bytes: Buffer, prepare: (handle: number) => void = () => undefined): void {
  const fresh = join(dirname(file), `.${randomBytes(6).toString('hex')}.new`)
  try {
    const handle = openSync(fresh, 'wx')
    fill(handle, bytes, prepare)
    renameOver(fresh, file)
  } catch (cause) {
    try {
      rmSync(fresh, { force: true })
    } catch {
      // Where the folder itself is the trouble, there is nothing to clear away.
    }
    throw cause
  }
}

/** Where nothing can be written beside a file, or the file not be replaced. */
const IN_PLACE: ReadonlySet<string> = new Set(['EACCES', 'EPERM', 'EBUSY', 'EXDEV'])

function replaceKept(file: string, bytes: Buffer, { uid, gid, mode }: Stats): void {
  try {
    replace(file, bytes, (handle) => {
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
      // The room that it had is there again.
      if ((failed as NodeJS.ErrnoException).syscall !== 'open') fill(openSync(file, 'w'), before)
      throw failed
    }
  }
}

/** Writes all of it, sees to it that it is on the disk, and closes. A disk may say only then that it is full. */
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

function telling(file: string, work: () => void): void {
  try {
    work()
  } catch (cause) {
    const { code = '', message } = cause as NodeJS.ErrnoException
    throw new FileError(`${REFUSALS[code] ?? message}: ${file}`, code)
  }
}
