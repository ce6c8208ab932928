/** The built-in lessons, and the order in which they are offered. */
import { useEffect, useState } from 'react'
import type { Lesson } from '../../../shared/formats/lesson'
import { failureMessage } from '../../actions/lab'
import { sendRequest } from '../../state/queries/session'
import { useWindow } from '../../state/window/lab'
import type { Progress } from '../../../shared/formats/progress'
import { standing } from './progress'

interface BuiltIn {
  /** Empty until the lab has replied. */
  lessons: readonly Lesson[]
  problem: string | null
}

/** The lab's lessons in teaching order. */
export function useBuiltInLessons(): BuiltIn {
  const [builtIn, setBuiltIn] = useState<BuiltIn>({ lessons: [], problem: null })
  const connection = useWindow((state) => state.connection.state)
  useEffect(() => {
    // A reload restores the open panel before the window has connected.
    if (connection === 'connecting') return
    void sendRequest('lesson.list', {}).then((answer) =>
      setBuiltIn(({ lessons }) =>
        answer.ok
          ? { lessons: answer.value.lessons, problem: null }
          : { lessons, problem: failureMessage(answer.error) }
      )
    )
  }, [connection])
  return builtIn
}

/** The first lesson that the learner has not completed. */
export const firstUnfinished = (lessons: readonly Lesson[], progress: Progress): Lesson | undefined =>
  lessons.find(({ id }) => !standing(progress, id).isDone)

/** The lesson after `id` or, after the last, one that the learner skipped. A teacher's own lesson has none. */
export function lessonAfter(id: string, lessons: readonly Lesson[], progress: Progress): Lesson | undefined {
  const index = lessons.findIndex((lesson) => lesson.id === id)
  return index < 0 ? undefined : (lessons[index + 1] ?? firstUnfinished(lessons, progress))
}
