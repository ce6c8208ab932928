/** The errors of a data folder, as the lab reports them. */
import { DiskError, reasonOf } from '../../store/disk-error'
import { LabFailure } from '../protocol/failure'

/** The failure for an error of the system. */
export const unusable = (folder: string, cause: unknown): LabFailure =>
  new LabFailure('unavailable', `data folder cannot be used: ${folder}: ${reasonOf(cause)}`, { cause })

/** The failure for a DiskError. Throws any other cause. */
export function asFailure(cause: unknown): LabFailure {
  if (!(cause instanceof DiskError)) throw cause
  const code = cause.why === 'in-use' ? 'conflict' : cause.why === 'io' ? 'unavailable' : 'invalid'
  return new LabFailure(code, cause.message, { cause })
}
