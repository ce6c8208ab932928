/** The scenario and lesson files of each release still play, unedited. A file that two releases share is stored once. */
import { readdirSync, readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { type Lesson, lessonSchema } from '../../../shared/formats/lesson'
import { filledIn } from '../../../shared/lessons/answers'
import { LessonRing } from '../../../shared/lessons/ring'
import type { LessonIo } from '../../../shared/lessons/run'
import { playSimulated } from '../../cli/commands/scenario-run'
import { readScenario } from '../../scenario/read'
import { readBySchema } from '../../util/commented-json'
import { shippedLessons } from '../lessons/shipped'
import { VirtualLab } from '../virtual-lab'
import { anyGuess } from './lesson-steps'
import { send } from './testing'

const RELEASED = new URL('released/', import.meta.url)
const textOf = (file: string): string => readFileSync(new URL(file, RELEASED), 'utf8')

const filesOf = (kind: string): string[] =>
  readdirSync(RELEASED)
    .filter((folder) => folder.startsWith(`${kind}-`))
    .flatMap((folder) => readdirSync(new URL(folder, RELEASED)).map((file) => `${folder}/${file}`))

test.each(filesOf('scenarios'))('%s passes', async (file) => {
  const { outcome, failures } = await playSimulated(readScenario(textOf(file)), file)
  expect({ outcome, failures }).toEqual({ outcome: 'passed', failures: [] })
})

// Its last step writes right after two crashes, so it depends on how soon the other nodes notice them.
test.each([2, 5, 8])('the first split-brain-all.jsonc passes with seed %i too', async (seed) => {
  const scenario = readScenario(textOf('scenarios-b89f95e/split-brain-all.jsonc'))
  expect((await playSimulated({ ...scenario, seed }, 'split-brain-all.jsonc')).failures).toEqual([])
})

test.each(filesOf('lessons'))('%s runs to its end, and each question has an answer', async (file) => {
  const lesson = readBySchema(lessonSchema, textOf(file))
  const lab = new VirtualLab()
  onTestFinished(() => lab.close())
  const io: LessonIo = { call: (command, request) => send(lab, command, request), sleep: (ms) => lab.time.pass(ms) }
  const ring = new LessonRing(io, lesson)
  await ring.setUp(0, [])
  for (const frame of lesson.frames) {
    const { title, ask, after = [] } = frame
    await ring.open(frame)
    const { measured, verdict } = await ring.play(frame, anyGuess(frame))
    if (ask !== undefined) expect(verdict?.truth, title).toMatch(/./)
    for (const text of [after].flat()) expect(filledIn(text, measured), title).not.toMatch(/\{[a-z]+\}/)
  }
})

/** The questions without their explanations, by the name under which an answer is stored. */
const questionsOf = ({ frames, check }: Lesson): Map<string, object> =>
  new Map([
    ...frames.map(({ title, ask }): [string, object] => [title, { ...ask, why: null }]),
    ...check.map((question): [string, object] => [question.ask, { ...question, why: null }])
  ])

// Version 0.3.0 reworded the questions of the two releases before it.
test.each(filesOf('lessons').filter((file) => !/b89f95e|d537b15/.test(file)))(
  'no stored answer of %s counts for a different question',
  (file) => {
    const released = readBySchema(lessonSchema, textOf(file))
    const before = questionsOf(released)
    const current = shippedLessons()
      .filter(({ id }) => id === released.id)
      .flatMap((lesson) => [...questionsOf(lesson)])
      .filter(([name]) => before.has(name))
    expect(current).not.toEqual([])
    for (const [name, question] of current)
      expect.soft(question, `a changed question needs a new name: ${name}`).toEqual(before.get(name))
  }
)
