/** Links that start something instead of showing it: `lesson/ID` and `ring/paper`. They work in any lab. */
import { failureMessage } from '../actions/lab'
import { startPaperRing } from '../actions/new-ring'
import { confirmFirst, toast } from '../actions/window'
import { startLesson } from '../lessons/lesson-store'
import { deletedWords } from '../text/parked-ring'
import { readOnlyReason, windowStore } from './lab'
import { sendRequest } from './session'

export type StartTarget = { kind: 'lesson'; id: string } | { kind: 'ring' }

const PAPER_RING_PATH = 'ring/paper'

/** The path of the link to a target. */
export const startPath = (target: StartTarget): string =>
  target.kind === 'lesson' ? `lesson/${target.id}` : PAPER_RING_PATH

/** Parses the path of a link; null if it starts nothing. */
export function parseStartPath(path: string): StartTarget | null {
  if (path === PAPER_RING_PATH) return { kind: 'ring' }
  const [, id] = /^lesson\/([\w-]{1,80})$/.exec(path) ?? []
  return id === undefined ? null : { kind: 'lesson', id }
}

/** Starts the target. If there is a ring already, the user confirms first. */
export function start(target: StartTarget): Promise<void> {
  return target.kind === 'lesson' ? startLessonById(target.id) : offerPaperRing()
}

async function startLessonById(id: string): Promise<void> {
  const answer = await sendRequest('lesson.list', {})
  if (!answer.ok) return toast('bad', failureMessage(answer.error))
  const { lessons } = answer.value
  const lesson = lessons.find((one) => one.id === id)
  if (lesson !== undefined) startLesson(lesson)
  else toast('bad', `Unknown lesson: ${id} (one of ${lessons.map((one) => one.id).join(', ')})`)
}

async function offerPaperRing(): Promise<void> {
  const state = windowStore.get()
  const blocked = readOnlyReason(state)
  if (blocked !== null) return toast('warn', blocked)
  if (state.live.nodes.length === 0 && state.live.aside === undefined) return startPaperRing()
  confirmFirst({
    title: 'Start the paper’s ring?',
    text: `It replaces your ring: every node stops and all keys are deleted.${deletedWords(state.live)}`,
    verb: 'Replace',
    run: () => void startPaperRing()
  })
}
