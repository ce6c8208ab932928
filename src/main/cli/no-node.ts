import { type ChordError, IdWidthError } from '../chord/errors'

/** A redundant prefix: the certificate error already names the address. */
const UNREACHABLE = /^node unreachable: \S+: (?:no connection: )?/

/** Why a ping failed: no answer, a node that is starting, rejected credentials, another id width, or a server that is not a lab node. */
export type NoNode =
  | { kind: 'silent' }
  | { kind: 'starting' }
  | { kind: 'refuses'; why: string }
  | { kind: 'width'; bytes: number }
  | { kind: 'foreign' }

/** Classifies the error of a failed ping. */
export function noNode(error: ChordError): NoNode {
  const { code, message, reasonCode } = error
  if (error instanceof IdWidthError) return { kind: 'width', bytes: error.bytes }
  if (reasonCode === 'starting') return { kind: 'starting' }
  if (reasonCode === 'credentials' || reasonCode === 'token-expired') return { kind: 'refuses', why: message }
  if (reasonCode === 'certificate') return { kind: 'refuses', why: message.replace(UNREACHABLE, '') }
  return code === 'timeout' || reasonCode === 'no-listener' ? { kind: 'silent' } : { kind: 'foreign' }
}
