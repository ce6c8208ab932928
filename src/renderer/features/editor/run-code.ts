/** Runs the editor's code, and marks the lines that its failures lead to. */
import type { CommandName } from '../../../shared/api/contract'
import type { LevelResult } from '../../../shared/programs/level-result'
import type { EditorCommands, LevelOutput, LineNote } from '../../../shared/api/worker-messages'
import { returnToLive } from '../../actions/file'
import { indexOf, playerStore } from '../../actions/player'
import { usualRing } from '../../actions/settings'
import { select } from '../../actions/window'
import { windowStore } from '../../state/window/lab'
import { sendRequest } from '../../state/queries/session'
import { layoutStore } from '../../ui/layout'
import { createStore, type ObservableStore } from '../../ui/store'
import { stepsOf } from '../programs/failure-steps'
import { chooseLevel, type Levels, levelsStore, readLevels, runLevel, runLevels, shownLevel } from '../programs/levels'
import { clearMarks, codeStore, mark } from './code-view'
import { closeManual } from './manual'
import { faultIn, faultOf, ownBlocks } from './source-lines'
import { keepVersion } from './versions'

/** The code that was run last; null before the first run. */
export const ranCode = createStore<string | null>(null)
/** The lines that ran in the step that the player shows, in that order, or why there are none. */
export const tracedLines = createStore<readonly number[] | 'tracing' | 'unrepeatable' | null>(null)

/** The lines of the code that was run last that may fail in grading. */
export const portabilityNotes = createStore<readonly LineNote[]>([])
/** What the nodes printed in each level of the last run in which they printed anything. */
export const levelOutputs = createStore<ReadonlyMap<number, LevelOutput>>(new Map())

const SHORT_LEVELS = 2

let runs = 0
/** The run whose code the live ring has. */
let liveRun = 0

/** Resolves to null if the lab fails. */
async function sendEditorRequest<C extends keyof EditorCommands>(
  command: C,
  request: EditorCommands[C]['request']
): Promise<EditorCommands[C]['response'] | null> {
  const answer = await sendRequest(command as CommandName, request as never, { isSilent: true })
  return answer.ok ? (answer.value as never) : null
}

/** Plays the levels, beginning with `chosen`, and restarts the live ring. */
export async function runCode(chosen?: number): Promise<void> {
  const mine = ++runs
  const source = codeStore.get()
  keepVersion(source, 'run')
  // In a compact layout, the manual covers the verdict.
  if (layoutStore.get() !== 'desktop') closeManual()
  returnToLive()
  select(null)
  ranCode.update(() => source)
  clearMarks()
  // The lab handles requests in order, so none of these waits for the one before.
  void sendEditorRequest('editor.load', { source })
  void markPortability(() => mine === runs)
  void runLevels(chosen)
  await sendRequest('lab.reset', { confirm: true }, { isSilent: true })
  await firstLevels()
  if (mine !== runs) return
  await sendEditorRequest('editor.prepare', null)
  const { nodes: count, sampleKeys } = usualRing(windowStore.get())
  if (mine !== runs) return
  liveRun = mine
  // If a node fails to start, the verdict says why.
  await sendRequest('lab.start', { count, sampleKeys }, { isSilent: true })
}

/** Resolves once the short levels have their verdicts. A live ring that floods itself would delay them several times over. */
function firstLevels(): Promise<void> {
  return new Promise((resolve) => {
    const check = (): void => {
      if ((levelsStore.get().running ?? Infinity) <= SHORT_LEVELS) return
      unsubscribe()
      resolve()
    }
    const unsubscribe = levelsStore.subscribe(check)
    check()
  })
}

/** Plays one level. After an edit, the other levels' results are outdated too, so they follow it. */
export async function runOneLevel(level: number): Promise<void> {
  if (ranCode.get() !== codeStore.get()) return runCode(level)
  chooseLevel(level)
  await runLevel(level)
}

/** Runs the code for the first time, and from then on marks failures. */
export async function startRuns(): Promise<void> {
  await readLevels()
  watch([levelsStore, windowStore], faultSource, markFault)
  watch([levelsStore], () => levelsStore.get().results, readOutputs)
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

async function markPortability(isCurrent: () => boolean): Promise<void> {
  portabilityNotes.update(() => [])
  const warnings = (await sendEditorRequest('editor.portability', null)) ?? []
  if (!isCurrent()) return
  portabilityNotes.update(() => warnings)
  mark({ warnings })
}

async function readOutputs(results: Levels['results'] | undefined, isCurrent: () => boolean): Promise<void> {
  const outputs = new Map<number, LevelOutput>()
  for (const level of results?.keys() ?? []) {
    const output = await sendEditorRequest('editor.output', { level })
    if (output !== null && output.lines.length > 0) outputs.set(level, output)
  }
  if (isCurrent()) levelOutputs.update(() => outputs)
}

/** The displayed level's result if it has a line to mark, or else the id of a live node that has ended by itself. */
function faultSource(): LevelResult | string | undefined {
  const levels = levelsStore.get()
  const result = levels.results.get(shownLevel(levels)?.level ?? 0)
  const failure = result?.failure
  if (failure != null && (failure.step?.after === null || faultOf(failure, ranCode.get() ?? '') !== null)) return result
  if (liveRun !== runs) return undefined
  return windowStore
    .get()
    .live.nodes.find(({ reason, reasonCode }) => reason !== undefined && reasonCode !== 'collateral')?.id
}

async function markFault(source: LevelResult | string | undefined, isCurrent: () => boolean): Promise<void> {
  const live = typeof source === 'string' ? await sendRequest('level.stderr', { node: source }) : null
  if (!isCurrent()) return
  const failure = typeof source === 'object' ? source.failure : null
  const code = ranCode.get() ?? ''
  const fault = failure === null ? faultIn(live?.ok ? live.value.text : '', code) : faultOf(failure, code)
  // Do not scroll away while the user is typing.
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
