/**
 * A ring with TLS and tokens, and three kinds of nodes: external processes, the lab's processes, and nodes inside the
 * lab.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { createLab } from '../../lab/create-lab'
import { keysSettled, nodeOf, ok, PROTO_DIR, settled } from '../../lab/test/testing'
import { InlineHost } from '../../host/inline-host'
import { buildCli } from './built-cli'
import { ran } from './testing'

let outDir: string
beforeAll(async () => {
  outDir = await buildCli()
})
afterAll(() => rm(outDir, { recursive: true, force: true }))
const closing: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close()
})

/** `torus-lab node` in a process of its own; resolves to its address when it is on the ring. */
async function startNode(...args: string[]): Promise<string> {
  const child: ChildProcess = spawn(process.execPath, [join(outDir, 'cli.cjs'), 'node', '--json', ...args], {
    stdio: ['ignore', 'pipe', 'inherit']
  })
  const ended = new Promise((resolve) => child.once('exit', resolve))
  closing.push(async () => {
    child.kill('SIGKILL')
    await ended
  })
  for await (const line of createInterface(child.stdout!)) {
    const notice = JSON.parse(line) as { event: string; address: string }
    if (notice.event === 'running') return notice.address
  }
  throw new Error('node ended')
}

test('lab nodes, in process and in their own processes, join an external TLS ring', async () => {
  const [secret, tls, admin] = ['secret', 'ring-tls', 'admin-tls'].map((name) => join(outDir, name)) as [
    string,
    string,
    string
  ]
  const { out: token } = await ran('token', '--ring-secret', secret, '--role', 'admin')
  expect(await ran('cert', '--tls', tls, '--role', 'admin', '--out', admin)).toMatchObject({ code: 0 })
  const ringFlags = ['--ring-secret', secret, '--tls', tls, '--replicas', '2']
  const first = await startNode(...ringFlags)
  await startNode(...ringFlags, '--join', first)

  const program = { command: process.execPath, args: [join(outDir, 'cli.cjs')] }
  const lab = createLab({ connect: (options) => new InlineHost(options), program, protoDir: PROTO_DIR })
  closing.push(() => lab.close())
  await ok(lab, 'ring.attach', { address: first, token: token.trim(), tls: admin })
  await settled(lab, 2)
  for (let i = 0; i < 20; i++) await ok(lab, 'key.put', { key: `k${i}`, value: { encoding: 'utf8', data: `${i}` } })
  const inside = await ok(lab, 'node.add', {})
  const apart = await ok(lab, 'node.add', { process: true })
  await settled(lab, 4)
  await keysSettled(lab, 20)
  expect(apart.node.process?.pid).toBeGreaterThan(0)
  // The lab nodes admit only members, and are still part of the ring.
  const tokenFile = join(outDir, 'admin.token')
  await writeFile(tokenFile, token)
  const status = await ran('status', '--at', first, '--tls', admin, '--token-file', tokenFile)
  expect([status.err, status.code, status.out.split('\n')[0]]).toEqual([
    '',
    0,
    '4 nodes · each names the next as its successor · 2 of them refuse to answer'
  ])
  for (const from of [inside.node.id, apart.node.id])
    expect((await ok(lab, 'key.get', { key: 'k7', from })).value?.data).toBe('7')

  await ok(lab, 'node.leave', { node: inside.node.id })
  await settled(lab, 3)
  expect([nodeOf(lab, inside.node.id).state, lab.model.health.lostKeys]).toEqual(['left', 0])
})
