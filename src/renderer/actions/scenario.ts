/** Scenarios: edited in the window, run in the lab, recorded by hand. */
import type { ScenarioIssue, ShippedScenario } from '../../shared/formats/scenario'
import { decodeText } from '../../shared/util/text'
import { messageOf } from '../../shared/util/errors'
import { fileName } from '../text/format'
import { parkedRingText } from '../text/parked-ring'
import { sendRequest } from '../state/session'
import { chooseFile, download } from './file'
import { windowStore } from '../state/lab'
import { failureMessage, requestOrToast } from './lab'
import { returnToParkedRing } from '../state/parked-ring'
import { createStore, useStore } from '../state/store'
import { confirmFirst, toast } from './window'

interface Bench {
  /** The text that is edited; empty before one was opened. */
  text: string
  /** The scenario of the lab that it began as, or a file's name. */
  file: string | null
  flaws: readonly ScenarioIssue[]
  /** The name that the text gives itself, when it can run. */
  name: string | null
  isRecording: boolean
}

const bench = createStore<Bench>({ text: '', file: null, flaws: [], name: null, isRecording: false })

export const useBench = (): Bench => useStore(bench, (state) => state)

const MAX_SCENARIO_BYTES = 1024 * 1024
const CHECK_MS = 250
let checking: ReturnType<typeof setTimeout> | undefined

/** Puts a text on the bench and checks it. */
export function editScenario(text: string, file: string | null = bench.get().file): void {
  bench.update((state) => ({ ...state, text, file }))
  clearTimeout(checking)
  checking = setTimeout(() => void check(text), CHECK_MS)
}

async function check(text: string): Promise<void> {
  const answer = await sendRequest('scenario.check', { text })
  if (bench.get().text !== text) return
  bench.update((state) =>
    answer.ok
      ? { ...state, flaws: answer.value.flaws, name: answer.value.name }
      : { ...state, flaws: [{ line: 1, column: 1, message: answer.error.message }], name: null }
  )
}

/** The scenarios that the lab brings; null when it does not say. */
export async function shippedScenarios(): Promise<readonly ShippedScenario[] | null> {
  const answer = await sendRequest('scenario.list', {})
  return answer.ok ? answer.value.scenarios : null
}

/** Lets the person choose a scenario file. */
export function openScenarioFile(): void {
  chooseFile('.json,.jsonc,application/json', (file) => void open(file))
}

async function open(file: File): Promise<void> {
  try {
    if (file.size > MAX_SCENARIO_BYTES)
      throw new Error(`file is too large: ${file.size} bytes (limit ${MAX_SCENARIO_BYTES})`)
    editScenario(decodeText(new Uint8Array(await file.arrayBuffer())), file.name)
  } catch (cause) {
    toast('bad', `${file.name}: ${messageOf(cause)}`)
  }
}

/** Hands the text on the bench to the person. */
export function saveScenario(): void {
  const { text, file } = bench.get()
  const name = file ?? fileName(new Date(), 'scenario.jsonc')
  download(name, new Blob([text], { type: 'application/json' }))
  toast('ok', `Exported ${name}`)
}

/** Plays the text on the bench, after asking: its ring takes the place of the living one. */
export function runScenario(): void {
  const { text, name } = bench.get()
  const { live } = windowStore.get()
  const run = async (): Promise<void> => {
    const began = await requestOrToast('scenario.run', { text, confirm: true })
    if (began === null) return
    await hasEnded(began.scenario.startedAtMs)
    if (windowStore.get().live.aside !== undefined) await returnToParkedRing()
  }
  if (live.nodes.length === 0) return void run()
  confirmFirst({
    title: `Run “${name ?? 'scenario'}”?`,
    text: `A scenario has a ring of its own, in memory only. ${parkedRingText(live, 'it has ended')}`,
    verb: 'Run',
    run: () => void run()
  })
}

/** Resolves when the lab tells that the scenario that began then is over. */
function hasEnded(startedAtMs: number): Promise<void> {
  return new Promise((resolve) => {
    const look = (): void => {
      const { scenario } = windowStore.get().live
      if (scenario === null || scenario.startedAtMs < startedAtMs || scenario.state === 'running') return
      leave()
      resolve()
    }
    const leave = windowStore.subscribe(look)
    look()
  })
}

/** Ends the run and takes its faults back. */
export const stopScenario = (): void => void requestOrToast('scenario.stop', {})

/** Begins to write down what is done by hand; the second time the text comes onto the bench. */
export async function toggleRecording(): Promise<void> {
  const answer = await sendRequest('scenario.record', { on: !bench.get().isRecording })
  if (!answer.ok) return toast('bad', failureMessage(answer.error))
  bench.update((state) => ({ ...state, isRecording: answer.value.recording }))
  if (answer.value.text !== null) editScenario(answer.value.text, null)
}
