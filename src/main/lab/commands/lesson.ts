/** Commands that list the bundled lessons and parse those that a teacher wrote. */
import { lessonSchema } from '../../../shared/formats/lesson'
import { TextError } from '../../../shared/util/text'
import { describeIssue, readBySchema, ValidationError } from '../../util/commented-json'
import { plural } from '../../../shared/util/words'
import { LabFailure } from '../../host/protocol/failure'
import type { Commands } from './types'
import { shippedLessons } from '../lessons/shipped'

export function lessonCommands(): Commands<'lesson'> {
  return {
    'lesson.list': () => ({ lessons: shippedLessons() }),
    'lesson.read': ({ text }) => {
      try {
        return { lesson: readBySchema(lessonSchema, text) }
      } catch (cause) {
        if (cause instanceof ValidationError) throw new LabFailure('invalid', linesOf(cause))
        if (cause instanceof TextError) throw new LabFailure('invalid', cause.message)
        throw cause
      }
    }
  }
}

/** A file that is no lesson at all can have thousands of errors. */
const MOST_ERRORS = 50

/** One line for each error. */
function linesOf({ issues }: ValidationError): string {
  const more = issues.length > MOST_ERRORS ? [`and ${plural(issues.length - MOST_ERRORS, 'more error')}`] : []
  return [...issues.slice(0, MOST_ERRORS).map(describeIssue), ...more].join('\n')
}
