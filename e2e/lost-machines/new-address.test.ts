/** A node returns under its name on another machine, as a pod does, while its peers still have connections to the old one. */
import { expect, test } from 'vitest'
import { CAN_RUN, Machines } from './machines'
import { addressOf, idOf, Ring, TEST_OPTIONS } from './ring'

test.runIf(CAN_RUN)('a node that returns at another IP address serves again', TEST_OPTIONS, async ({ annotate }) => {
  const machines = new Machines(4)
  const ring = new Ring(machines)
  const { operator } = ring
  await ring.start(3)
  const lab = await operator.attach(addressOf(0), 3)
  await machines.switchOff('m1')
  await lab.untilListed({ id: idOf(1), state: 'hung' })

  const startedMs = performance.now()
  const returned = ring.startNode(1, { machine: 'm3' })
  await expect.poll(() => returned.output()).toContain('has joined the ring')
  await annotate(`served after ${Math.round(performance.now() - startedMs)} ms`)
  await operator.expectReadable(addressOf(1))
  await operator.expectStatus(addressOf(0), 0, /^3 nodes · each names the next as its successor\n/)
  // The lab had a connection to the old machine too.
  await lab.untilReplicated(3)
})
