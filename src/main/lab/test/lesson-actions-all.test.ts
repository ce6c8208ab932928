/** Every action of the window, at every kind of step of the built-in lessons. The nightly tier plays every case. */
import { it } from 'vitest'
import { casesToPlay, pairsOf } from '../../util/test/covering-subset'
import { type Case, CASES, expectPlayable } from './lesson-student'

/** The kinds of a lesson's steps: what they ask, and what they do to the ring. */
function kindsOf({ lesson }: Case): string[] {
  return lesson.frames.flatMap(({ before, ask, act }) => [
    `ask ${ask?.kind ?? 'nothing'}`,
    ...[...before, ...act].map((one) => one.do)
  ])
}

/** Each action meets each kind of step and each time, and each lesson meets each time. */
function coverageOf(one: Case): string[] {
  const { id, action, when } = one
  return [
    ...kindsOf(one).flatMap((kind) => pairsOf({ kind, action })),
    ...pairsOf({ action, when }),
    ...pairsOf({ id, when })
  ]
}

it.each(casesToPlay(CASES, coverageOf))(
  'the lesson $id ends with true results after $action at each step ($when)',
  async (one) => {
    await expectPlayable(one)
  }
)
