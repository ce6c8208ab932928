/** The "How to check" cells of the guarantees in docs/run/guarantees.md that need processes. */
import { describe, expect, test } from 'vitest'
import { CAN_RUN, Machines } from './machines'
import { addressOf, idOf, Ring, TEST_OPTIONS } from './ring'

const AT = addressOf(0)

async function ringOf(count: number, hasFolder = true) {
  const machines = new Machines(count + 1)
  const ring = new Ring(machines)
  const nodes = await ring.start(count, { hasFolder })
  return { machines, ring, operator: ring.operator, nodes }
}

describe.runIf(CAN_RUN)('how to check', TEST_OPTIONS, () => {
  test('a majority of the holders died without folders: the log says that writes may be lost', async () => {
    const { machines, nodes } = await ringOf(3, false)
    await machines.killTogether(['m1', 'm2'])
    await expect.poll(() => nodes[0]?.output()).toContain('acknowledged writes may be lost')
  })

  test.each(['is behind a firewall that rejects', 'is declared gone', 'gets a twin'])(
    'a running node %s: status has no row for it, and does not call it silent',
    async (how) => {
      const { machines, ring, operator, nodes } = await ringOf(4)
      const reject = 'eth0 meta l4proto tcp reject with tcp reset'
      if (how.includes('firewall')) machines.filter('m3', `iifname ${reject}`)
      else {
        machines.cutOff('m3')
        await operator.expectStatus(AT, 0, /at node-3\S+ is still silent/)
      }
      if (how === 'gets a twin') ring.startNode(4, { id: idOf(3) })
      else if (how === 'is declared gone') {
        const lab = await operator.attach(AT)
        await lab.untilListed({ id: idOf(3) })
        await lab.call('node.declareGone', { node: idOf(3), confirm: true })
      }
      // Unless it is declared gone, the next restart would wait for its folder, which status says.
      const pattern = how === 'is declared gone' ? /^(?![^]*(?:node-3|silent))/ : /^(?![^]*(?:node-3\S+ {2}|silent))/
      await operator.expectStatus(AT, 0, pattern)
      expect(nodes[3]?.child.exitCode).toBeNull()
    }
  )

  test.each([
    ['with its folder, it waits', true, 1, /^ring is restarting[^]*Start, resume or reconnect node-1\S+, node-2/],
    ['without a folder, status only lists too few nodes', false, 0, /^1 node · each names the next as its successor\n/]
  ])('the first node restarts while it is cut off: %s', async (_, hasFolder, code, pattern) => {
    const { machines, ring, operator } = await ringOf(3, hasFolder)
    await machines.switchOff('m0')
    await ring.startNode(0, { hasFolder }).prints(hasFolder ? /The ring is restarting/ : /begins a ring/)
    const status = await operator.run(['status', '--at', AT], 'm0')
    expect(status).toEqual({ code, out: expect.stringMatching(pattern) })
  })

  test('the folder of a lost machine is declared gone: every node logs it', async () => {
    const { machines, ring, operator } = await ringOf(3)
    await machines.killTogether(['m0', 'm1', 'm2'])
    machines.cutOff('m2')
    const nodes = [0, 1].map((i) => ring.startNode(i))
    const [, command = ''] = await operator.expectStatus(
      AT,
      1,
      /reconnect node-2\S+ If .* run "torus-lab (gone [^"]+)"/
    )
    await nodes[1]?.prints(/The ring is restarting/)
    expect(await operator.run([...command.split(' '), '--confirm'])).toMatchObject({ code: 0 })
    await operator.expectReadable(AT)
    for (const node of nodes) await node.prints(/data folder of node-2\S+ was declared gone/)
  })
})
