/** Runs the editor's code, and marks the lines that its failures lead to. */
import type { CommandName } from '../../../shared/api/contract'
import type { LevelResult } from '../../../shared/api/levels'
import type { EditorCommands } from '../../../shared/api/worker-messages'
import { returnToLive } from '../../actions/file'
import { indexOf, playerStore } from '../../actions/player'
import { returnToPresent } from '../../actions/rewind'
import { usualRing } from '../../actions/settings'
import { select } from '../../actions/window'
import { windowStore } from '../../state/window/lab'
import { sendRequest } from '../../state/queries/session'
import { createStore, type ObservableStore } from '../../ui/store'
import { stepsOf } from '../programs/failure-steps'
import { chooseLevel, levelsStore, readLevels, runLevel, runLevels, shownLevel } from '../programs/levels'
import { clearMarks, codeStore, mark } from './code-view'
import { closeManual } from './manual'
import { faultIn, ownBlocks } from './source-lines'

/** The code that was run last; null before the first run. */
export const ranCode = createStore<string | null>(null)
/** The lines that ran in the step that the player shows, in that order, or why there are none. */
export const tracedLines = createStore<readonly number[] | 'tracing' | 'unrepeatable' | null>(null)

let runs = 0

/** Resolves to null if the lab fails. */
async function sendEditorRequest<C extends keyof EditorCommands>(
  command: C,
  request: EditorCommands[C]['request']
): Promise<EditorCommands[C]['response'] | null> {
  const answer = await sendRequest(command as CommandName, request as never, { isSilent: true })
  return answer.ok ? (answer.value as never) : null
}

/** Plays the levels, and restarts the live ring. */
export async function runCode(): Promise<void> {
  const mine = ++runs
  const source = codeStore.get()
  closeManual()
  returnToLive()
  returnToPresent()
  select(null)
  ranCode.update(() => source)
  clearMarks()
  // The lab handles requests in order, so none of these waits for the one before.
  void sendEditorRequest('editor.load', { source })
  void runLevels()
  await sendRequest('lab.reset', { confirm: true }, { isSilent: true })
  await sendEditorRequest('editor.prepare', null)
  const { nodes: count, sampleKeys } = usualRing(windowStore.get())
  // If a node fails to start, the verdict says why.
  if (mine === runs) await sendRequest('lab.start', { count, sampleKeys }, { isSilent: true })
}

/** Plays one level, with the edits since the last run. */
export async function runOneLevel(level: number): Promise<void> {
  if (ranCode.get() !== codeStore.get()) void runCode()
  chooseLevel(level)
  await runLevel(level)
}

/** Runs the code for the first time, and from then on marks failures. */
export async function startRuns(): Promise<void> {
  await readLevels()
  watch([levelsStore, windowStore], faultSource, markFault)
  watch([playerStore], shownStep, markStep)
  await runCode()
}

/** Calls `onChange` when the selected value changes. A later call makes `isCurrent` false. */
function watch<T>(
  stores: readonly Pick<ObservableStore<unknown>, 'subscribe'>[],
  read: () => T | undefined,
  onChange: (value: T | undefined, isCurrent: () => boolean) => Promise<void>
): void {
  let last: T | undefined
  const check = (): void => {
    const value = read()
    if (value === last) return
    last = value
    void onChange(value, () => last === value)
  }
  for (const store of stores) store.subscribe(check)
}

/** The displayed level's result if a node ended in it, or else the id of a live node that has ended by itself. */
function faultSource(): LevelResult | string | undefined {
  const levels = levelsStore.get()
  const result = levels.results.get(shownLevel(levels)?.level ?? 0)
  if (result?.failure?.step?.after === null) return result
  return windowStore.get().live.nodes.find(({ reason }) => reason !== undefined && !reason.includes('another node'))?.id
}

async function markFault(source: LevelResult | string | undefined, isCurrent: () => boolean): Promise<void> {
  const live = typeof source === 'string' ? await sendRequest('level.stderr', { node: source }) : null
  if (!isCurrent()) return
  const stderr = typeof source === 'object' ? source.failure?.step?.stderr : live?.ok ? live.value.text : ''
  const code = ranCode.get() ?? ''
  const fault = faultIn(stderr ?? '', code)
  // Do not scroll away from someone who is typing.
  mark({ fault }, code === codeStore.get() ? fault?.line : undefined)
}

/** "LEVEL STEP", if the player shows a step of the last run and not of an opened file. */
function shownStep(): string | undefined {
  const player = playerStore.get()
  const result = player?.level
  if (player === null || result?.failure == null) return undefined
  const step = stepsOf(result.failure)[indexOf(player)]
  const isOwn = levelsStore.get().results.get(result.level)?.tookMs === result.tookMs
  return step !== undefined && isOwn ? `${result.level} ${step.number}` : undefined
}

async function markStep(shown: string | undefined, isCurrent: () => boolean): Promise<void> {
  mark({ ran: [] })
  tracedLines.update(() => (shown === undefined ? null : 'tracing'))
  if (shown === undefined) return
  const [level = 0, step = 0] = shown.split(' ').map(Number)
  const lines = await sendEditorRequest('editor.lines', { level, step })
  if (!isCurrent()) return
  tracedLines.update(() => lines ?? 'unrepeatable')
  mark({ ran: lines ?? [] }, ownBlocks(lines ?? [], ranCode.get() ?? '')[0]?.[0] ?? lines?.[0])
}
