/** `torus-lab node --join`, with the node's own address among others, and with the address of a lab's node. */
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { SPACE_160 } from '../../../shared/ring/ids'
import { startRing } from '../../api/start-ring'
import { expectAll, idsIn, SavedRings } from '../../lab/test/data-folder-testing'
import { inlineLab, nodeOf, ok, settled } from '../../lab/test/testing'
import { findContacts } from '../node/contacts'
import { cliRing } from './test-ring'
import { printed, ran } from './testing'

const SELF = { id: '21'.repeat(20), address: '127.0.0.1:1' }

/** Runs `torus-lab node` while `work` runs, and then makes it leave. */
async function withNode(args: string[], work: () => Promise<unknown>): Promise<void> {
  const running = ran('node', ...args)
  try {
    await expect.poll(() => printed(running)).toContain('has joined the ring')
    await work()
  } finally {
    process.emit('SIGTERM', 'SIGTERM')
  }
  expect((await running).code).toBe(0)
}

test("a list of addresses may include the node's own", async () => {
  const ring = await cliRing(1)
  onTestFinished(() => ring.close())
  const { refs } = await findContacts([SELF.address, ...ring.addresses, SELF.address], SELF, SPACE_160)
  expect(refs).toEqual([{ id: ring.ids[0], address: ring.addresses[0] }])
})

test.each([1, 2])("a list with only the node's own address, %i times, is refused", async (length) => {
  const addresses = Array.from({ length }, () => SELF.address)
  await expect(findContacts(addresses, SELF, SPACE_160)).rejects.toThrow(
    `join address is the node itself: ${SELF.address}`
  )
})

test("a lab's status reports a node that joins from a terminal, until it leaves", async () => {
  const lab = inlineLab()
  onTestFinished(() => lab.close())
  const { node } = await ok(lab, 'node.add', {})
  await ok(lab, 'node.add', {})
  await settled(lab, 2)
  await withNode(['--join', node.address], async () => {
    await expect
      .poll(() => lab.model.health.sentence)
      .toBe('2 nodes · 1 more that this lab does not run · ring ideal · keys unknown')
    expect(lab.model.health).toMatchObject({ level: 'ideal', behind: [], broken: [] })
  })
  await expect.poll(() => lab.model.health.sentence).toBe('2 nodes · ring ideal · 0 keys')
})

test('a node that joins with a forgotten folder hands its keys to the lab when it leaves', async () => {
  const rings = new SavedRings(startRing)
  onTestFinished(() => rings.end())
  await rings.make(1)
  const folder = rings.folder(1)
  const lab = rings.lab(folder, 1)
  onTestFinished(() => rings.close())
  await rings.open(lab)
  const [node = '', other = ''] = idsIn(folder)
  await ok(lab, 'node.crash', { node })
  await ok(lab, 'node.forget', { node })
  await settled(lab, 3)
  const args = ['--data', join(folder, 'nodes', `${node}.forgotten-1`), '--join', nodeOf(lab, other).address]
  await withNode(args, () => expect.poll(() => lab.model.health.sentence).toContain('1 more that this lab'))
  await expectAll(lab)
})
