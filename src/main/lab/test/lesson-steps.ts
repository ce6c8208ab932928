/** Answers the steps of a lesson, and checks their results. */
import { expect } from 'vitest'
import type { Lesson, LessonFrame } from '../../../shared/formats/lesson'
import { filledIn, type Guess, type Verdict } from '../../../shared/lessons/answers'
import type { Measured } from '../../../shared/lessons/run'
import type { Lab } from '../lab'
import { CLAIMS } from './lesson-claims'
import type { Step } from './lesson-measures'
import { Moment } from './lesson-moment'
import { ok } from './testing'

/** Any answer of the right kind. The verdict has the correct one. */
export function anyGuess({ ask }: LessonFrame): Guess | null {
  switch (ask?.kind) {
    case undefined:
      return null
    case 'place':
    case 'node':
      return { kind: ask.kind, id: '0'.repeat(40) }
    case 'number':
      return { kind: 'number', value: 1 }
    case 'keys':
      return { kind: 'keys', keys: [] }
    case 'choice':
      return { kind: 'choice', option: 0 }
  }
}

export const joined = (...texts: (string | string[] | undefined)[]): string =>
  texts.flatMap((text) => text ?? []).join(' ')
export const whyOf = ({ ask }: LessonFrame) => (ask?.kind === 'choice' ? ask.why : undefined)

export const momentOf = async (lab: Lab): Promise<Moment> =>
  new Moment(lab.model.state(), (await ok(lab, 'key.list', { limit: 1000 })).rows)

/** Checks the answer and the texts of a built-in step against the ring. Returns the texts and the checked phrases. */
export function expectClaims(
  lesson: Lesson,
  at: number,
  step: Step,
  { measured, verdict }: { measured: Measured; verdict: Verdict | null }
): { text: string; phrases: readonly string[] } {
  const frame = lesson.frames[at] as LessonFrame
  const { title, ask } = frame
  const { answer, phrases = [], holds = {} } = CLAIMS[lesson.id]?.steps[at]?.(step) ?? {}
  const text = joined(frame.text, ask?.ask, whyOf(frame), frame.verb, filledIn(joined(frame.after), measured))
  expect.soft(verdict?.truth, title).toBe(answer)
  for (const phrase of phrases) expect.soft(text, title).toContain(phrase)
  for (const [fact, isTrue] of Object.entries(holds)) expect.soft(isTrue, `${title}: ${fact}`).toBe(true)
  return { text, phrases }
}
