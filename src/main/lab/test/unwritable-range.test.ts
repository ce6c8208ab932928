/** The ring marks a range as "Cannot be written" while its owner reports the view as unreachable. */
import { expect, test } from 'vitest'
import { Watcher } from './oracle/watcher'
import { nodeOf, ok, send } from './testing'

test('the mark of an idle range ends soon after an outage that is too short for a view change', async () => {
  const { lab, ids } = await Watcher.start(12, 0)
  const { owner } = await ok(lab, 'key.lookup', { key: 'pear' })
  const after = (steps: number) => ids[(ids.indexOf(owner!) + steps) % ids.length]!
  const isMarked = () => nodeOf(lab, owner!).views?.some(({ state }) => state === 'unreachable')
  await ok(lab, 'fault.set', { faults: [{ kind: 'cut', from: owner, to: [after(1), after(2)] }] })
  void send(lab, 'key.get', { key: 'pear', from: after(10) })
  await lab.time.pass(350)
  // Without its origin, the get is not repeated. The owner reports its views when it notices the crash.
  await ok(lab, 'node.crash', { node: after(10) })
  expect(await lab.time.until(() => isMarked() === true, 100)).toBe(true)
  await ok(lab, 'fault.clear', {})
  await lab.time.pass(3000)
  expect([lab.model.health.level, isMarked()]).toEqual(['ideal', false])
})
