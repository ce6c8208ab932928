/** Actions that edit a scenario, run it in the lab, or record one from what the user does. */
import type { ScenarioIssue, ScenarioOutline, ShippedScenario } from '../../shared/formats/scenario'
import type { ScenarioView } from '../../shared/model/types'
import { QUIT_EVENT } from '../../shared/api/quitting'
import { decodeText } from '../../shared/util/text'
import { messageOf } from '../../shared/util/errors'
import { parkedRingText } from '../state/text/parked-ring'
import { sendRequest } from '../state/queries/session'
import { chooseJsonFile } from './file'
import { readOnlyReason, windowStore } from '../state/window/lab'
import { IS_VIEWER } from '../state/window/viewer'
import { failureMessage, requestOrToast } from './lab'
import { returnToParkedRing } from './parked-ring'
import { IS_IN_TAB } from '../ui/runtime'
import { readStored, writeStored } from '../ui/storage'
import { createStore, useStore } from '../ui/store'
import { confirmFirst, prefer, toast } from './window'
import { download, isDesktop } from './download'
import { fileName } from '../../shared/util/file-name'

interface EditorState {
  /** The text being edited. Empty until a scenario is opened. */
  text: string
  /** The text as it was opened or last saved. Any other text exists only in the editor. */
  savedText: string
  /** The file name of the built-in or opened scenario that it came from. */
  file: string | null
  issues: readonly ScenarioIssue[]
  /** The name declared in the text, if the text is valid. */
  name: string | null
  /** Its description and captions, if the text is valid. */
  outline: ScenarioOutline | null
  /** Whether the tab shows the text rather than the outline. */
  isEditing: boolean
}

const editor = createStore<EditorState>({
  text: '',
  savedText: '',
  file: null,
  issues: [],
  name: null,
  outline: null,
  isEditing: false
})

export const useScenarioEditor = (): EditorState => useStore(editor, (state) => state)

const MAX_SCENARIO_BYTES = 1024 * 1024
const CHECK_MS = 250
let checking: ReturnType<typeof setTimeout> | undefined

/** Stores the text that the user typed, and validates it when the typing pauses. */
export function editScenario(text: string): void {
  editor.update((state) => ({ ...state, text }))
  clearTimeout(checking)
  checking = setTimeout(() => void check(text), CHECK_MS)
}

type ScenarioFile = Pick<ShippedScenario, 'text' | 'file'>

/** Puts a scenario in the editor, without running it. */
export const openScenario = (scenario: ScenarioFile): void => confirmReplacing(() => load(scenario))

function load({ text, file }: ScenarioFile): Promise<void> {
  editor.update((state) => ({ ...state, text, savedText: text, file }))
  return check(text)
}

/** Whether the editor holds a scenario that exists nowhere else. */
function isUnsaved(): boolean {
  const { text, savedText } = editor.get()
  return text !== savedText && text.trim() !== ''
}

/** Whether the lab is recording, or holds a recording that has ended. */
function hasRecording(): boolean {
  const { recordsActions, hasEndedRecording } = windowStore.get().live
  return recordsActions === true || hasEndedRecording === true
}

/** Makes closing the window ask first if that would lose a scenario, until the returned function is called. */
export function guardScenario(): () => void {
  const type = isDesktop() ? QUIT_EVENT : 'beforeunload'
  const object = (event: Event): void => {
    // A served lab goes on recording without its window.
    if (isUnsaved() || (hasRecording() && (IS_IN_TAB || isDesktop()))) event.preventDefault()
  }
  addEventListener(type, object)
  return () => removeEventListener(type, object)
}

/** Runs `replace`, but asks first if that would lose a scenario. */
function confirmReplacing(replace: () => Promise<void>): void {
  if (!isUnsaved()) return void replace()
  confirmFirst({
    title: 'Replace your scenario?',
    text: 'The scenario that you typed or recorded is not saved, and will be lost.',
    other: { verb: 'Save…', run: () => void saveScenario() },
    verb: 'Replace',
    run: () => void replace()
  })
}

/** Switches the tab between the scenario's text and its outline. */
export const showScenarioText = (isEditing: boolean): void => editor.update((state) => ({ ...state, isEditing }))

/** Loads a scenario and plays it. It waits for Next before each caption. */
export function playScenario(scenario: ScenarioFile): void {
  const blocked = readOnlyReason(windowStore.get())
  if (blocked !== null) return toast('warn', blocked)
  confirmReplacing(async () => {
    showScenarioText(false)
    await load(scenario)
    if (editor.get().text === scenario.text) runScenario({ guided: true })
  })
}

