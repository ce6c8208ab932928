/** Opens lesson files and exports the learners' results. */
import type { Lesson } from '../../../shared/formats/lesson'
import { decodeText } from '../../../shared/util/text'
import { messageOf } from '../../../shared/util/errors'
import { plural } from '../../../shared/util/words'
import { sendRequest } from '../../state/queries/session'
import { chooseJsonFile } from '../../actions/file'
import { openSheet, showAtLeft } from '../../actions/window'
import { createStore, useStore } from '../../ui/store'
import { startLesson } from './lesson-store'
import { resultsCsv } from './progress'
import { currentProgress } from './progress-store'
import { download } from '../../actions/download'
import { fileName } from '../../../shared/util/file-name'

const MAX_LESSON_BYTES = 1024 * 1024

interface Refused {
  name: string
  errors: readonly string[]
}

const refused = createStore<Refused | null>(null)

/** The lesson file that was opened last, if it has errors. */
export const useRefusedFile = (): Refused | null => useStore(refused, (state) => state)

/** Opens the file picker for a lesson. */
export function chooseLessonFile(): void {
  void chooseJsonFile((file) => void openLessonFile(file))
}

/** Starts the lesson in a file. Errors in the file are reported with line and column. */
export async function openLessonFile(file: File): Promise<void> {
  refused.update(() => null)
  try {
    if (file.size > MAX_LESSON_BYTES)
      throw new Error(`file is too large: ${file.size} bytes (limit ${MAX_LESSON_BYTES})`)
    const answer = await sendRequest('lesson.read', { text: decodeText(new Uint8Array(await file.arrayBuffer())) })
    if (!answer.ok) throw new Error(answer.error.message)
    const lesson = await withOwnId(answer.value.lesson)
    openSheet(null)
    startLesson(lesson)
  } catch (cause) {
    refused.update(() => ({ name: file.name, errors: messageOf(cause).split('\n') }))
    showAtLeft('lessons')
  }
}

/** A copy of a built-in lesson must not count as that lesson in the results. */
async function withOwnId(lesson: Lesson): Promise<Lesson> {
  const builtIn = await sendRequest('lesson.list', {})
  if (!builtIn.ok) throw new Error(builtIn.error.message)
  return builtIn.value.lessons.some(({ id }) => id === lesson.id) ? { ...lesson, id: `${lesson.id}-copy` } : lesson
}

/** Downloads the answers of all learners in this window as CSV. */
export function saveResults(): void {
  const progress = currentProgress()
  const name = fileName(new Date(), 'lessons.csv')
  void download(name, new Blob([resultsCsv(progress)], { type: 'text/csv' }), plural(progress.rows.length, 'answer'))
}

/** Starts the first built-in lesson. */
export async function startFirstLesson(): Promise<void> {
  const answer = await sendRequest('lesson.list', {})
  const [first] = answer.ok ? answer.value.lessons : []
  if (first !== undefined) startLesson(first)
}
