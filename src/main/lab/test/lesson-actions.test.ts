/** A student acts on the ring by hand during a lesson. lesson-actions-all.test.ts plays more cases. */
import { expect, it, onTestFinished } from 'vitest'
import { COMMANDS } from '../../../shared/api/contract'
import { effectOf } from '../../../shared/api/commands'
import { type LessonFrame, lessonSchema } from '../../../shared/formats/lesson'
import { LessonRing } from '../../../shared/lessons/ring'
import { ACTIONS, type Case, CASES, expectPlayable } from './lesson-student'
import { ok, send, virtualLab } from './testing'

const NAMES = Object.keys(ACTIONS)

const caseOf = (id: string, action: string, when: string): Case =>
  CASES.find((one) => one.id === id && one.action === action && one.when === when) as Case

/** Each action once, and spread over the lessons and the times. */
const SAMPLE = NAMES.map((name, i) => {
  const cases = CASES.filter(({ action }) => action === name)
  return cases[i % cases.length] as Case
})

it.each(SAMPLE)('the lesson $id ends with true results after $action at each step ($when)', async (one) => {
  await expectPlayable(one)
})

it.each([
  ['copies', 'the step’s own action', 'reading', [0, 1, 2]],
  ['copies', 'fault.clear', 'during', [0, 1, 2]],
  ['partition', 'fault.clear', 'reading', [0, 1, 2, 3]],
  ['copies', 'key.get', 'reading', []],
  ['copies', 'clock.slow to pause', 'during', []],
  ['copies', 'clock.set to pause', 'reading', []],
  // Only these steps keep the clock paused.
  ['crash', 'clock.slow to run', 'reading', [0, 1]],
  ['interfering', 'clock.slow to run', 'reading', [1, 3]],
  // The last step invites this crash.
  ['interfering', 'node.crash', 'reading', [0, 1, 2]]
])('in the lesson %s, %s (%s) stops the steps %j', async (id, action, when, steps) => {
  expect(await expectPlayable(caseOf(id, action, when))).toEqual(steps)
})

it('the notify of a paused join may be dropped by hand only in the step that drops it', async () => {
  const steps = await expectPlayable(caseOf('interfering', 'clock.decide to drop', 'reading'))
  expect([steps.includes(1), steps.includes(3)]).toEqual([false, true])
})

it('the student knows every command that acts on a ring', () => {
  const ring = { health: { live: 1 }, faults: [] } as never
  const acting = COMMANDS.filter((command) => effectOf(command, { order: {}, faults: [] }, ring) !== 'none')
  const missing = acting.filter((command) => !NAMES.some((name) => name.split(' ')[0] === command))
  // These end the lesson or are not in the window.
  expect(missing.sort()).toEqual(['fork.restore', 'lab.reopen', 'lab.reset', 'ring.attach', 'scenario.run'])
})

it('a teacher’s lesson names the change, and repeats its earlier steps with the student’s answers', async () => {
  const lesson = lessonSchema.parse({
    ...{ format: 'torus-lab-lesson', version: 1, id: 'mine', title: 'Mine', about: 'Mine', minutes: 1 },
    ring: { nodes: ['2', '8', 'c'] },
    frames: [
      {
        ...{ title: 'Crash', text: 'Pick one.', ask: { kind: 'node', ask: 'Which?', of: 'gone' } },
        act: [{ do: 'crash', node: '$picked' }]
      },
      { title: 'Restart', text: 'It returns.', act: [{ do: 'restart', node: '$gone' }] }
    ]
  })
  const [crash, restart] = lesson.frames as [LessonFrame, LessonFrame]
  const guess = { kind: 'node', id: '8'.padEnd(40, '0') } as const
  const lab = virtualLab()
  onTestFinished(() => lab.close())
  const newRing = () =>
    new LessonRing(
      { call: (command, request) => send(lab, command, request), sleep: (ms) => lab.time.pass(ms) },
      lesson
    )
  const first = newRing()
  await first.setUp(0, [])
  await first.play(crash, guess)
  await ok(lab, 'node.forget', { node: guess.id })
  await expect(first.open(restart)).rejects.toThrow('the ring no longer fits this step after “forget 8000”')
  const second = newRing()
  await second.setUp(1, [guess])
  expect(lab.model.nodes.get(guess.id)?.state).toBe('crashed')
  expect((await second.play(restart, null)).measured.numbers['live']).toBe(3)
})

it('the keys of a hung node count as lost only once it crashes', async () => {
  const frameOf = (act: string) => ({
    ...{ title: act, text: 'One copy.', ask: { kind: 'number', ask: 'How many are lost?', of: 'lost' } },
    act: [
      { do: act, node: '8' },
      { do: 'wait', for: 'ideal' }
    ]
  })
  const lesson = lessonSchema.parse({
    ...{ format: 'torus-lab-lesson', version: 1, id: 'mine', title: 'Mine', about: 'Mine', minutes: 1 },
    ring: { nodes: ['2', '8', 'c'], copies: 1, keys: 30 },
    frames: [frameOf('hang'), frameOf('crash')]
  })
  const [hang, crash] = lesson.frames as [LessonFrame, LessonFrame]
  const lab = virtualLab()
  onTestFinished(() => lab.close())
  const ring = new LessonRing(
    { call: (command, request) => send(lab, command, request), sleep: (ms) => lab.time.pass(ms) },
    lesson
  )
  await ring.setUp(0, [])
  await lab.time.until(() => lab.model.keys === 30, 1000)
  const keys = lab.model.nodes.get('8'.padEnd(40, '0'))?.keys
  expect(keys).toBeGreaterThan(0)
  expect((await ring.play(hang, { kind: 'number', value: 0 })).verdict).toMatchObject({ isRight: true })
  expect(lab.model.health.lostKeys).toBe(keys)
  expect((await ring.play(crash, null)).measured.numbers['lost']).toBe(keys)
})
