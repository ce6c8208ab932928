/** The lab's only error type: a code for programs, and a message for people that names the offending value. */
import type { Failure, FailureCode } from '../../../shared/api/contract'
import { messageOf } from '../../../shared/util/errors'
import { ChordError, type ChordErrorCode } from '../../chord/errors'
import type { Id } from '../../../shared/ring/ids'
import { type Coded, type ReasonCode, reasonCodeOf } from '../../../shared/model/reasons'

export class LabFailure extends Error {
  readonly code: FailureCode
  readonly reasonCode: ReasonCode | undefined

  constructor(code: FailureCode, message: string, options?: ErrorOptions & Coded) {
    super(message, options)
    this.name = 'LabFailure'
    this.code = code
    this.reasonCode = options?.reasonCode
  }

  /** The inverse of `failureOf`. */
  static of({ code, message, reasonCode }: Failure, cause?: unknown): LabFailure {
    return new LabFailure(code, message, { reasonCode, cause })
  }
}

/** One node's folder is unusable; the others may be fine. */
export class FolderFailure extends LabFailure {
  readonly node: Id

  constructor(node: Id, { code, message, cause }: LabFailure) {
    super(code, message, { cause })
    this.node = node
  }
}

const FROM_CHORD: Record<ChordErrorCode, FailureCode> = {
  unavailable: 'unavailable',
  timeout: 'timeout',
  cancelled: 'cancelled',
  full: 'unavailable',
  invalid: 'invalid',
  refused: 'unavailable',
  'off-ring': 'unavailable',
  internal: 'internal'
}

/** Converts any thrown value to plain data for a reply. */
export function failureOf(cause: unknown): Failure {
  if (cause instanceof LabFailure) return { code: cause.code, message: cause.message, ...reasonCodeOf(cause) }
  if (cause instanceof ChordError)
    return { code: FROM_CHORD[cause.code], message: cause.message, ...reasonCodeOf(cause) }
  return { code: 'internal', message: messageOf(cause) }
}
