/** Runs every built-in lesson on real nodes: its acts work, and its questions have an answer. */
import { afterEach, describe, expect, it } from 'vitest'
import type { Question } from '../../../shared/formats/lesson'
import {
  filledIn,
  type Guess,
  judge,
  type LessonIo,
  newCourse,
  runActs,
  startLessonRing
} from '../../../shared/formats/lesson-run'
import type { Lab } from '../lab'
import { inlineLab, send } from './testing'
import { shippedLessons } from '../lessons/shipped'

const LESSONS = [
  ...['hashing', 'modulo', 'fingers', 'joining', 'crash', 'copies', 'partition', 'invariants'],
  ...['clocks', 'machines', 'kademlia', 'raft']
]

let lab: Lab | null = null
afterEach(async () => {
  await lab?.close()
  lab = null
})

const ioOf = (over: Lab): LessonIo => ({
  call: (command, request) => send(over, command, request),
  sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms))
})

/** Any answer of the right kind. It need not be correct, only gradable. */
function anyGuess(question: Question): Guess {
  switch (question.kind) {
    case 'place':
    case 'node':
      return { kind: question.kind, id: '0'.repeat(40) }
    case 'number':
      return { kind: 'number', value: 1 }
    case 'keys':
      return { kind: 'keys', keys: [] }
    case 'choice':
      return { kind: 'choice', option: question.answer }
  }
}

const texts = (text: string | string[] | undefined): string[] => (text === undefined ? [] : [text].flat())

describe('the lessons', () => {
  it('teach what the issue asks for, in order', () => {
    expect(shippedLessons().map(({ id }) => id)).toEqual(LESSONS)
  })

  for (const id of LESSONS)
    it(`${id} runs to its end on real nodes`, async () => {
      const lesson = shippedLessons().find((one) => one.id === id)
      if (lesson === undefined) throw new Error(`unknown lesson: ${id}`)
      // Like a new user's lab. A lesson brings its own ring settings.
      lab = inlineLab({ replicas: 3 })
      const io = ioOf(lab)
      await startLessonRing(io, lesson)
      const course = newCourse()
      const reported: Record<string, string> = {}
      for (const { title, before, ask, act, after } of lesson.frames) {
        await runActs(io, before, course)
        const measured = await runActs(io, act, course)
        if (ask !== undefined) reported[title] = (await judge(io, ask, anyGuess(ask), measured)).truth
        for (const text of texts(after)) expect(filledIn(text, measured), title).not.toMatch(/\{[a-z]+\}/)
      }
      expect(reported).toMatchObject(TRUTHS[id] ?? {})
    })
})

/** Results that the lesson texts state in advance. */
const TRUTHS: Record<string, Record<string, unknown>> = {
  hashing: { 'A circle of numbers': '2bd8', 'The next node clockwise owns it': '5e91' },
  joining: { 'Keys first, then pointers': 'user:0009, user:0012, user:0033', 'Leaving gracefully': '0 keys' },
  crash: { 'The ring heals': '5e91' },
  machines: { 'One machine, three virtual nodes': '0 keys', 'A second failure': '0 keys' },
  kademlia: { 'A different distance': 'c6b2', 'Three at a time': '2 rounds' },
  raft: { 'The next leader': '5e91' }
}
