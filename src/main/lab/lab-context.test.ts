/** A handler's context shares the lab's state, and cannot reach the next ring once its own has ended. */
import { expect, onTestFinished, test } from 'vitest'
import { steadyDelay } from '../../shared/model/fault'
import { virtualPlatform } from '../host/platform/memory'
import { VirtualTime } from '../sim/virtual-time'
import { contextOf } from './lab-context'
import { LabParts } from './lab-parts'
import { labOptionsOn } from './memory-lab'

function contexts() {
  const time = new VirtualTime()
  const parts = new LabParts(labOptionsOn(virtualPlatform(time, 1), {}))
  onTestFinished(() => time.run(parts.close()))
  const whole = contextOf(parts, null)
  return { time, parts, whole, ofRing: whole.on() }
}

test('the context of a ring reads the current digest of the keys and the current seed', async () => {
  const { time, parts, whole, ofRing } = contexts()
  parts.host.keyDigest = 42
  await time.run(whole.faults.setSeed(7))
  expect([ofRing.host.keyDigest, ofRing.faults.seed]).toEqual([42, 7])
})

test('no field of a context or of the lab can be assigned', () => {
  const { parts, ofRing } = contexts()
  for (const target of [ofRing, parts]) expect(() => Object.assign(target, { maxNodes: 1 })).toThrow(TypeError)
})

test('a task that began in one context is cancelled in another', async () => {
  const { whole, ofRing } = contexts()
  const task = ofRing.tasks.runExport(
    'Wait',
    (_, stop) => new Promise((resolve) => stop.addEventListener('abort', resolve))
  )
  expect(whole.tasks.cancel(whole.model.tasks[0]!.task)).toBe(true)
  await expect(task).rejects.toThrow('wait: cancelled')
})

test('the context of an ended ring changes nothing on the next one', async () => {
  const { whole, ofRing } = contexts()
  const { model } = whole
  whole.restart(model.settings)
  const next = whole.ring.signal
  const changes: (() => unknown)[] = [
    () => ofRing.faults.set({ faults: [steadyDelay(null, null, 5)] }),
    () => ofRing.faults.clear(() => true),
    () => ofRing.faults.setSeed(7),
    () => ofRing.faults.setBreak({ ring: 'healing' }, true),
    () => ofRing.faults.clearBreaks(undefined),
    () => ofRing.clock.set({ rate: 1, paused: true }),
    () => ofRing.host.call('sync', {}),
    () => ofRing.act('node.add', 'add', [], async () => undefined),
    () => ofRing.restart(model.settings),
    () => ofRing.on()
  ]
  for (const change of changes) await expect(async () => change(), `${change}`).rejects.toThrow('the ring was replaced')
  expect([model.faults, whole.faults.breakViews, model.clock.paused, next.aborted]).toEqual([[], [], false, false])
})
