import { afterEach, beforeEach, expect, test } from 'vitest'
import type { CommandName } from '../../shared/api/contract'
import type { Lesson } from '../../shared/formats/lesson'
import { connect } from '../state/session'
import { windowStore } from '../state/lab'
import { initialWindow } from '../state/window-state'
import { FixtureConnection } from '../test/fixture-connection'
import { picturedRing } from '../test/fixture-ring'
import { closeLesson, currentRun, startLesson } from './lesson-store'

const LESSON: Lesson = {
  format: 'torus-lab-lesson',
  version: 1,
  id: 'mine',
  title: 'Mine',
  about: '',
  minutes: 1,
  ring: { nodes: ['2', '8'], places: 1, copies: 1, keys: 20 },
  frames: [{ title: '', text: '', before: [], act: [], verb: 'Show' }],
  check: []
}

let disconnect = (): void => undefined
let door: FixtureConnection
let ids: string[]
beforeEach(async () => {
  windowStore.update(() => initialWindow())
  door = new FixtureConnection(await picturedRing(4, 8))
  ids = door.ring.liveIds()
  disconnect = connect(door)
  begin()
})
afterEach(async () => {
  await closeLesson()
  disconnect()
})

function begin(): void {
  startLesson(LESSON)
  windowStore.get().confirmation?.run()
}

const expectOwnRing = () => {
  expect(door.ring.liveIds()).toEqual(ids)
  expect(door.ring.keys.size).toBe(8)
  expect(windowStore.get().live.aside).toBeUndefined()
}

test('the ring of before comes back when the lesson is closed', async () => {
  await expect.poll(() => currentRun()?.phase).toBe('reading')
  expect(windowStore.get().live).toMatchObject({ keys: 20, aside: { nodes: 4, keys: 8 } })
  await closeLesson()
  expectOwnRing()
})

/** Does something when the lesson has asked the lab for this, before it hears what came of it. */
const once = (asked: CommandName, act: () => Promise<unknown>): Promise<unknown> =>
  new Promise((resolve) => {
    const call = door.call.bind(door)
    door.call = (command, request) => {
      const reply = call(command, request)
      if (command !== asked) return reply
      door.call = call
      resolve(act())
      return reply
    }
  })

test('a lesson that is closed while its ring starts does nothing to the one that comes back', async () => {
  await once('lab.start', closeLesson)
  expectOwnRing()
  expect(door.calls.at(-1)?.command).toBe('lab.reopen')
})

test('a lesson ends when somebody else brings the ring of before back, and does nothing to it', async () => {
  await once('clock.set', () => door.call('lab.reopen', {}))
  expect(currentRun()).toBeNull()
  // The next one begins when the first has done all that it would.
  begin()
  await expect.poll(() => currentRun()?.phase).toBe('reading')
  expect(windowStore.get().live.aside).toEqual({ nodes: 4, keys: 8 })
  await closeLesson()
  expectOwnRing()
})
