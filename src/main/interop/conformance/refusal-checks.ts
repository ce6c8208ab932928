/** Checks that a node rejects invalid requests with INVALID_ARGUMENT, the status that a retry cannot fix. */
import { MAX_KEY_BYTES, MAX_VALUE_BYTES } from '../../../shared/ring/limits'
import type { Method } from '../../chord/messages'
import { encode } from '../../rpc/wire/codec'
import { METHODS } from '../../rpc/wire/messages'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { ConformanceSession } from './session'
import { writeOf } from './samples'

const consistency = 'quorum' as const
const TOO_LARGE = Buffer.alloc(MAX_VALUE_BYTES + 1, 1)
const LONG_KEY = 'k'.repeat(MAX_KEY_BYTES + 1)
/** Within the key limit if counted in characters, but not in bytes. */
const WIDE_KEY = 'é'.repeat(MAX_KEY_BYTES / 2 + 1)
const OTHER_ID = '00'.repeat(20)

/** Encodes `bytes` as field 1 of a message. */
const field1 = (bytes: Buffer): Buffer => Buffer.concat([Buffer.from([0x0a, bytes.length]), bytes])
const shortId = field1(Buffer.alloc(19, 7))
const longId = field1(Buffer.alloc(21, 7))

const putOf = (key: string, value = Buffer.alloc(0)) => ({ key, value, ttlMs: 0, consistency })
const bytesOf = <M extends Method>(method: M, request: never): Buffer =>
  encode(SPACE_160, METHODS[method].request, request)

function refusals(): [what: string, method: Method, request: Buffer][] {
  const row = (what: string, method: Method, request: object): [string, Method, Buffer] => [
    what,
    method,
    bytesOf(method, request as never)
  ]
  return [
    row('an empty key', 'put', putOf('')),
    row('a key of 1,025 bytes', 'put', putOf(LONG_KEY)),
    row('a key of 513 characters and 1,026 bytes', 'put', putOf(WIDE_KEY)),
    row('a value of 1 MiB and a byte', 'put', putOf('check-node', TOO_LARGE)),
    row('an empty key', 'get', { key: '', consistency }),
    row('a key of 1,025 bytes', 'get', { key: LONG_KEY, consistency }),
    row('an empty key', 'delete', { key: '', consistency }),
    row('a key of 1,025 bytes', 'delete', { key: LONG_KEY, consistency }),
    row('an id that is not the hash of its key', 'write', { ...writeOf('k', '', 'd4'), keyId: OTHER_ID }),
    row('a key of 1,025 bytes', 'write', writeOf(LONG_KEY, '', 'd5')),
    row('a value of 1 MiB and a byte', 'write', writeOf('check-node', TOO_LARGE, 'd6')),
    ['an id of 19 bytes', 'route', shortId],
    ['an id of 21 bytes', 'route', longId],
    ['an id of 19 bytes', 'lookup', shortId],
    ['a node with an id of 19 bytes', 'notify', field1(shortId)]
  ]
}

export async function checkBadInput(session: ConformanceSession): Promise<void> {
  for (const [what, method, request] of refusals()) {
    const result = await session.callRaw(method, request)
    const got = result.code === 'MALFORMED' ? 'OK' : result.code
    const message = got === 'OK' ? `accepts ${what}` : `refuses ${what} with the wrong status`
    session.hold(got === 'INVALID_ARGUMENT', method, 'status', 'INVALID_ARGUMENT', got, message)
  }
}
