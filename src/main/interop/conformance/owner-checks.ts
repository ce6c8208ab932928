/** Checks a node as the owner of a key: it writes and reads whole records, and keeps the newer of two. */
import { addToId, type Id, SPACE_160 } from '../../../shared/ring/ids'
import { compareVersions, formatVersion } from '../../chord/records/records'
import type { DataReply, Neighbours, StoredRecord, Version } from '../../chord/messages'
import type { ConformanceSession } from './session'
import { BINARY, HOUR_MS, holdRecord, keyWithin, readOf, writeOf } from './samples'

/** How far ahead the clock of the pretended sender of records is. */
const AHEAD_MS = 60_000

type Written = Extract<DataReply, { kind: 'written' }>
type Write = ReturnType<typeof writeOf>

/** Writes directly at the node. Reports a violation and returns null if the node does not write. */
export async function written(session: ConformanceSession, request: Write): Promise<Written | null> {
  const reply = await session.need('write', request)
  if (reply === null || reply.kind === 'written') return reply
  const message = 'does not write a key of its own range'
  session.hold(false, 'write', 'outcome', 'written', reply.kind, message)
  return null
}

/** The record that a write must produce, wherever the key is read. */
export function recordOf(request: Write, version: Version): StoredRecord {
  const { keyId, key, value, expiresAtMs, deleted, operation } = request
  return { keyId, key, value, expiresAtMs, deleted, operation, version, existed: false, forkedAtMs: 0 }
}

/** Reads a key's record at the node; null if absent. Reports a violation and returns undefined if the read fails. */
export async function recordAt(session: ConformanceSession, key: string): Promise<StoredRecord | null | undefined> {
  const reply = await session.need('read', readOf(key))
  if (reply?.kind === 'found') return reply.record
  if (reply !== null) {
    const message = 'does not read a key of its own range'
    session.hold(false, 'read', 'outcome', 'found', reply.kind, message)
  }
  return undefined
}

export async function checkOwner(session: ConformanceSession, position: Neighbours): Promise<void> {
  const from = position.servedFrom
  const key = from === null ? null : keyWithin(from, session.id, `own ${session.mark}`)
  if (from === null || key === null) return
  await checkVersions(session, key)
  // In a larger ring the node would have to forward the records to their owner.
  if (position.successors[0]?.id === session.id) await checkReceived(session)
  const other = from === session.id ? null : keyWithin(session.id, from, 'other')
  if (other === null) return
  const moved = await session.need('read', readOf(other))
  const message = 'answers for a key that it does not serve'
  session.hold(moved?.kind === 'moved', 'read', 'outcome', 'moved', moved?.kind, message)
}

async function checkVersions(session: ConformanceSession, key: string): Promise<void> {
  const none = await recordAt(session, key)
  if (none === undefined) return
  session.hold(none === null, 'read', 'found.record', null, none?.key, 'finds a key that was never written')
  const request = writeOf(key, BINARY, 'a1', { expiresAtMs: Date.now() + HOUR_MS })
  const first = await written(session, request)
  if (first === null) return
  const held = await recordAt(session, key)
  if (held === undefined) return
  const changes = 'does not return the record that was written'
  if (!holdRecord(session, 'read', recordOf(request, first.version), held, changes)) return
  const retry = await written(session, request)
  if (retry === null) return
  const [once, twice] = [formatVersion(first.version), formatVersion(retry.version)]
  session.hold(once === twice, 'write', 'written.version', once, twice, 'applies a retry of the same operation twice')
  const second = await written(session, writeOf(key, 'b2', 'b2'))
  if (second === null) return
  holdNewer(session, first.version, second.version)
  for (const existed of [true, false]) {
    const deleted = await written(session, writeOf(key, '', `c${existed}`, { deleted: true }))
    if (deleted === null) return
    holdNewer(session, second.version, deleted.version)
    const message = 'does not report whether a key existed when another node deletes it'
    session.hold(deleted.existed === existed, 'write', 'written.existed', existed, deleted.existed, message)
  }
  const gone = await recordAt(session, key)
  if (gone !== undefined)
    session.hold(gone === null, 'read', 'found.record', null, gone?.key, 'returns the record of a deleted key')
}

function holdNewer(session: ConformanceSession, before: Version, after: Version): void {
  const message = 'does not give a later write a newer version'
  const isNewer = compareVersions(after, before) > 0
  const expected = `newer than ${formatVersion(before)}`
  session.hold(isNewer, 'write', 'written.version', expected, formatVersion(after), message)
}

/** Sends records without a range. The newer one must win, in either order of arrival. */
async function checkReceived(session: ConformanceSession): Promise<void> {
  const key = `brought ${session.mark}`
  const writer = addToId(SPACE_160, session.id, 1n)
  const wallMs = Date.now() + AHEAD_MS
  const made = (text: string, counter: number, by: Id = writer): StoredRecord =>
    recordOf(writeOf(key, text, text), { wallMs, counter, writer: by })
  const bring = (record: StoredRecord) =>
    session.need('bringHome', { from: { id: writer, life: session.life }, records: [record], range: null })
  const low = '0'.repeat(39)
  const steps: [record: StoredRecord, stays: boolean, message: string][] = [
    [made('first', 5), true, 'does not store a record that it is sent'],
    [made('older', 4), false, 'lets an older record replace a newer one'],
    [made('newer', 10), true, 'does not let a newer record replace an older one'],
    [made('lower writer', 10, `${low}1`), false, 'does not order versions by their writer'],
    [made('higher writer', 10, 'f'.repeat(40)), true, 'does not order versions by their writer']
  ]
  let held: StoredRecord | null = null
  for (const [record, stays, message] of steps) {
    if ((await bring(record)) === null) return
    if (stays) held = record
    const got = await recordAt(session, key)
    if (got === undefined || held === null || !holdRecord(session, 'bringHome', held, got, message)) return
  }
  const late = await written(session, writeOf(key, 'late', 'e5'))
  if (late === null || held === null) return
  holdNewer(session, held.version, late.version)
  await written(session, writeOf(key, '', 'f6', { deleted: true }))
  if ((await bring(held)) === null) return
  const back = await recordAt(session, key)
  const message = 'lets an older copy restore a deleted key'
  if (back !== undefined)
    session.hold(back === null, 'bringHome', 'records', 'the key stays deleted', back?.key, message)
}
