/**
 * Why a folder cannot be used, or takes no writes. Trouble of the disk is told apart from damage: what is full, read-only or
 * out of files today holds everything tomorrow.
 */
import { messageOf } from '../../shared/util/errors'
import { ChordError } from '../chord/errors'

export type WhyNot =
  /** Another program has it open. */
  | 'in-use'
  /** The disk, the system or a right is in the way: the folder is as it was, and may be tried again. */
  | 'trouble'
  /** What was written there cannot be read any more. */
  | 'damaged'
  /** Written by a later version. */
  | 'version'
  /** Of somebody else, or of something else. */
  | 'foreign'
  /** The passphrase does not fit. */
  | 'sealed'

export class DiskError extends ChordError {
  readonly why: WhyNot

  constructor(why: WhyNot, message: string, options?: ErrorOptions) {
    super('invalid', message, options)
    this.name = 'DiskError'
    this.why = why
  }
}

/** What would help, by what the system says: LevelDB passes on its words, Node its codes as well. */
const REMEDIES: readonly [RegExp, string][] = [
  [/no space left|ENOSPC|quota|EDQUOT/i, 'make room there: space, or files where it has no more of those'],
  [/too many open files|EMFILE|ENFILE/i, 'allow more open files (ulimit -n), or run fewer nodes'],
  [/read-only|EROFS/i, 'make it writable'],
  [/permission denied|not permitted|EACCES|EPERM/i, 'give this user the right to write there'],
  [/input\/output error|EIO\b/i, 'look after the disk, for it may be failing']
]

/** What the system said, in one line, with what would help where that is known. */
export function reasonOf(error: unknown): string {
  const cause = causeOf(error)
  const said = messageOf(cause)
  const remedy = REMEDIES.find(([words]) => words.test(said))?.[1]
  return remedy === undefined ? said : `${said} (${remedy})`
}

/** LevelDB's own words, where they are wrapped into others. */
const causeOf = (error: unknown): unknown => (error instanceof Error && error.cause !== undefined ? error.cause : error)

/** A file that belongs to the others is gone: nothing that time or room would mend. */
const GONE = /no such file|ENOENT/i

/** What a failure of LevelDB, or of the system, says of the folder. */
export function diskError(folder: string, error: unknown): DiskError {
  if (error instanceof DiskError) return error
  const cause = causeOf(error)
  const { code } = cause as { code?: string }
  const said = messageOf(cause)
  // LevelDB says so of every lock that it does not get, also where the disk has none to give.
  if (code === 'LEVEL_LOCKED' && !/no locks available/i.test(said))
    return new DiskError('in-use', `data folder is in use: ${folder}`, { cause })
  if (code === 'LEVEL_CORRUPTION' || GONE.test(said))
    return new DiskError('damaged', `data folder is damaged: ${folder}: ${said}`, { cause })
  return new DiskError('trouble', `data folder cannot be used now, and stays as it is: ${folder}: ${reasonOf(cause)}`, {
    cause
  })
}
