/** The lesson that runs in the window: where it stands, and its steps. Its acts go through the door like any other. */
import { shortId } from '../../shared/ids'
import type { Lesson, LessonAct, LessonFrame, Question } from '../../shared/formats/lesson'
import {
  type Course,
  type Guess,
  judge,
  type LessonIo,
  type Measured,
  newCourse,
  runActs,
  startLessonRing,
  type Verdict
} from '../../shared/formats/lesson-run'
import { messageOf } from '../../shared/util/errors'
import { startPicking, endAnswer, markAnswer } from '../state/quiz-pick'
import { sendRequest } from '../state/session'
import { readOnlyReason, windowStore } from '../state/lab'
import { failureMessage } from '../actions/lab'
import { createStore, useStore } from '../state/store'
import { returnToParkedRing } from '../state/parked-ring'
import { confirmFirst, select, selectKey, selectNode, selectLookup, toast } from '../actions/window'
import { parkedRingText } from '../text/parked-ring'
import { keepProgress, type Progress, readProgress, withAnswer, withDone } from './progress'

export interface LessonRun {
  lesson: Lesson
  /** Number of the frame; after the last one comes the check, then the end. */
  at: number
  /** `preparing`: its ring starts, or a frame's first acts are done; `told`: the question is answered and the act done. */
  phase: 'preparing' | 'reading' | 'doing' | 'told'
  guess: Guess | null
  verdict: Verdict | null
  measured: Measured | null
  problem: string | null
  /** Options chosen in the check at the end. */
  check: readonly (number | null)[]
  isChecked: boolean
  /** Answers until now, those of the check included. */
  score: { right: number; of: number }
  course: Course
}

interface Lessons {
  run: LessonRun | null
  progress: Progress
}

const store = createStore<Lessons>({ run: null, progress: readProgress(storage()) })

export const useLessonRun = (): LessonRun | null => useStore(store, (state) => state.run)
/** Whether a question waits for its answer: until then nothing may tell where the lesson's keys were stored. */
export const useHasOpenQuestion = (): boolean =>
  useStore(store, ({ run }) => {
    const isOpen = run?.phase === 'preparing' || run?.phase === 'reading'
    return isOpen && run.lesson.frames[run.at]?.ask !== undefined
  })
export const currentRun = (): LessonRun | null => store.get().run
export const useProgress = (): Progress => useStore(store, (state) => state.progress)

function storage(): Pick<Storage, 'getItem' | 'setItem'> {
  return globalThis.localStorage ?? { getItem: () => null, setItem: () => undefined }
}

const patch = (change: Partial<LessonRun>): void =>
  store.update((state) => (state.run === null ? state : { ...state, run: { ...state.run, ...change } }))

function keep(change: (progress: Progress) => Progress): void {
  store.update((state) => ({ ...state, progress: change(state.progress) }))
  keepProgress(store.get().progress, storage())
}

export const setLearner = (learner: string): void => keep((progress) => ({ ...progress, learner }))
export const currentProgress = (): Progress => store.get().progress

/** Grows with each lesson that begins or ends: what an older one still waits for is nobody's any more. */
let turn = 0
/** Resolves when the ring has rest from what lessons did to it. */
let working: Promise<void> = Promise.resolve()

/** The lab as one lesson asks it: what is left to do when that is over must not meet the ring that comes next. */
const ioOf = (mine: number): LessonIo => ({
  call: async (command, request) =>
    mine === turn
      ? sendRequest(command, request)
      : { ok: false, error: { code: 'cancelled', message: 'lesson is over' } },
  sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms))
})

// Whoever ends the ring of a lesson, here or in another window, ends the lesson: its next act is not for one's own ring.
let wasAside = false
windowStore.subscribe(() => {
  const isAside = windowStore.get().live.aside !== undefined
  if (wasAside && !isAside && currentRun() !== null) endLesson()
  wasAside = isAside
})

/** Begins a lesson, whose ring takes the place of the one that runs until it is closed. */
export function startLesson(lesson: Lesson): void {
  const state = windowStore.get()
  const blocked = readOnlyReason(state)
  if (blocked !== null) return toast('warn', blocked)
  if (state.live.nodes.length === 0) return void begin(lesson)
  confirmFirst({
    title: `Begin “${lesson.title}”?`,
    text: `The lesson has a ring of its own, in memory only. ${parkedRingText(state.live, 'you close the lesson')}`,
    verb: 'Begin',
    run: () => void begin(lesson)
  })
}

async function begin(lesson: Lesson): Promise<void> {
  const mine = ++turn
  select(null)
  endAnswer()
  const fresh: LessonRun = {
    lesson,
    at: 0,
    phase: 'preparing',
    guess: null,
    verdict: null,
    measured: null,
    problem: null,
    check: lesson.check.map(() => null),
    isChecked: false,
    score: { right: 0, of: 0 },
    course: newCourse()
  }
  store.update((state) => ({ ...state, run: fresh }))
  await attempt(mine, async () => {
    await startLessonRing(ioOf(mine), lesson)
    if (mine === turn) await enter(mine, 0)
  })
}

/** Does some work of the lesson when what was begun before is done; what goes wrong is told in its panel. */
function attempt(mine: number, work: () => Promise<void>): Promise<void> {
  working = working.then(() => (mine === turn ? tryTo(mine, work) : undefined))
  return working
}

async function tryTo(mine: number, work: () => Promise<void>): Promise<void> {
  try {
    await work()
  } catch (cause) {
    if (mine !== turn) return
    const message = messageOf(cause)
    patch({ problem: failureMessage({ message }), phase: store.get().run?.phase === 'doing' ? 'reading' : 'told' })
  }
}

