/** Verifies that a link comes from the node that it claims, by calling that node back at its own address. */
import type { IdSpace } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import type { Clock } from '../../chord/ports'
import type { Credentials } from '../security/credentials'
import { FrameReader, FrameWriter, KIND } from '../wire/frames'
import type { Hello } from '../wire/messages'
import { checkRelease } from './version-check'
import { errorOf, status } from '../wire/status'
import { idWidth } from '../wire/protobuf'
import { REAL_TIME } from '../../util/timers'
import type { Network, PipeEnd } from './network'
import { READ_TIMEOUT_MS } from '../../../shared/ring/limits'

const PROOF_TIMEOUT_MS = 2000

/** The calling node and its credentials. */
export interface Caller {
  readonly self: NodeRef
  readonly space: IdSpace
  readonly credentials: Credentials | undefined
  readonly network: Network
}

/** Asks the claimed peer whether it dialled the link. Resolves with false if it denies that or is unreachable. */
export function confirmDialer(
  caller: Caller,
  { peer, nonce }: { peer: NodeRef | null; nonce: string },
  clock: Pick<Clock, 'deadline'>
): Promise<boolean> {
  if (peer === null || peer.address === '' || nonce === '') return Promise.resolve(false)
  return greet(caller, peer, { vouch: nonce }, clock).then(
    ({ node, vouched }) => node.id === peer.id && vouched,
    () => false
  )
}

/** A peer's answer to a hello: its ring's identity (empty if it has none) and seed, or why it rejects the caller. */
export type Greeting = Pick<Hello, 'ring' | 'seed'> | { readonly objection: ChordError }

/**
 * Finds out how `peer` would answer a link from the caller. Null if it does not answer or has no links. Leaves no state
 * at either end. With `seeks`, tells the peer that it is missing from the caller's ring.
 */
export async function greetingOf(
  caller: Caller,
  peer: NodeRef,
  clock: Pick<Clock, 'deadline'> = REAL_TIME,
  seeks = false
): Promise<Greeting | null> {
  try {
    const hello = await greet(caller, peer, { vouch: caller.network.newNonce(), seeks }, clock)
    checkRelease(caller.self, hello, false)
    return { ring: hello.ring, seed: hello.seed }
  } catch (cause) {
    const error = ChordError.from(cause)
    return error.code === 'invalid' || error.code === 'refused' ? { objection: error } : null
  }
}

/** Exchanges hellos over a single-use link. Rejects with ChordError. */
function greet(
  { self, space, credentials, network }: Caller,
  peer: NodeRef,
  fields: Partial<Pick<Hello, 'vouch' | 'seeks'>>,
  clock: Pick<Clock, 'deadline'>
): Promise<Hello> {
  const width = idWidth(space)
  const question = new FrameWriter(width)
  question.hello(self, peer.id, fields)
  const reader = new FrameReader(width)
  return new Promise<Hello>((resolve, reject) => {
    let done = false
    const finish = (settle: () => void): void => {
      if (done) return
      done = true
      cancel()
      pipe.abort(new ChordError('cancelled', 'link has served its purpose'))
      settle()
    }
    const fail = (error: ChordError): void => finish(() => reject(error))
    const late = (): void => {
      // Overlapping questions would otherwise keep a dead connection in use.
      network.reconnect?.(peer.address, credentials)
      fail(new ChordError('timeout', 'no hello in time'))
    }
    const message = (bytes: Buffer): void => {
      try {
        reader.each(bytes, ({ kind, hello }) => {
          if (kind === KIND.hello && hello !== null) finish(() => resolve(hello))
        })
      } catch (cause) {
        fail(ChordError.from(cause))
      }
    }
    const closed = (end: PipeEnd): void => fail(errorWithoutHello(peer, end))
    const listener = { message, closed, stalled: late, drained: () => undefined }
    const pipe = network.dial(peer.address, listener, { credentials, readMs: READ_TIMEOUT_MS })
    const cancel = clock.deadline(PROOF_TIMEOUT_MS, late)
    pipe.write(question.take())
  })
}

function errorWithoutHello(peer: NodeRef, { code, details, reasonCode }: PipeEnd): ChordError {
  if (code === status.OK) return new ChordError('unavailable', 'link ended without a hello')
  // A foreign node, which accepts only unary calls.
  if (code === status.UNIMPLEMENTED) return new ChordError('unavailable', `peer has no links: ${peer.address}`)
  return errorOf(code, details, reasonCode)
}
