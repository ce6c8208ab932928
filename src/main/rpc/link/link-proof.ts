/** Verifies that a link comes from the node that it claims, by calling that node back at its own address. */
import { randomBytes } from 'node:crypto'
import { type ServiceError, status } from '@grpc/grpc-js'
import type { IdSpace } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { ChordError } from '../../chord/errors'
import type { Clock } from '../../chord/ports'
import { sharedClientTo } from '../client/channel'
import type { Credentials } from '../security/credentials'
import { FrameReader, FrameWriter, KIND } from '../wire/frames'
import type { Hello } from '../wire/messages'
import { asIs, LINK_PATH } from '../wire/protos'
import { checkRelease } from './version-check'
import { errorOf } from '../wire/status'
import { idWidth } from '../wire/protobuf'

const PROOF_TIMEOUT_MS = 2000
const NONCE_BYTES = 16

/** Returns an unguessable identifier for a link. */
export function newNonce(): string {
  return randomBytes(NONCE_BYTES).toString('base64url')
}

/** The calling node and its credentials. */
interface Caller {
  readonly self: NodeRef
  readonly space: IdSpace
  readonly credentials: Credentials
}

/** Asks the claimed peer whether it dialled the link. Resolves with false if it denies that or is unreachable. */
export function confirmDialer(
  caller: Caller,
  { peer, nonce }: { peer: NodeRef | null; nonce: string },
  clock: Pick<Clock, 'deadline'>
): Promise<boolean> {
  if (peer === null || peer.address === '' || nonce === '') return Promise.resolve(false)
  return greet(caller, peer, nonce, clock).then(
    ({ node, vouched }) => node.id === peer.id && vouched,
    () => false
  )
}

/**
 * Returns why `peer` would reject a link from the caller, such as an address that it may not dial. Null if it would
 * accept or does not answer. Leaves no state at either end.
 */
export async function objectionOf(caller: Caller, peer: NodeRef): Promise<string | null> {
  const deadline = (ms: number, late: () => void): (() => void) => {
    const timer = setTimeout(late, ms)
    return () => clearTimeout(timer)
  }
  try {
    checkRelease(caller.self, await greet(caller, peer, newNonce(), { deadline }), false)
    return null
  } catch (cause) {
    const { code, message } = ChordError.from(cause)
    return code === 'invalid' || code === 'refused' ? message : null
  }
}

/** Exchanges hellos over a single-use link. Rejects with ChordError. */
function greet(
  { self, space, credentials }: Caller,
  peer: NodeRef,
  nonce: string,
  clock: Pick<Clock, 'deadline'>
): Promise<Hello> {
  const width = idWidth(space)
  const question = new FrameWriter(width)
  question.hello(self, peer.id, { vouch: nonce })
  const reader = new FrameReader(width)
  return new Promise<Hello>((resolve, reject) => {
    const { client, release } = sharedClientTo(peer.address, credentials)
    const stream = client.makeBidiStreamRequest<Buffer, Buffer>(LINK_PATH, asIs, asIs)
    let done = false
    const finish = (settle: () => void): void => {
      if (done) return
      done = true
      cancel()
      stream.cancel()
      release()
      settle()
    }
    const fail = (error: ChordError): void => finish(() => reject(error))
    const cancel = clock.deadline(PROOF_TIMEOUT_MS, () => fail(new ChordError('timeout', 'no hello in time')))
    stream.on('error', ({ code, details }: ServiceError) => {
      // A foreign node, which accepts only unary calls.
      const isForeign = code === status.UNIMPLEMENTED
      fail(isForeign ? new ChordError('unavailable', `peer has no links: ${peer.address}`) : errorOf(code, details))
    })
    stream.on('end', () => fail(new ChordError('unavailable', 'link ended without a hello')))
    stream.on('data', (message: Buffer) => {
      try {
        reader.each(message, ({ kind, hello }) => {
          if (kind === KIND.hello && hello !== null) finish(() => resolve(hello))
        })
      } catch (cause) {
        fail(ChordError.from(cause))
      }
    })
    stream.write(question.take())
  })
}
