/** The walkthrough player: which walkthrough is open, at which step, and whether it advances by itself. */
import type { LevelResult } from '../../shared/programs/level-result'
import type { Recorded } from '../../shared/model/events'
import { messageOf } from '../../shared/util/errors'
import { type CallLab, WalkthroughReader } from '../../shared/walkthrough/reader'
import { subjectAt, subjectsIn } from '../../shared/walkthrough/subjects'
import type { Step, Subject, Walkthrough } from '../../shared/walkthrough/types'
import { SharedWalkthroughReader } from './shared-walkthrough'
import { IS_VIEWER } from '../state/window/viewer'
import { toast } from './window'
import { recordShown, sessionLab, windowStore } from '../state/window/lab'
import { sendRequest } from '../state/queries/session'
import { createStore, useStore } from '../ui/store'

export interface Player {
  readonly walkthrough: Walkthrough
  /** Null for a walkthrough that was not read from the recording. */
  readonly subject: Subject | null
  /** The id of the current step. Indexes shift while the walkthrough grows. */
  readonly stepId: string
  readonly isPlaying: boolean
  /** When the step was shown or playing resumed, by `performance.now()`. */
  readonly sinceMs: number
  /** Whether the side panel is open in a window that is too narrow to show it by default. */
  readonly isUnfolded: boolean
  /** Set if the steps lead to the failure of this level. */
  readonly level?: LevelResult
}

/** How often to read the recording again while the ring is still working. */
const POLL_MS = 400
const MAX_FAILED_READS = 10

export const playerStore = createStore<Player | null>(null)
export const usePlayer = (): Player | null => useStore(playerStore, (player) => player)

/** Identifies the newest request to open or close, so that slower earlier ones are discarded. */
let generation = 0

const call: CallLab = async (command, request) => {
  const answer = await sendRequest(command, request)
  if (!answer.ok) throw new Error(answer.error.message)
  return answer.value
}

const change = (changed: (player: Player) => Partial<Player>): void =>
  playerStore.update((player) => (player === null ? null : { ...player, ...changed(player) }))

export const indexOf = ({ walkthrough, stepId }: Player): number =>
  Math.max(
    0,
    walkthrough.steps.findIndex(({ id }) => id === stepId)
  )

export const stepOf = (player: Player): Step => player.walkthrough.steps[indexOf(player)] as Step

/** Opens a walkthrough that has at least one step. With reduced motion, it waits for Next. */
export function showWalkthrough(walkthrough: Walkthrough, options: Partial<Omit<Player, 'walkthrough'>> = {}): void {
  generation++
  const isPlaying = document.documentElement.dataset.motion !== 'reduced'
  const stepId = walkthrough.steps[0]?.id ?? ''
  playerStore.update((before) => ({
    walkthrough,
    subject: null,
    stepId,
    isPlaying,
    sinceMs: performance.now(),
    isUnfolded: before?.isUnfolded ?? false,
    ...options
  }))
}

/** Reads a subject from the recording and plays it. Resolves when it is shown; rejects if it cannot be read. */
export async function playSubject(subject: Subject): Promise<void> {
  const mine = ++generation
  const reader = IS_VIEWER ? new SharedWalkthroughReader(subject) : new WalkthroughReader(call, subject, recordShown())
  const walkthrough = await reader.read()
  if (mine !== generation) return
  if (walkthrough.steps.length === 0) throw new Error('the recording has no steps for this event')
  showWalkthrough(walkthrough, { subject })
  if (!walkthrough.isComplete) void follow(reader, generation)
}

/** Extends the open walkthrough until it is complete, or until several reads in a row have failed. */
async function follow(reader: Pick<WalkthroughReader, 'read'>, mine: number): Promise<void> {
  for (let failures = 0; ;) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
    if (mine !== generation) return
    const next = await reader.read().catch(messageOf)
    if (mine !== generation) return
    if (typeof next !== 'string') {
      failures = 0
      change(() => ({ walkthrough: next }))
      if (next.isComplete) return
    } else if (++failures === MAX_FAILED_READS) {
      change(({ walkthrough }) => ({ walkthrough: { ...walkthrough, isComplete: true } }))
      return toast('warn', `The rest of this walkthrough cannot be read: ${next}`)
    }
  }
}

/** Plays a subject at the user's request, and reports why if that is not possible. */
export async function replay(subject: Subject | null): Promise<void> {
  if (subject === null) return toast('info', 'There is no walkthrough for this event.')
  await playSubject(subject).catch((cause: unknown) => toast('warn', `Cannot replay: ${messageOf(cause)}`))
}

/** Walkthroughs describe the lab's own protocol, so a ring of a student's program has none. */
function explainedEvents(): readonly Recorded[] {
  const { events, settings } = sessionLab(windowStore.get())
  return settings.program === true ? [] : events
}

/** The subject that explains an event of the displayed session; null if there is none. */
export const subjectOfEvent = (seq: number): Subject | null => subjectAt(explainedEvents(), seq)

/** Replays the newest subject, of any kind or of one, together with the events that came with it. */
export function replayLatest(kind?: Subject['kind']): Promise<void> {
  const last = subjectsIn(explainedEvents()).findLast((subject) => kind === undefined || subject.kind === kind)
  const whole = last === undefined ? null : subjectOfEvent(last.seq)
  return replay(whole !== null && (kind === undefined || whole.kind === 'many') ? whole : (last ?? null))
}

export function closeWalkthrough(): void {
  generation++
  playerStore.update(() => null)
}

export const setPlaying = (isPlaying: boolean): void => change(() => ({ isPlaying, sinceMs: performance.now() }))
export const setUnfolded = (isUnfolded: boolean): void => change(() => ({ isUnfolded }))

/** Shows a step, and stops there unless `isPlaying`. */
export function goTo(index: number, isPlaying = false): void {
  change(({ walkthrough, stepId }) => ({
    stepId: walkthrough.steps[index]?.id ?? stepId,
    isPlaying,
    sinceMs: performance.now()
  }))
}

/** Moves by `steps` at the user's request. The user then sets the pace, so the player stops. */
export function stepBy(steps: number): void {
  const player = playerStore.get()
  if (player !== null && indexOf(player) + steps < player.walkthrough.steps.length) goTo(indexOf(player) + steps)
}

/** The reading speed as a factor, and whether the mouse holds the current step. It outlasts a walkthrough. */
export const paceStore = createStore({ speed: 1, isHeld: false })

export const setSpeed = (speed: number): void => paceStore.update((pace) => ({ ...pace, speed }))

/** Holds the current step, or releases it, which starts its time again. */
export function hold(isHeld: boolean): void {
  if (paceStore.get().isHeld === isHeld) return
  if (!isHeld) change(() => ({ sinceMs: performance.now() }))
  paceStore.update((pace) => ({ ...pace, isHeld }))
}

/** How long a step is shown at normal speed: 2 s for the picture, and 0.3 s for each word of the caption. */
export function durationOf({ what, why }: Step): number {
  const words = `${what} ${why}`.split(' ').length
  return 2000 + 300 * words
}
