import type { ChordError } from '../chord/errors'

/** A node's error for a caller without an acceptable token. */
const REFUSES = /^(?:token |role may not )/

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
export function noNode({ code, message }: ChordError): NoNode {
  const bytes = /id is not \d+ bytes: (\d+)/.exec(message)?.[1]
  if (bytes !== undefined) return { kind: 'width', bytes: Number(bytes) }
  const tooLarge = /id does not fit: ([0-9a-f]+)/.exec(message)?.[1]
  if (tooLarge !== undefined) return { kind: 'width', bytes: tooLarge.length / 2 }
  if (code === 'unavailable' && message.includes('node is starting')) return { kind: 'starting' }
  if (code === 'refused' && REFUSES.test(message)) return { kind: 'refuses', why: message }
  // Either side may reject the other's certificate.
  if (/certificate/.test(message)) return { kind: 'refuses', why: message.replace(UNREACHABLE, '') }
  const isSilent = code === 'timeout' || (code === 'unavailable' && message.startsWith('no node answers at: '))
  return isSilent ? { kind: 'silent' } : { kind: 'foreign' }
}
