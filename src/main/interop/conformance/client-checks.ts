/** Conformance checks of the client API: values round-trip byte for byte, keys stay distinct, and TTLs are honoured. */
import { SPACE_160 } from '../../../shared/ring/ids'
import { MAX_VALUE_BYTES } from '../../../shared/ring/limits'
import { hashId } from '../../rpc/wire/hash'
import type { ConformanceSession } from './session'
import { BINARY, HOUR_MS, holdValue, samples } from './samples'

/** The clock skew that is tolerated, because the node may run on another computer. */
const CLOCK_MS = HOUR_MS / 4
const consistency = 'quorum' as const

export async function checkKeys(session: ConformanceSession): Promise<void> {
  const stem = `check-node ${session.mark}`
  const stored = samples(stem)
  const largest: [string, Buffer] = [`${stem} largest`, Buffer.alloc(MAX_VALUE_BYTES, BINARY)]
  if (!(await checkStored(session, stored))) return
  const key = `${stem} Key`
  await checkOwners(session, key)
  await checkReplaced(session, key)
  await checkDeleted(session, key, `${stem} never put`)
  await checkLifetime(session, `${stem} lifetime`)
  await checkStored(session, [largest])
  for (const [one] of [...stored, largest]) await session.call('delete', { key: one, consistency })
}

/** Writes all keys before reading any, so that a node that conflates two keys has overwritten a value by then. */
async function checkStored(session: ConformanceSession, stored: readonly [string, Buffer][]): Promise<boolean> {
  for (const [key, value] of stored) {
    const refuses = `fails to put a value of ${value.length} bytes under a key of ${Buffer.byteLength(key)}`
    if ((await session.need('put', { key, value, ttlMs: 0, consistency }, refuses)) === null) return false
  }
  for (const [key, value] of stored) {
    const got = await session.need('get', { key, consistency })
    if (got === null) return false
    const isOther = ([one, its]: [string, Buffer]) => one !== key && its.length > 0 && its.equals(got.value)
    const other = stored.find(isOther)?.[0]
    const merges = 'treats two different keys as one'
    if (!session.hold(other === undefined, 'get', 'key', JSON.stringify(key), JSON.stringify(other), merges))
      return false
    const message = 'does not return what was put'
    if (!session.hold(got.found, 'get', 'found', true, got.found, message)) return false
    if (!holdValue(session, ['get', 'value'], value, got.value, message)) return false
    const ends = 'sets an expiry on a key that was put without one'
    if (!session.hold(got.expiresAtMs === 0, 'get', 'expires_at_ms', 0, got.expiresAtMs, ends)) return false
  }
  return true
}

/** Replies to clients must name the same owner as Lookup. */
async function checkOwners(session: ConformanceSession, key: string): Promise<void> {
  const id = hashId(SPACE_160, key)
  if ((await session.need('lookup', { id })) === null) return
  const calls = {
    put: () => session.call('put', { key, value: BINARY, ttlMs: 0, consistency }),
    get: () => session.call('get', { key, consistency }),
    delete: () => session.call('delete', { key, consistency })
  }
  for (const method of ['delete', 'put', 'get'] as const) {
    const poll = async () => {
      const found = (await session.call('lookup', { id })).reply?.owner
      return { found, named: (await calls[method]()).reply?.owner }
    }
    // The ring may change between the two calls.
    await session.within(poll, ({ found, named }) => found?.id === named?.id && found?.address === named?.address, {
      method,
      field: 'owner',
      expected: 'the owner that Lookup names',
      message: 'names a different owner than Lookup'
    })
  }
}

async function checkReplaced(session: ConformanceSession, key: string): Promise<void> {
  for (const text of ['a second value', '2nd']) {
    await session.need('put', { key, value: Buffer.from(text), ttlMs: 0, consistency })
    const got = await session.need('get', { key, consistency })
    const message = 'does not replace a value with a later one'
    if (!holdValue(session, ['get', 'value'], Buffer.from(text), got?.found === true ? got.value : null, message))
      return
  }
}

async function checkDeleted(session: ConformanceSession, key: string, never: string): Promise<void> {
  const existed = async (which: string, expected: boolean, message: string): Promise<void> => {
    const reply = await session.need('delete', { key: which, consistency })
    if (reply !== null) session.hold(reply.existed === expected, 'delete', 'existed', expected, reply.existed, message)
  }
  const found = async (expected: boolean, message: string): Promise<void> => {
    const reply = await session.need('get', { key, consistency })
    if (reply !== null) session.hold(reply.found === expected, 'get', 'found', expected, reply.found, message)
  }
  await existed(never, false, 'says that a key existed that was never put')
  await existed(key, true, 'does not say that the deleted key existed')
  await found(false, 'returns a deleted key')
  await existed(key, false, 'says that an already deleted key existed')
  await session.need('put', { key, value: Buffer.from('again'), ttlMs: 0, consistency })
  await found(true, 'does not store a deleted key again')
}

async function checkLifetime(session: ConformanceSession, key: string): Promise<void> {
  const value = Buffer.from('for a time')
  await session.need('put', { key, value, ttlMs: HOUR_MS, consistency })
  const got = await session.need('get', { key, consistency })
  if (got === null) return
  const end = Date.now() + HOUR_MS
  const message = 'does not report when a key expires, in milliseconds since 1970 as uint64'
  const isNear = Math.abs(got.expiresAtMs - end) < CLOCK_MS
  session.hold(isNear, 'get', 'expires_at_ms', `about ${end}`, got.expiresAtMs, message)
  await session.need('put', { key, value, ttlMs: 50, consistency })
  const isGone = await session.within(
    async () => (await session.call('get', { key, consistency })).reply?.found,
    (found) => found === false,
    {
      method: 'get',
      field: 'found',
      expected: 'false 50 ms after a put with ttl_ms 50',
      message: 'ignores the time to live'
    },
    2000
  )
  if (!isGone) return
  const reply = await session.need('delete', { key, consistency })
  const wrong = 'says that an expired key existed'
  session.hold(reply?.existed === false, 'delete', 'existed', false, reply?.existed, wrong)
}