async function enter(mine: number, at: number): Promise<void> {
  const run = store.get().run
  if (run === null) return
  endAnswer()
  const frame = run.lesson.frames[at]
  patch({ at, phase: 'preparing', guess: null, verdict: null, measured: null, problem: null })
  if (frame === undefined) {
    if (run.lesson.check.length === 0) finish()
    return patch({ phase: 'reading' })
  }
  if (frame.before.length > 0) show(await runActs(ioOf(mine), frame.before, run.course))
  if (mine !== turn) return
  patch({ phase: 'reading' })
  const kind = frame.ask?.kind
  if (kind === 'place' || kind === 'node') startPicking(kind, (id) => answer({ kind, id }))
}

/** Takes an answer to the question of the frame; it can be changed until it is predicted. */
export function answer(guess: Guess): void {
  const run = store.get().run
  if (run === null || run.phase !== 'reading') return
  if (guess.kind === 'node') run.course.picked = guess.id
  if (guess.kind === 'place' || guess.kind === 'node') markAnswer(guess.id, null)
  patch({ guess })
}

/** Does the act of the frame, measures it, and says whether the answer was right. */
export async function proceed(): Promise<void> {
  const run = store.get().run
  const frame = run?.lesson.frames[run.at]
  if (run === null || frame === undefined || run.phase !== 'reading') return
  if (frame.ask !== undefined && run.guess === null) return
  const mine = turn
  patch({ phase: 'doing', problem: null })
  await attempt(mine, async () => {
    const measured = await runActs(ioOf(mine), frame.act, run.course)
    if (mine !== turn) return
    show(measured)
    const verdict =
      frame.ask === undefined || run.guess === null ? null : await judge(ioOf(mine), frame.ask, run.guess, measured)
    if (mine !== turn) return
    if (verdict !== null && run.guess !== null) told(run, frame, run.guess, verdict)
    patch({ phase: 'told', measured, verdict })
  })
}

function told(run: LessonRun, frame: LessonFrame, guess: Guess, verdict: Verdict): void {
  if (guess.kind === 'place' || guess.kind === 'node') markAnswer(guess.id, verdict.at ?? guess.id)
  const answered = frame.ask === undefined ? '' : guessWords(frame.ask, guess)
  noteAnswer(run.lesson.id, frame.title, answered, verdict.truth, verdict.isRight)
}

function noteAnswer(lesson: string, question: string, given: string, truth: string, right: boolean): void {
  const at = new Date().toISOString()
  const score = store.get().run?.score ?? { right: 0, of: 0 }
  patch({ score: { right: score.right + (right ? 1 : 0), of: score.of + 1 } })
  keep((progress) => withAnswer(progress, { lesson, question, answer: given, truth, right, at }))
}

/** What the acts are about comes into the inspector and onto the ring. */
function show({ show: what, lookup }: Measured): void {
  if (lookup !== null) selectLookup(lookup)
  else if (what === null) return
  else if ('node' in what) selectNode(what.node)
  else selectKey(what.key, what.id)
}

/** An answer in words. */
export function guessWords(question: Question, guess: Guess): string {
  switch (guess.kind) {
    case 'place':
    case 'node':
      return shortId(guess.id)
    case 'number':
      return String(guess.value)
    case 'keys':
      return guess.keys.length === 0 ? 'none of them' : guess.keys.join(', ')
    case 'choice':
      return question.kind === 'choice' ? (question.options[guess.option] ?? '') : ''
  }
}

/** Goes on to the next frame, or to the check at the end. */
export async function nextFrame(): Promise<void> {
  const run = store.get().run
  if (run === null || run.phase === 'doing' || run.phase === 'preparing') return
  const mine = turn
  await attempt(mine, () => enter(mine, run.at + 1))
}

export function chooseInCheck(question: number, option: number): void {
  const run = store.get().run
  if (run === null || run.isChecked) return
  patch({ check: run.check.map((one, i) => (i === question ? option : one)) })
}

/** Judges the check and ends the lesson. */
export function finishCheck(): void {
  const run = store.get().run
  if (run === null || run.isChecked || run.check.includes(null)) return
  for (const [i, { ask: asked, options, answer: right }] of run.lesson.check.entries()) {
    const chosen = run.check[i] ?? -1
    noteAnswer(run.lesson.id, asked, options[chosen] ?? '', options[right] ?? '', chosen === right)
  }
  finish()
}

function finish(): void {
  const run = store.get().run
  if (run === null) return
  keep((progress) => withDone(progress, run.lesson.id))
  patch({ isChecked: true })
}

/** Begins the lesson that runs from its start. */
export function startOver(): void {
  const run = store.get().run
  if (run !== null) void begin(run.lesson)
}

function endLesson(): void {
  turn++
  endAnswer()
  store.update((state) => ({ ...state, run: null }))
}

/** Closes the lesson and brings back the ring of before. */
export async function closeLesson(): Promise<void> {
  if (currentRun() === null) return
  endLesson()
  if (readOnlyReason(windowStore.get()) === null) await returnToParkedRing(working)
}

/** Acts that a frame does before anything is asked, for the head of the panel. */
export const isBusy = ({ phase }: LessonRun): boolean => phase === 'preparing' || phase === 'doing'

/** Whether a frame has something to do. */
export const hasAct = (frame: { act: readonly LessonAct[]; ask?: unknown }): boolean =>
  frame.act.length > 0 || frame.ask !== undefined
