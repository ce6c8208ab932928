/**
 * Attaching a lab to a ring in other processes. Nodes that accept the token are observed; the rest are seen from
 * outside.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { ChordError } from '../../chord/errors'
import { createLab } from '../../lab/create-lab'
import type { Lab } from '../../lab/lab'
import { inlineLab, keysSettled, Listener, nodeOf, ok, PROTO_DIR, refusal, settled } from '../../lab/test/testing'
import { InlineHost } from '../../host/inline-host'
import { NodeChild } from '../../cluster/remote/child-process'
import { issue } from '../../rpc/security/authority'
import { RingClient } from '../../rpc/client/client'
import { Credentials } from '../../rpc/security/credentials'
import { mintToken } from '../../rpc/security/ring-token'
import { hashId } from '../../rpc/wire/hash'
import { buildCli } from '../test/built-cli'
import { authorityIn, writeCertificate } from './certificates'
import { type CliRing, cliRing } from '../test/test-ring'
import { TEST_DEADLINE_MS } from '../../util/test/deadline'
import { RingServer } from '../../rpc/server/server'

const SECRET = 'a-secret-of-observers'
const TOKEN = mintToken(SECRET, 'admin')
const closing: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

async function ringOf(count: number, observed: number): Promise<CliRing> {
  const observers = Array.from({ length: observed }, () => Credentials.ofRing(SECRET))
  const ring = await cliRing(count, SPACE_160, observers)
  closing.push(() => ring.close())
  return ring
}

function emptyLab(args: string[] = []): Lab {
  const program = { command: process.execPath, args }
  const lab = createLab({ connect: (options) => new InlineHost(options), program, protoDir: PROTO_DIR })
  closing.push(() => lab.close())
  return lab
}

test('from one address the whole ring is discovered, queried, controlled, and joined by a lab node', async () => {
  const ring = await ringOf(3, 3)
  const lab = emptyLab()
  const listener = new Listener(lab)
  const { nodes, outside } = await ok(lab, 'ring.attach', { address: ring.addresses[1]!, token: TOKEN })
  expect([[...nodes].sort(), outside]).toEqual([[...ring.ids].sort(), []])
  await settled(lab, 3)
  for (let i = 0; i < 20; i++) await ok(lab, 'key.put', { key: `k${i}`, value: { encoding: 'utf8', data: 'v' } })
  await keysSettled(lab, 20)
  expect((await ok(lab, 'key.list', {})).total).toBe(20)
  const [id = ''] = ring.ids
  await ok(lab, 'node.hang', { node: id })
  expect(nodeOf(lab, id).state).toBe('hung')
  await ok(lab, 'node.resume', { node: id })
  await settled(lab, 3)

  const { node } = await ok(lab, 'node.add', {})
  await settled(lab, 4)
  await keysSettled(lab, 20)
  expect([nodeOf(lab, node.id).outside, lab.model.health.lostKeys]).toEqual([undefined, 0])
  await ok(lab, 'node.leave', { node: node.id })
  await expect.poll(() => ring.ids.reduce((sum, one) => sum + nodeOf(lab, one).keys, 0)).toBe(20)
  const { keysLost } = await ok(lab, 'node.crash', { node: id })
  expect([nodeOf(lab, id).state, lab.model.health.lostKeys]).toEqual(['crashed', keysLost])
  expect((await ok(lab, 'key.list', {})).total).toBe(20 - keysLost)
  expect(await refusal(lab, 'node.restart', { node: id })).toMatchObject({ message: expect.stringContaining(id) })
  expect(listener.gaps()).toEqual([])
  // Detaching leaves the ring unchanged.
  await ok(lab, 'lab.reset', { confirm: true })
  expect(lab.model.nodes.size).toBe(0)
  const again = await ok(lab, 'ring.attach', { address: ring.addresses[1]!, token: TOKEN })
  expect(again.nodes).toHaveLength(2)
})

test('nodes that refuse the token are seen from outside, and nothing about them is guessed', async () => {
  const ring = await ringOf(3, 1)
  const lab = emptyLab()
  const { outside } = await ok(lab, 'ring.attach', { address: ring.addresses[2]!, token: TOKEN })
  expect([...outside].sort()).toEqual(ring.ids.slice(1).sort())
  await settled(lab, 3)
  const [, id = ''] = ring.ids
  expect(nodeOf(lab, id)).toMatchObject({ outside: true, fingers: [] })
  expect((await refusal(lab, 'node.crash', { node: id })).message).toBe(
    `node is only visible from outside and takes no commands: ${id}`
  )
})

test('the keys of nodes that are seen from outside are reported as unknown, not as zero', async () => {
  const ring = await ringOf(2, 1)
  const [observed = '', outside = ''] = ring.ids
  const lab = emptyLab()
  await ok(lab, 'ring.attach', { address: ring.addresses[0]!, token: TOKEN })
  await expect.poll(() => lab.model.health.sentence).toBe('2 nodes · ring ideal · keys unknown')
  for (let i = 0; nodeOf(lab, observed).keys === 0; i++)
    await ok(lab, 'key.put', { key: `k${i}`, value: { encoding: 'utf8', data: 'v' } })
  await expect.poll(() => lab.model.health.sentence).toMatch(/^2 nodes · ring ideal · at least \d+ keys?$/)
  expect(await ok(lab, 'node.stake', { act: 'crash', nodes: [outside] })).toMatchObject({
    keys: 0,
    sentence: 'crash 1 node; keys that only they hold would be lost'
  })
})

test('a paused process, in the lab or not, is shown as hung, can be declared gone, and recovers', async () => {
  const outDir = await buildCli()
  closing.push(async () => rmSync(outDir, { recursive: true }))
  const address = (await ringOf(1, 1)).addresses[0]!
  const child = new NodeChild(
    { command: process.execPath, args: [join(outDir, 'cli.cjs')] },
    ['--join', address],
    SECRET
  )
  closing.push(() => (child.kill(), child.ended))
  await child.running
  const { id: node } = await child.listening
  const lab = emptyLab([join(outDir, 'cli.cjs')])
  await ok(lab, 'ring.attach', { address, token: TOKEN })
  const { node: own } = await ok(lab, 'node.add', { process: true })
  await settled(lab, 3)
  const states = () => [node, own.id].map((id) => nodeOf(lab, id).state)
  child.suspend()
  process.kill(own.process?.pid ?? NaN, 'SIGSTOP')
  // Called before the pause is detected.
  const listed = ok(lab, 'key.list', {})
  await expect.poll(states).toEqual(['hung', 'hung'])
  for (const id of [node, own.id]) await ok(lab, 'node.declareGone', { node: id, confirm: true })
  await listed
  child.resume()
  await ok(lab, 'node.resume', { node: own.id })
  await expect.poll(states).toEqual(['running', 'running'])
})

test('a key with copies in several processes counts once, and stays deleted while a hung one holds its value', async () => {
  const ring = await ringOf(3, 3)
  const lab = emptyLab()
  await ok(lab, 'ring.attach', { address: ring.addresses[0]!, token: TOKEN })
  await ok(lab, 'settings.set', { replicas: 2 })
  await ok(lab, 'settings.set', { replicas: 3 })
  for (const count of [10, 20]) {
    await ok(lab, 'key.generate', { count: 10 })
    await keysSettled(lab, count)
  }
  const replicas = async () => (await ok(lab, 'key.list', {})).rows.flatMap(({ holders }) => holders).length
  await expect.poll(replicas).toBe(60)
  const { total, rows } = await ok(lab, 'key.list', { limit: 1 })
  const { key = '', owner = '' } = rows[0] ?? {}
  expect([total, (await ok(lab, 'node.stake', { act: 'crash', nodes: [owner] })).keys]).toEqual([20, 0])
  const node = ring.ids.find((id) => id !== owner) ?? ''
  await ok(lab, 'node.hang', { node })
  await ok(lab, 'key.delete', { key, from: owner })
  expect((await ok(lab, 'key.list', { search: key })).total).toBe(0)
  expect(lab.model.state().health.lostBy?.hung ?? 0).toBe(0)
  await ok(lab, 'node.resume', { node })
})

test('node.declareGone is refused if no running node accepts commands', async () => {
  const ring = await ringOf(2, 0)
  const lab = emptyLab()
  await ok(lab, 'ring.attach', { address: ring.addresses[0]!, token: TOKEN })
  const { message } = await refusal(lab, 'node.declareGone', { node: ring.ids[0]!, confirm: true })
  expect(message).toContain('no running node accepts commands')
})

test("a TLS ring is shown to a certificate holder, within the certificate's role", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'attach-tls-'))
  closing.push(async () => rmSync(folder, { recursive: true }))
  const [ringSecret, tls] = [join(folder, 'secret'), join(folder, 'ring')]
  writeFileSync(ringSecret, SECRET, { mode: 0o600 })
  const ring = await cliRing(3, SPACE_160, [], { ringSecret, tls })
  closing.push(() => ring.close())
  const certificate = async (role: 'admin' | 'observer'): Promise<string> => {
    const authority = (await authorityIn(tls))!
    const own = await issue(authority, { role, address: null }, 3_600_000)
    writeCertificate(join(folder, role), authority.certificate, own, tls)
    return join(folder, role)
  }
  const address = ring.addresses[0]!
  const lab = emptyLab()
  const missing = join(folder, 'missing')
  expect((await refusal(lab, 'ring.attach', { address, token: TOKEN, tls: missing })).message).toContain(missing)
  expect((await refusal(lab, 'ring.attach', { address, token: TOKEN })).message).toBe(
    `node refuses: ${address}: it uses TLS, but no certificate was presented`
  )
  const { outside } = await ok(lab, 'ring.attach', { address, token: TOKEN, tls: await certificate('admin') })
  expect(outside).toEqual([])
  await settled(lab, 3)
  const [id = ''] = ring.ids
  const detail = await ok(lab, 'node.detail', { node: id })
  // The same computer, so its clock matches ours within the measurement error.
  expect(Math.abs(detail.process?.clock?.aheadMs ?? Infinity)).toBeLessThanOrEqual(detail.process!.clock!.withinMs + 5)

  // The ring admits lab nodes, each with its own certificate.
  for (let i = 0; i < 20; i++) await ok(lab, 'key.put', { key: `k${i}`, value: { encoding: 'utf8', data: 'v' } })
  const { node } = await ok(lab, 'node.add', {})
  await ok(lab, 'node.add', {})
  await settled(lab, 5)
  await keysSettled(lab, 20)
  expect((await ok(lab, 'key.get', { key: 'k7', from: node.id })).value?.data).toBe('v')
  // They also reject a caller with neither token nor certificate.
  const outsider = new RingClient(node.address, { timeoutMs: TEST_DEADLINE_MS })
  closing.push(async () => outsider.close())
  await expect(outsider.ping()).rejects.toBeInstanceOf(ChordError)
  await ok(lab, 'node.crash', { node: node.id })
  await ok(lab, 'node.restart', { node: node.id })
  await settled(lab, 5)

  // An observer's certificate limits what an admin's token would allow.
  const looker = emptyLab()
  await ok(looker, 'ring.attach', { address, token: TOKEN, tls: await certificate('observer') })
  expect(await refusal(looker, 'node.crash', { node: id })).toMatchObject({
    message: 'role may not ask for crash: observer'
  })
  expect(await refusal(looker, 'node.add', {})).toMatchObject({
    message: 'no ring node will enroll a lab node: role may not ask for enroll: observer'
  })
})

test('a ring that requires tokens admits lab nodes, which then admit only its nodes', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'attach-token-'))
  closing.push(async () => rmSync(folder, { recursive: true }))
  const ringSecret = join(folder, 'secret')
  writeFileSync(ringSecret, SECRET, { mode: 0o600 })
  const ring = await cliRing(2, SPACE_160, [], { ringSecret })
  closing.push(() => ring.close())
  const lab = emptyLab()
  await ok(lab, 'ring.attach', { address: ring.addresses[0]!, token: TOKEN })
  const { node } = await ok(lab, 'node.add', {})
  await settled(lab, 3)
  const errorOf = async (credentials: Credentials): Promise<unknown> => {
    const client = new RingClient(node.address, { credentials })
    closing.push(async () => client.close())
    return client.ping().then(() => 'welcome', String)
  }
  expect(await errorOf(Credentials.none)).toContain('token is missing')
  expect(await errorOf(Credentials.showing(TOKEN))).toContain('token is not the peer token')
  expect(await errorOf(Credentials.ofRing(SECRET))).toBe('welcome')
})

test('attach refuses a bad address, a missing node, another id width, or a lab that already has a ring', async () => {
  const lab = emptyLab()
  const errorOf = async (address: string): Promise<string> => (await refusal(lab, 'ring.attach', { address })).message
  expect(await errorOf('nowhere')).toBe('address is not host:port: nowhere')
  expect(await errorOf('127.0.0.1:1')).toBe('no node answers at: 127.0.0.1:1')
  const starting = await RingServer.bind({ space: SPACE_160, port: 0 })
  closing.push(async () => starting.crash())
  expect(await errorOf(starting.address)).toBe(`node is still starting: ${starting.address}`)
  const narrow = inlineLab({ bits: 16 })
  closing.push(() => narrow.close())
  const { node } = await ok(narrow, 'node.add', {})
  expect(await errorOf(node.address)).toBe(`ring with another id width: ${node.address} has ids of 9 to 16 bits`)
  expect(lab.model.nodes.size).toBe(0)
  expect(await refusal(narrow, 'ring.attach', { address: node.address })).toMatchObject({
    message: 'lab already has a ring: 1 node (reset it first)'
  })
})

test('after a lesson the lab is attached again, even without its first contact, and no write is lost', async () => {
  const ring = await ringOf(3, 3)
  const lab = emptyLab()
  const put = (key: string) => ok(lab, 'key.put', { key, value: { encoding: 'utf8', data: key } })
  const client = new RingClient(ring.addresses[1]!, { space: SPACE_160, timeoutMs: TEST_DEADLINE_MS })
  closing.push(async () => client.close())
  await ok(lab, 'ring.attach', { address: ring.addresses[0]!, token: TOKEN })
  await settled(lab, 3)
  await ok(lab, 'node.leave', { node: ring.ids[0]! })
  const { node } = await ok(lab, 'node.add', { id: hashId(SPACE_160, 'k0') })
  await settled(lab, 3)
  await put('k0')
  await expect.poll(() => nodeOf(lab, node.id).keys).toBe(1)

  await ok(lab, 'lab.reset', { confirm: true, aside: true })
  await ok(lab, 'lab.start', { count: 2, sampleKeys: 3 })
  expect(lab.unsavedWork.atRisk()).toBeNull()
  await client.put('during', Buffer.from('during'))
  expect((await ok(lab, 'lab.reopen', {})).nodes.toSorted()).toEqual(ring.ids.slice(1).toSorted())

  for (const key of ['k0', 'during']) expect((await ok(lab, 'key.get', { key })).value?.data).toBe(key)
  await put('after')
  expect(Buffer.from((await client.get('after')).value).toString()).toBe('after')
})
