/** Where a student is in a lesson, saved so that a reload returns there. */
import type { Lesson } from '../../../shared/formats/lesson'
import type { Guess } from '../../../shared/lessons/answers'

export interface Position {
  /** The whole lesson, since it may have come from a file. */
  lesson: Lesson
  /** Index of the frame. The last frame is followed by the quiz, then the end. */
  at: number
  /** The guesses of the frames whose results were shown, by index; null for a frame without a question. */
  guesses: readonly (Guess | null)[]
  /** The options chosen in the final quiz. */
  check: readonly (number | null)[]
  isChecked: boolean
  /** The score so far, including the quiz. */
  score: { right: number; of: number }
}

/** The position alone, without the other fields of a running lesson. */
export function positionOf({ lesson, at, guesses, check, isChecked, score }: Position): Position {
  return { lesson, at, guesses, check, isChecked, score }
}

/** The position in a saved value; null if it holds none. The lab validates the lesson itself before it runs. */
export function parsePosition(saved: unknown): Position | null {
  const { lesson, at, guesses, check, isChecked, score } = (saved ?? {}) as Partial<Position>
  const isValid =
    typeof lesson?.id === 'string' &&
    typeof isChecked === 'boolean' &&
    [guesses, check].every(Array.isArray) &&
    [at, score?.right, score?.of].every((number) => Number.isInteger(number) && Number(number) >= 0)
  return isValid ? positionOf(saved as Position) : null
}