async function check(text: string): Promise<void> {
  const answer = await sendRequest('scenario.check', { text })
  if (editor.get().text !== text) return
  editor.update((state) =>
    answer.ok
      ? { ...state, issues: answer.value.flaws, name: answer.value.name, outline: answer.value.outline ?? null }
      : { ...state, issues: [{ line: 1, column: 1, message: answer.error.message }], name: null, outline: null }
  )
}

/** The built-in scenarios, or null if the request fails. */
export async function shippedScenarios(): Promise<readonly ShippedScenario[] | null> {
  const answer = await sendRequest('scenario.list', {})
  return answer.ok ? answer.value.scenarios : null
}

/** Opens the file picker for a scenario. */
export function chooseScenarioFile(): void {
  void chooseJsonFile((file) => void openScenarioFile(file))
}

/** Loads a scenario file into the editor, without running it. */
export async function openScenarioFile(file: File): Promise<void> {
  try {
    if (file.size > MAX_SCENARIO_BYTES)
      throw new Error(`file is too large: ${file.size} bytes (limit ${MAX_SCENARIO_BYTES})`)
    openScenario({ text: decodeText(new Uint8Array(await file.arrayBuffer())), file: file.name })
  } catch (cause) {
    toast('bad', `${file.name}: ${messageOf(cause)}`)
  }
}

/** Downloads the editor's text. */
export async function saveScenario(): Promise<void> {
  const { text, file } = editor.get()
  const name = file ?? fileName(new Date(), 'scenario.jsonc')
  const isSaved = await download(name, new Blob([text], { type: 'application/json' }))
  if (isSaved) editor.update((state) => ({ ...state, savedText: text }))
}

/** Runs the editor's scenario. Asks first, because its ring replaces the live one. */
export function runScenario(options: { guided: boolean }): void {
  const { text, name, outline } = editor.get()
  const guided = options.guided && outline !== null && outline.captions.length > 0
  const { live } = windowStore.get()
  const run = async (): Promise<void> => {
    const began = await requestOrToast('scenario.run', { text, confirm: true, guided })
    if (began === null) return
    // A guided scenario has its own panel, which keeps the ring until it is closed.
    if (guided) return prefer({ drawerOpen: false })
    ownRun = runName(began.scenario)
    writeStored(OWN_RUN_KEY, ownRun, 'sessionStorage')
    returnIfEnded()
  }
  if (live.nodes.length === 0) return void run()
  const verb = guided ? 'Play' : 'Run'
  confirmFirst({
    title: `${verb} “${name ?? 'scenario'}”?`,
    text: `A scenario runs on a temporary ring. ${parkedRingText(live, guided ? 'you close it' : 'it has ended')}`,
    verb,
    run: () => void run()
  })
}

const OWN_RUN_KEY = 'torus-lab.scenario-run'
/** The unguided run that this window started, even before a reload. The user's ring must return after it. */
let ownRun = readStored(OWN_RUN_KEY, 'sessionStorage')

const runName = ({ startedAtMs }: ScenarioView): string => `${windowStore.get().live.startedAt} ${startedAtMs}`

function returnIfEnded(): void {
  const { scenario, aside } = windowStore.get().live
  if (scenario === null || scenario.state === 'running' || ownRun !== runName(scenario)) return
  ownRun = null
  writeStored(OWN_RUN_KEY, null, 'sessionStorage')
  if (aside !== undefined) void returnToParkedRing()
}
windowStore.subscribe(returnIfEnded)

let wasRecording = false
windowStore.subscribe(() => {
  const { recordsActions = false, hasEndedRecording } = windowStore.get().live
  const hasJustEnded = wasRecording && hasEndedRecording === true
  wasRecording = recordsActions
  if (hasJustEnded && !IS_VIEWER)
    toast('warn', 'The recording of your actions has ended, because the ring was replaced. Open it under Scenarios.')
})

/** Ends the run and clears its faults. */
export const stopScenario = (): void => void requestOrToast('scenario.stop', {})

/** Starts or stops recording the user's actions. On stopping, the scenario appears in the editor. */
export function toggleRecording(): void {
  if (hasRecording()) confirmReplacing(() => setRecording(false))
  else void setRecording(true)
}

async function setRecording(on: boolean): Promise<void> {
  const answer = await sendRequest('scenario.record', { on })
  if (!answer.ok) return toast('bad', failureMessage(answer.error))
  const { text, warning } = answer.value
  if (text === null) return
  if (warning !== undefined) toast('warn', warning)
  editor.update((state) => ({ ...state, text, savedText: '', file: null, isEditing: true }))
  await check(text)
}
