/** Pods that are lost together return one at a time, and the first must not wait for the second. */
import { expect, test } from 'vitest'
import { CAN_RUN, Machines } from './machines'
import { Operator, TEST_OPTIONS, WAIT } from './ring'
import { podAddress, StatefulSet } from './stateful-set'

test.runIf(CAN_RUN).each([
  { count: 3, lost: [1, 2] },
  { count: 3, lost: [0, 1] },
  { count: 3, lost: [0, 1, 2] },
  { count: 4, lost: [0, 3] }
])('of $count pods, $lost are lost together, and all keys return', TEST_OPTIONS, async ({ count, lost }) => {
  const machines = new Machines(count + lost.length)
  const operator = new Operator(machines)
  const pods = new StatefulSet(machines, operator.secretFile, count)
  const at = podAddress(0)
  await pods.reconcile()
  await (await operator.attach(at, count)).close()
  await operator.write(at)

  await pods.lose(lost)
  await pods.reconcile()
  await operator.expectReadable(at)
  // The last pod can be ready before the others name it.
  const whole = new RegExp(`^${count} nodes · each names the next as its successor\\n`)
  await expect.poll(() => operator.status(at), WAIT).toMatchObject({ code: 0, out: expect.stringMatching(whole) })
})
