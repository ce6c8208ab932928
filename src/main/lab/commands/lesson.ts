/** Commands that list the bundled lessons and parse those that a teacher wrote. */
import { lessonSchema } from '../../../shared/formats/lesson'
import { TextError } from '../../../shared/util/text'
import { readBySchema } from '../../util/commented-json'
import { LabFailure } from '../../host/failure'
import type { Commands } from './types'
import { shippedLessons } from '../lessons/shipped'

export function lessonCommands(): Commands<'lesson'> {
  return {
    'lesson.list': () => ({ lessons: shippedLessons() }),
    'lesson.read': ({ text }) => {
      try {
        return { lesson: readBySchema(lessonSchema, text) }
      } catch (cause) {
        if (cause instanceof TextError) throw new LabFailure('invalid', cause.message)
        throw cause
      }
    }
  }
}
