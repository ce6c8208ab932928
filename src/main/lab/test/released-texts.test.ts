/** The scenario and lesson files of releases still play, unedited, and stored answers keep their questions. */
import { hash } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { expect, onTestFinished, test } from 'vitest'
import { type Lesson, lessonSchema } from '../../../shared/formats/lesson'
import { filledIn } from '../../../shared/lessons/answers'
import { LessonRing } from '../../../shared/lessons/ring'
import type { LessonIo } from '../../../shared/lessons/run'
import { playSimulated } from '../../cli/commands/scenario-run'
import { readScenario } from '../../scenario/read'
import { readBySchema } from '../../util/commented-json'
import { releasedPath, releasesWith } from '../../util/test/released'
import { shippedLessons } from '../lessons/shipped'
import { VirtualLab } from '../virtual-lab'
import { anyGuess } from './lesson-steps'
import { send } from './testing'

const textOf = (file: string): string => readFileSync(releasedPath(file), 'utf8')

const filesOf = (kind: string): string[] =>
  releasesWith(kind).flatMap((version) =>
    readdirSync(releasedPath(version, kind)).map((file) => `${version}/${kind}/${file}`)
  )

test.each(filesOf('scenarios'))('%s passes', async (file) => {
  const { outcome, failures } = await playSimulated(readScenario(textOf(file)), file)
  expect({ outcome, failures }).toEqual({ outcome: 'passed', failures: [] })
})

// Its last step writes right after two crashes, so it depends on how soon the other nodes notice them.
test.each([2, 5, 8])('the first split-brain-all.jsonc passes with seed %i too', async (seed) => {
  const scenario = readScenario(textOf('0.1.0/scenarios/split-brain-all.jsonc'))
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

/** A hash of each question without its explanation, by the names under which an answer is stored. */
function questionsOf({ id, frames, check }: Lesson): [string, string][] {
  const entry = (name: string, question: object): [string, string] => [
    `${id}: ${name}`,
    hash('sha1', JSON.stringify({ ...question, why: null })).slice(0, 8)
  ]
  const inFrames = frames.flatMap(({ title, ask }) => (ask === undefined ? [] : [entry(title, ask)]))
  return [...inFrames, ...check.map((question) => entry(question.ask, question))]
}

// The file lists every question since 0.3.0, including those that were removed. `-u` only adds to it.
test('no stored answer counts for a different question', async () => {
  const listed = JSON.parse(textOf('questions.json')) as Record<string, string>
  const current = shippedLessons().flatMap(questionsOf)
  const changed = current.filter(([name, digest]) => (listed[name] ?? digest) !== digest)
  expect(changed, 'a changed question needs a new name').toEqual([])
  const all = Object.fromEntries(Object.entries({ ...listed, ...Object.fromEntries(current) }).sort())
  await expect(`${JSON.stringify(all, null, 2)}\n`).toMatchFileSnapshot(releasedPath('questions.json'))
})
