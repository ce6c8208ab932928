/** What an attached lab says and exports once the nodes no longer accept its token. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import type { ChordError } from '../../chord/errors'
import { InlineHost } from '../../host/inline-host'
import { createLab } from '../../lab/create-lab'
import type { Lab } from '../../lab/lab'
import { keysSettled, ok, PROTO_DIR, settled } from '../../lab/test/testing'
import { ObserverClient } from '../../rpc/client/observer-client'
import { Credentials } from '../../rpc/security/credentials'
import { mintToken } from '../../rpc/security/ring-token'
import { type CliRing, cliRing } from '../test/test-ring'

const SECRET = 'a-secret-of-observers'
const HOUR_MS = 3_600_000
const closing: (() => unknown)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
  vi.restoreAllMocks()
})

const shortToken = (): string => mintToken(SECRET, 'admin', Date.now() + HOUR_MS)

/** Moves the wall clock past the expiry of every `shortToken` so far. */
function expire(): void {
  const now = Date.now
  vi.spyOn(Date, 'now').mockImplementation(() => now() + 2 * HOUR_MS)
}

async function ringWith(flag: string, count: number): Promise<CliRing> {
  const folder = mkdtempSync(join(tmpdir(), 'token-expiry-'))
  closing.push(() => rmSync(folder, { recursive: true }))
  const ringSecret = join(folder, 'secret')
  writeFileSync(ringSecret, SECRET, { mode: 0o600 })
  const observers = Array.from({ length: count }, () => Credentials.ofRing(SECRET))
  const ring = await cliRing(count, SPACE_160, observers, flag === '--ring-secret' ? { ringSecret } : {})
  closing.push(() => ring.close())
  return ring
}

async function labWithKeys({ addresses }: CliRing): Promise<Lab> {
  const program = { command: process.execPath, args: [] }
  const lab = createLab({ connect: (options) => new InlineHost(options), program, protoDir: PROTO_DIR })
  closing.push(() => lab.close())
  await ok(lab, 'ring.attach', { address: addresses[0]!, token: shortToken() })
  await settled(lab, addresses.length)
  await ok(lab, 'key.generate', { count: 20 })
  await keysSettled(lab, 20)
  return lab
}

test('a node ends the stream of an observer whose token has expired', async () => {
  const { addresses } = await ringWith('--observers', 1)
  const client = new ObserverClient(addresses[0]!, Credentials.showing(shortToken()))
  closing.push(() => client.close())
  const [onMessage, over] = [vi.fn<() => void>(), vi.fn<(why: ChordError) => void>()]
  client.observe('', 0, { onMessage, over })
  await vi.waitFor(() => expect(onMessage).toHaveBeenCalled())
  expire()
  await expect.poll(() => over.mock.lastCall?.[0].message).toMatch(/^token expired: /)
})

test.each(['--observers', '--ring-secret'])('exports and the status say so, on a ring with %s', async (flag) => {
  const ring = await ringWith(flag, 2)
  const lab = await labWithKeys(ring)
  expect((await ok(lab, 'snapshot.export', {})).warning).toBeUndefined()
  const beforeMs = lab.model.record.info.toMs
  expire()
  expect((await ok(lab, 'snapshot.export', {})).warning).toContain('may lack keys of ')
  await expect.poll(() => lab.model.health.sentence).toBe('Token expired · reported by 2 of 2 nodes')
  expect(lab.model.health).toMatchObject({ lostKeys: 0, unserved: expect.stringContaining('attach again') })
  const past = await ok(lab, 'record.export', { format: 'snapshot', toMs: beforeMs })
  expect(past.warning).toContain('may lack keys of 2 nodes')

  await ok(lab, 'lab.reset', { confirm: true })
  await ok(lab, 'ring.attach', { address: ring.addresses[0]!, token: shortToken() })
  await expect.poll(() => lab.model.health.sentence).toBe('2 nodes · ring ideal · 20 keys')
  const { keys, warning } = await ok(lab, 'snapshot.export', {})
  expect([keys.length, warning]).toEqual([20, undefined])
})
