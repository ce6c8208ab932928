import { TextError } from '../../../shared/util/text'
import { failureOf, LabFailure } from '../../host/protocol/failure'
import { SnapshotError } from '../../recorder/snapshot'

/** Converts a parse error to a LabFailure. */
export function readFailure(cause: unknown): LabFailure {
  if (cause instanceof TextError || cause instanceof SnapshotError) return new LabFailure('invalid', cause.message)
  const { code, message } = failureOf(cause)
  return new LabFailure(code, message)
}
