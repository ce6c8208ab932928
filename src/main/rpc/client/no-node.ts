/** Why the first call to an address found no node to work with. */
import { isWaiting } from '../../../shared/model/reasons'
import { type ChordError, IdWidthError } from '../../chord/errors'
import type { RingTls } from '../security/ring-tls'
import { secureRefusal } from '../security/tls-diagnosis'

/** A redundant prefix: the certificate error already names the address. */
const UNREACHABLE = /^node unreachable: \S+: (?:no connection: )?/

/**
 * `silent`: no answer. `waiting`: the node waits to enter its ring. `refuses`: it rejects the credentials. `width`: its
 * ids have another length. `foreign`: the server is not a lab node.
 */
export type NoNode =
  | { kind: 'silent' | 'starting' }
  | { kind: 'waiting' | 'refuses'; why: string }
  | { kind: 'width'; bytes: number }
  | { kind: 'foreign' }

/** Classifies the error of a first call. */
export function noNode(error: ChordError): NoNode {
  const { code, message, reasonCode } = error
  if (error instanceof IdWidthError) return { kind: 'width', bytes: error.bytes }
  if (reasonCode === 'starting') return { kind: 'starting' }
  if (isWaiting(error)) return { kind: 'waiting', why: message }
  if (reasonCode === 'credentials' || reasonCode === 'token-expired') return { kind: 'refuses', why: message }
  if (reasonCode === 'certificate') return { kind: 'refuses', why: message.replace(UNREACHABLE, '') }
  return code === 'timeout' || reasonCode === 'no-listener' ? { kind: 'silent' } : { kind: 'foreign' }
}

/** Like `noNode`, but tries a handshake with a server that seems foreign: a node hangs up on a mismatch of TLS. */
export async function diagnose(
  address: string,
  error: ChordError,
  tls: RingTls | null,
  timeoutMs: number
): Promise<NoNode> {
  const found = noNode(error)
  const why = found.kind === 'foreign' ? await secureRefusal(address, tls, timeoutMs) : null
  return why === null ? found : { kind: 'refuses', why }
}

/** The message for a finding that needs no advice on the caller's own options. */
export function noNodeText(address: string, found: Exclude<NoNode, { kind: 'width' | 'foreign' }>): string {
  switch (found.kind) {
    case 'silent':
      return `no node answers at: ${address}`
    case 'starting':
      return `node is still starting: ${address}`
    case 'waiting':
      return found.why
    case 'refuses':
      return `node refuses: ${address}: ${found.why}`
  }
}
