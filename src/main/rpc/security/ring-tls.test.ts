/** Nodes that authenticate each other with certificates from their ring's authority. */
import { afterEach, beforeAll, expect, test } from 'vitest'
import { status } from '@grpc/grpc-js'
import type { Refused } from '../server/admission'
import { issue, newAuthority, type Pair } from './authority'
import { RingClient } from '../client/client'
import { Credentials } from './credentials'
import { SystemClock } from '../../host/time/system-clock'
import { probeAddress } from '../link/probe'
import { type Named, RingTls, serialOf, type TlsMaterial } from './ring-tls'
import { pingHandler, type TestNode, testNode } from '../test/test-nodes'
import { TEST_DEADLINE_MS } from '../../util/test/deadline'

const HOUR_MS = 3_600_000
const ID = { a: 'a'.repeat(40), b: 'b'.repeat(40), c: 'c'.repeat(40) }
const closing: (() => Promise<void> | void)[] = []
let authority: Pair

beforeAll(async () => {
  authority = await newAuthority()
})
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

async function material(named: Named, by = authority, forMs = HOUR_MS): Promise<TlsMaterial> {
  return { authority: authority.certificate, ...(await issue(by, named, forMs)), revoked: new Set() }
}

interface TlsNode extends TestNode {
  tls: RingTls
  material: TlsMaterial
  refused: Refused[]
}

/** A ring member. If `address` is given, its certificate names that instead of its real address. */
async function member(id: string, address?: string): Promise<TlsNode> {
  const refused: Refused[] = []
  let own: { tls: RingTls; material: TlsMaterial } | undefined
  const credentials = Credentials.ofRing(null, async (bound) => {
    const made = await material({ role: 'peer', address: address ?? bound })
    own = { tls: new RingTls(made), material: made }
    return own.tls
  })
  const handler = pingHandler(() => node.ref)
  const node: TestNode = await testNode(id, handler, { credentials, onRefused: (one) => refused.push(one) })
  closing.push(() => node.close())
  return { ...node, ...own!, refused }
}

function client({ ref }: TestNode, tls: RingTls | null): RingClient {
  const one = new RingClient(ref.address, { credentials: Credentials.showing('', tls), timeoutMs: TEST_DEADLINE_MS })
  closing.push(() => one.close())
  return one
}

test('members call each other both ways, and programs call within the role of their certificate', async () => {
  const [a, b] = [await member(ID.a), await member(ID.b)]
  // A probe for a listener is not reported as a refusal.
  expect(await probeAddress(a.ref.address, 3000, new SystemClock())).toBe('alive')
  expect(await a.links.call(b.ref, 'ping', {}, 3000)).toMatchObject({ node: b.ref })
  expect(await b.links.call(a.ref, 'ping', {}, 3000)).toMatchObject({ node: a.ref })
  const observer = client(a, new RingTls(await material({ role: 'observer', address: null })))
  expect((await observer.ping()).node).toEqual(a.ref)
  const message = 'role may not call /toruslab.Storage/Delete: observer'
  await expect(observer.delete('key')).rejects.toMatchObject({ code: 'refused', message })
  expect([...a.refused, ...b.refused]).toMatchObject([{ code: status.PERMISSION_DENIED, details: message }])
})

test('a missing, foreign, expired or revoked certificate is refused', async () => {
  const node = await member(ID.a)
  const named: Named = { role: 'client', address: null }
  const good = await material(named)
  const revoked = await material(named)
  node.tls.renew({ ...node.material, revoked: new Set([serialOf(revoked.certificate)]) })
  const cases: [RingTls | null, string][] = [
    [null, 'no TLS: wrong version number'],
    [new RingTls(await material(named, await newAuthority())), 'certificate is for another ring'],
    [new RingTls(await material(named, authority, -1000)), 'certificate expired: 2'],
    [new RingTls(revoked), `certificate is revoked: ${serialOf(revoked.certificate)}`]
  ]
  for (const [tls, why] of cases) {
    const reported = node.refused.length
    await expect(client(node, tls).ping(), why).rejects.toMatchObject({ code: 'unavailable' })
    // The clients of the earlier cases keep dialling.
    const reasons = node.refused.slice(reported).map(({ details }) => details)
    expect(reasons, why).toContainEqual(expect.stringContaining(why))
  }
  expect((await client(node, new RingTls(good)).ping()).node).toEqual(node.ref)
  // The reverse case: a client whose clock is ahead of the node's.
  node.tls.renew(await material({ role: 'peer', address: node.ref.address }, authority, -1000))
  await expect(client(node, new RingTls(good)).ping()).rejects.toThrow(
    'certificate of the node has expired by the clock of this machine'
  )
})

test('a client of another ring learns that the node’s certificate is for another ring', async () => {
  const other = await newAuthority()
  const tls = new RingTls({
    ...(await material({ role: 'client', address: null }, other)),
    authority: other.certificate
  })
  await expect(client(await member(ID.a), tls).ping()).rejects.toThrow('certificate is for another ring')
})

test('a node cannot send a hello as another node or impersonate it at its address', async () => {
  const a = await member(ID.a)
  const b = await member(ID.b)
  // Its certificate names a different address from the one that it listens on.
  const liar = await member(ID.c, b.ref.address)
  await expect(liar.links.call(a.ref, 'ping', {}, 3000)).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining(`certificate is for ${b.ref.address}, hello from ${liar.ref.address}`)
  })
  await expect(a.links.call(liar.ref, 'ping', {}, 3000)).rejects.toMatchObject({
    code: 'unavailable',
    message: expect.stringContaining(`certificate is for another node: ${b.ref.address}, not ${liar.ref.address}`)
  })
})

test('certificates are renewed while the ring runs, and a revoked member is disconnected', async () => {
  const [a, b] = [await member(ID.a), await member(ID.b)]
  await b.links.call(a.ref, 'ping', {}, 3000)
  const next = await material({ role: 'peer', address: b.ref.address })
  b.tls.renew(next)
  expect(await b.links.call(a.ref, 'ping', {}, 3000)).toMatchObject({ node: a.ref })
  const lost = new Promise((resolve) => b.links.onLinkLost(resolve))
  a.tls.renew({ ...a.material, revoked: new Set([serialOf(b.material.certificate), serialOf(next.certificate)]) })
  await lost
  await expect(b.links.call(a.ref, 'ping', {}, 3000)).rejects.toMatchObject({ code: 'unavailable' })
})

test('a serial number is reported in upper case, as the revocation list has it', async () => {
  const own = await material({ role: 'client', address: null })
  for (const serial of [serialOf(own.certificate), new RingTls(own).serial]) expect(serial).toMatch(/^[\dA-F]{32}$/)
})

// OpenSSL writes serial numbers in upper case and Electron's BoringSSL in lower case, and a ring may run on both.
test.each(['toUpperCase', 'toLowerCase'] as const)('a revocation list matches in either case: %s', async (toCase) => {
  const [a, b] = [await member(ID.a), await member(ID.b)]
  a.tls.renew({ ...a.material, revoked: new Set([serialOf(b.material.certificate)[toCase]()]) })
  await expect(a.links.call(b.ref, 'ping', {}, 3000)).rejects.toThrow('certificate is revoked')
  await expect(b.links.call(a.ref, 'ping', {}, 3000)).rejects.toMatchObject({ code: 'unavailable' })
})
