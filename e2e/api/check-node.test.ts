/** `torus-lab check-node` end to end. Its individual checks have unit tests against many faulty nodes. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { afterAll, describe, expect, it, vi } from 'vitest'
import {
  type Change,
  type CustomNode,
  startChanged
} from '../../src/main/interop/conformance/test/changed-node-testing'
import { type CliRing, cliRing } from '../../src/main/cli/test/test-ring'
import { inlineLab, ok, settled } from '../../src/main/lab/test/testing'
import { hashId } from '../../src/main/rpc/wire/hash'
import { addToId, SPACE_160 } from '../../src/shared/ring/ids'
import { ran } from '../../src/main/cli/test/testing'

const WAIT = { interval: 50 }

const nodes: CustomNode[] = []
afterAll(() => {
  for (const one of nodes) one.stop()
})

/** Starts a modified copy of the example node and resolves with its address. */
async function node(changes: readonly Change[], contact = ''): Promise<string> {
  const one = await startChanged(changes, contact)
  nodes.push(one)
  return one.address
}

const DEAF: Change = ['pred = node\n', 'pred = before\n']
const VIOLATION = { method: 'Notify', field: 'predecessor', says: 'answers notify but never takes a predecessor' }

describe('check-node', () => {
  it.concurrent('reports the violation of a faulty node, and exits with code 1', async () => {
    const address = await node([DEAF])
    const { code, out } = await ran('check-node', address, '--json')
    expect(JSON.parse(out)).toEqual({
      ok: false,
      node: { id: hashId(SPACE_160, address), address },
      checked: ['identity', 'place', 'routes', 'keys', 'owner', 'bad input', 'neighbours and hand-off'],
      flaws: [{ ...VIOLATION, expected: expect.any(String), got: expect.any(String) }]
    })
    expect(code).toBe(1)
  })

  it.concurrent('passes a lab node, alone or in a ring, and a correct custom node that joined that ring', async () => {
    const rings: CliRing[] = [await cliRing(1), await cliRing(2)]
    try {
      const [alone, member] = rings.map((ring) => ring.addresses[0] as string)
      // A node's author runs the check repeatedly.
      for (const address of [alone, alone, alone, member, await node([], member)]) {
        const { code, out } = await ran('check-node', address as string)
        expect(out).toMatch(new RegExp(`^right {2}${address} · checked: identity, place, `))
        expect(code).toBe(0)
      }
    } finally {
      await Promise.all(rings.map((ring) => ring.close()))
    }
  })

  it.concurrent('a lab reports the current violations of a foreign node', async () => {
    const lab = inlineLab()
    try {
      await ok(lab, 'lab.start', { count: 3, sampleKeys: 0 })
      const [contact] = (await settled(lab, 3)).nodes
      const address = await node([DEAF], contact?.address)
      // It found its first predecessor itself, but can learn of the next one only through Notify.
      const before = addToId(SPACE_160, hashId(SPACE_160, address), SPACE_160.size - 1n)
      await vi.waitFor(() => expect(lab.model.state().health.strangers).toHaveLength(1), WAIT)
      await ok(lab, 'node.add', { id: before })
      const violations = () => lab.model.state().health.strangers?.find((one) => one.address === address)?.flaws
      await vi.waitFor(() => expect(violations()).toContainEqual(expect.objectContaining(VIOLATION)), WAIT)
    } finally {
      await lab.close()
    }
  })

  it.concurrent('exits with code 2 for a malformed address, or one where no node answers', async () => {
    expect(await ran('check-node', 'nowhere')).toMatchObject({
      code: 2,
      err: expect.stringContaining('host:port: nowhere')
    })
    // Nothing listens on the first address, and the second is not a gRPC server.
    const other = createServer().listen(0, '127.0.0.1')
    await once(other, 'listening')
    const { port } = other.address() as AddressInfo
    for (const address of ['127.0.0.1:1', `127.0.0.1:${port}`]) {
      const { code, err, out } = await ran('check-node', address)
      expect([code, err, out]).toEqual([2, expect.stringContaining(`no node answers at address: ${address}\n`), ''])
    }
    other.close()
  })
})
