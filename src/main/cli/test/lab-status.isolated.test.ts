/** The exit code of `status` at a lab, and the health checks that must not follow it. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Client, credentials } from '@grpc/grpc-js'
import { afterAll, expect, onTestFinished, test, vi } from 'vitest'
import { labRest } from '../../gateway/rest/lab-rest'
import { InlineHost } from '../../host/inline-host'
import { createLab } from '../../lab/create-lab'
import type { Lab } from '../../lab/lab'
import { inlineLab, ok, PROTO_DIR, refusal, settled } from '../../lab/test/testing'
import { apiSettings } from '../../startup/api-options'
import { ran } from './testing'

vi.stubEnv('TORUS_LAB_TOKEN', 'a-token-that-nobody-guesses')
afterAll(() => void vi.unstubAllEnvs())

/** Serves the lab's API, and returns its URL. */
async function serve(lab: Lab): Promise<string> {
  const rest = labRest(lab, { ...apiSettings({}), host: '127.0.0.1', version: '0' })
  onTestFinished(() => rest.close().then(() => lab.close()))
  return `http://127.0.0.1:${await rest.listen(0)}`
}

const expectStatus = (at: string, code: number, text: string): Promise<void> =>
  expect.poll(() => ran('status', '--at', at)).toMatchObject({ code, out: expect.stringContaining(text) })

test('a lab without running nodes fails if one of them has crashed', async () => {
  const lab = inlineLab()
  const at = await serve(lab)
  await expectStatus(at, 0, 'No nodes running')
  const { id: node } = (await ok(lab, 'node.add', {})).node
  await ok(lab, 'node.hang', { node })
  await expectStatus(at, 0, 'No nodes running')
  await ok(lab, 'node.crash', { node, confirm: true })
  await expectStatus(at, 1, 'No nodes running')
  await ok(lab, 'node.restart', { node })
  await ok(lab, 'node.leave', { node, confirm: true })
  await expectStatus(at, 0, 'No nodes running')
})

test('an injected fault, a paused clock and a silent node are healthy', async () => {
  const lab = inlineLab({ replicas: 3, stabilizeIntervalMs: 200 })
  const at = await serve(lab)
  const { nodes } = await ok(lab, 'lab.start', { count: 4 })
  await settled(lab, 4)
  await ok(lab, 'node.hang', { node: nodes[0]! })
  await expectStatus(at, 0, 'is still silent')
  await ok(lab, 'fault.set', { faults: [{ kind: 'delay', from: null, to: null, ms: 1 }] })
  await ok(lab, 'clock.set', { paused: true })
  await expectStatus(at, 0, '2 faults on')
})

// Windows cannot delete open files.
test.skipIf(process.platform === 'win32')(
  'a disk that refuses writes fails `status`, but no health check',
  async () => {
    const dataDir = mkdtempSync(join(tmpdir(), 'torus-lab-status-'))
    const lab = createLab({ connect: (options) => new InlineHost(options), protoDir: PROTO_DIR, dataDir })
    const at = await serve(lab)
    const { address } = (await ok(lab, 'node.add', {})).node
    rmSync(dataDir, { recursive: true })
    await refusal(lab, 'key.put', { key: 'key', value: { encoding: 'utf8', data: 'x' } })
    await expectStatus(at, 1, 'Disk is refusing writes · reported by 1 of 1 node')
    await expectStatus(address, 1, '1 node · disk is refusing writes')

    expect((await fetch(`${at}/health`)).status).toBe(200)
    const client = new Client(address, credentials.createInsecure())
    onTestFinished(() => client.close())
    const asIs = (bytes: Buffer): Buffer => bytes
    const reply = await new Promise<Buffer | undefined>((resolve) =>
      client.makeUnaryRequest('/grpc.health.v1.Health/Check', asIs, asIs, Buffer.alloc(0), (_, bytes) => resolve(bytes))
    )
    // Field 1 is SERVING.
    expect(reply).toEqual(Buffer.of(8, 1))
  }
)
