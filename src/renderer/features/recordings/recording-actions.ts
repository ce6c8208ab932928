/** Actions that export and compare recordings. */
import type { Responses } from '../../../shared/api/contract'
import type { ExportFormat } from '../../../shared/recording/types'
import { isExport } from '../../state/text/tasks'
import { sendRequest, type Answer } from '../../state/queries/session'
import { downloadExport } from '../../actions/download'
import { failureMessage } from '../../actions/lab'
import { labNowMs, recordShown, windowStore } from '../../state/window/lab'
import { showFile } from '../../actions/file'
import { goTo } from '../../actions/rewind'
import { openSheet, toast } from '../../actions/window'
import { bytes } from '../../state/text/format'
import { filmOf } from './film'
import { fileName } from '../../../shared/util/file-name'

/** The length of a span that ends at the displayed moment, ms. Null means the whole recording. */
export type SpanMs = number | null

/** An export format: one of the lab's text formats, or a video that the window renders. */
export type SpanFormat = ExportFormat | 'film'

/** The bounds of a span, ms of lab time. */
function spanNow(lengthMs: SpanMs): { fromMs?: number; toMs?: number } {
  if (lengthMs === null) return {}
  const toMs = Math.ceil(labNowMs())
  return { fromMs: Math.max(0, toMs - lengthMs), toMs }
}

/** Downloads a span of the displayed recording, unless `signal` aborts first. Returns an error message, or null. */
export async function exportSpan(format: SpanFormat, lengthMs: SpanMs, signal: AbortSignal): Promise<string | null> {
  const span = spanNow(lengthMs)
  if (format === 'film') {
    const film = await filmOf(span, signal)
    if (signal.aborted) return null
    return typeof film === 'string' ? film : saveAs('webm', film)
  }
  signal.addEventListener('abort', cancelLatestExport)
  // The window's time lags behind the lab's, so a span that ends now would miss the latest writes.
  const { rewound, snapshot } = windowStore.get()
  const end = rewound === null && snapshot === null ? { toMs: undefined } : {}
  const answer = await sendRequest('record.export', { format, ...span, ...end, ...recordShown() })
  signal.removeEventListener('abort', cancelLatestExport)
  if (signal.aborted) return null
  if (!answer.ok) return failureMessage(answer.error)
  const { name, mime, text, warning } = answer.value
  const ending = format === 'snapshot' ? 'torus.json' : name.slice(name.indexOf('.') + 1)
  return saveAs(ending, new Blob([text], { type: mime }), warning)
}

/** The lab replies to an export only at its end, so the window does not know the name of its task. */
function cancelLatestExport(): void {
  const { tasks } = windowStore.get().live
  const latest = tasks.findLast((task) => task.state === 'running' && isExport(task))
  if (latest !== undefined) void sendRequest('task.cancel', { task: latest.task })
}

function saveAs(ending: string, content: Blob, warning?: string): null {
  void downloadExport(fileName(new Date(), ending), content, bytes(content.size), warning)
  return null
}

/** The option value that stands for the live recording in a comparison. */
export const LIVE = 'live'

/** Compares two recordings, each identified by its `of` or by LIVE. */
export function compareRecordings(a: string, b: string): Promise<Answer<'record.compare'>> {
  // At most one is the live recording. The API expresses that by omitting `a`.
  const [first, second] = b === LIVE ? [b, a] : [a, b]
  return sendRequest('record.compare', { ...(first === LIVE ? {} : { a: first }), b: second })
}

/** Shows one of the `compared` recordings at `sinceMs` after its start: the displayed one, or else the last. */
export async function showSince(compared: readonly [string, string], sinceMs: number): Promise<void> {
  const state = windowStore.get()
  const shown = state.snapshot === null ? LIVE : state.snapshot.record?.of
  const of = compared.find((one) => one === shown) ?? compared[1]
  const info = await sendRequest('record.info', of === LIVE ? {} : { of })
  if (!info.ok) return toast('bad', failureMessage(info.error))
  const opened = state.records.find((one) => one.of === of)
  if (of !== shown && opened !== undefined) showFile(opened.file)
  openSheet(null)
  goTo(info.value.fromMs + sinceMs)
}

/** The options for both sides of a comparison. */
export const recordingNames = (): { value: string; label: string }[] => [
  { value: LIVE, label: 'The live lab' },
  ...windowStore.get().records.map(({ of, file }) => ({ value: of, label: file.fileName }))
]

export type Reach = Responses['record.info']
