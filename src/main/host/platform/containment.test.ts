/** An unexpected exception costs one call or one node, and is logged. */
import { afterEach, expect, test, vi } from 'vitest'
import { ChordError } from '../../chord/errors'
import { ChordNode } from '../../chord/node'
import { Storage } from '../../chord/records/storage'
import { Orphans } from '../../chord/replication/orphans'
import { keysSettled, Listener, nodeOf, ok, settled, waitFor } from '../../lab/test/testing'
import { VirtualLab } from '../../lab/virtual-lab'
import { DiskError } from '../../store/disk-error'

let lab: VirtualLab
let listener: Listener
afterEach(async () => {
  vi.restoreAllMocks()
  await lab.close()
})

async function start(isStrict = false): Promise<void> {
  lab = new VirtualLab()
  Object.assign(lab.platform, { isStrict })
  listener = new Listener(lab)
  await ok(lab, 'lab.start', { count: 5, sampleKeys: 30 })
  await settled(lab, 5)
}

const logged = () => listener.batches.flatMap(({ events }) => events.filter((event) => event.type === 'node-error'))
const fail = (cause: unknown) => (): never => {
  throw cause
}

test.each([
  {
    where: 'a timer',
    inject: (cause: Error) => vi.spyOn(Storage.prototype, 'sweep').mockImplementationOnce(fail(cause))
  },
  {
    where: 'work that no caller awaits',
    inject: (cause: Error) => vi.spyOn(Orphans.prototype, 'handOff').mockRejectedValueOnce(cause)
  }
])('an exception in $where crashes only its node, which can be restarted', async ({ inject }) => {
  await start()
  inject(new TypeError('oops'))
  await settled(lab, 4)
  const [{ node = '', text = '' } = {}, ...more] = logged()
  expect([text, more]).toEqual([expect.stringMatching(/^unexpected exception: oops\n +at .*containment\.test/), []])
  expect(nodeOf(lab, node)).toMatchObject({ state: 'crashed', reason: 'unexpected exception: oops' })
  await ok(lab, 'node.restart', { node })
  await settled(lab, 5)
  await keysSettled(lab, 30)
})

test.each([new ChordError('internal', 'a bug in a peer'), new DiskError('io', 'a failing disk')])(
  '$message crashes no node',
  async (cause) => {
    await start()
    vi.spyOn(Orphans.prototype, 'handOff').mockRejectedValueOnce(cause)
    await waitFor(lab, () => expect(logged()).toMatchObject([{ text: expect.stringContaining(cause.message) }]))
    expect(lab.model.live()).toHaveLength(5)
  }
)

test('an exception in a handler fails only its call, and a repeated one is logged once', async () => {
  const handle = vi.spyOn(ChordNode.prototype, 'handle')
  await start()
  const [from, to] = lab.model.state().nodes
  await ok(lab, 'clock.set', { paused: true })
  await lab.time.pass(1000)
  const ping = () => lab.callHost('ping', { node: from!.id, to: to!, timeoutMs: 1000 })
  const oops = fail(new TypeError('oops'))
  handle.mockImplementationOnce(oops).mockImplementationOnce(oops)
  expect([await ping(), await ping(), await ping()].map(({ error }) => error)).toEqual(['internal', 'internal', null])
  await waitFor(lab, () => expect(logged()).toMatchObject([{ node: to!.id }]))
  expect(lab.model.live()).toHaveLength(5)
})

test('in a test or a simulation, the exception fails the run', async () => {
  expect(new VirtualLab().platform.isStrict).toBe(true)
  await start(true)
  vi.spyOn(Orphans.prototype, 'handOff').mockRejectedValueOnce(new TypeError('oops'))
  await expect(lab.time.pass(60_000)).rejects.toThrow('oops')
})
