/**
 * Why a data folder cannot be opened or written. Transient errors are distinct from corruption: a folder that is full,
 * read-only or out of file handles still holds all its data.
 */
import { messageOf } from '../../shared/util/errors'
import { ChordError } from '../chord/errors'
import type { Coded } from '../../shared/model/reasons'

export type DiskErrorReason =
  /** Another program has it open. */
  | 'in-use'
  /** A disk, system or permission error. The folder is unchanged, and the caller may retry. */
  | 'io'
  /** The data is corrupt. */
  | 'damaged'
  /** Written by a later version. */
  | 'version'
  /** It belongs to another node or another program. */
  | 'foreign'
  /** The passphrase is wrong or missing. */
  | 'sealed'
  /** Its records are dated too far after this machine's clock. */
  | 'clock'

export class DiskError extends ChordError {
  readonly why: DiskErrorReason

  constructor(why: DiskErrorReason, message: string, options?: ErrorOptions & Coded) {
    super('invalid', message, options)
    this.name = 'DiskError'
    this.why = why
  }
}

/** The error for a folder that disappeared while it was open. */
export const deletedError = (folder: string): DiskError =>
  new DiskError(
    'io',
    `data folder was deleted or moved: ${folder} (move it back, or export the keys and restore them)`,
    { reasonCode: 'folder-deleted' }
  )

/** Advice by system error. LevelDB passes on only the message of POSIX or Windows; Node also has the code. */
const REMEDIES: readonly [RegExp, string][] = [
  [/no space left|not enough space|disk (is )?full|ENOSPC|quota|EDQUOT/i, 'make room there: free some space or inodes'],
  [/too many open files|EMFILE|ENFILE/i, 'allow more open files (ulimit -n), or run fewer nodes'],
  [/allocate memory|not enough memory|ENOMEM/i, 'free some memory'],
  [/read-only|write.protected|EROFS/i, 'make it writable'],
  [/permission denied|access (is )?denied|not permitted|EACCES|EPERM/i, 'give this user write permission'],
  [/input\/output error|I\/O device error|cyclic redundancy|EIO\b/i, 'check the disk: it may be failing']
]

/** The system's error message, with advice if there is any. */
export function reasonOf(error: unknown): string {
  const cause = causeOf(error)
  const message = messageOf(cause)
  const remedy = REMEDIES.find(([words]) => words.test(message))?.[1]
  return remedy === undefined ? message : `${message} (${remedy})`
}

/** Unwraps LevelDB's original error. */
const causeOf = (error: unknown): unknown => (error instanceof Error && error.cause !== undefined ? error.cause : error)

/** How POSIX, LevelDB and an English Windows say that someone else holds a lock. */
const HELD = /temporarily unavailable|already held|used by another process|sharing violation/i

/** A missing file is corruption: neither waiting nor free space will fix it. */
const GONE = /no such file|ENOENT/i

/**
 * The table that an error names, unless the user can remove its cause. LevelDB reports a truncated table as an I/O error,
 * such as "Invalid argument". On Windows it gives no reason.
 */
export function failedTableOf(error: unknown): string | undefined {
  const [, table, reason = ''] = /(\d+\.ldb)(?:: (.*))?$/s.exec(messageOf(causeOf(error))) ?? []
  return HELD.test(reason) || REMEDIES.some(([words]) => words.test(reason)) ? undefined : table
}

/**
 * Classifies an error from LevelDB or the system. Windows words its errors in the user's language, so the caller says
 * whether it found that a file is missing or unreadable.
 */
export function diskError(folder: string, error: unknown, hasBadFile = false): DiskError {
  if (error instanceof DiskError) return error
  const cause = causeOf(error)
  const { code } = cause as { code?: string }
  const message = messageOf(cause)
  // LevelDB reports every lock failure this way, even on a file system that has no locks.
  if (code === 'LEVEL_LOCKED' && !/no locks available/i.test(message)) {
    const text = HELD.test(message)
      ? `is in use: ${folder}`
      : `is in use or cannot be locked: ${folder}: ${reasonOf(cause)}`
    return new DiskError('in-use', `data folder ${text}`, { cause })
  }
  if (code === 'LEVEL_CORRUPTION' || GONE.test(message) || hasBadFile)
    return new DiskError('damaged', `data folder is damaged: ${folder}: ${message}`, { cause })
  return new DiskError('io', `data folder cannot be used now, and stays as it is: ${folder}: ${reasonOf(cause)}`, {
    cause
  })
}
