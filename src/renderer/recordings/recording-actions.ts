/** What is done with records as a whole: written for others, compared, told about. */
import type { Responses } from '../../shared/api/contract'
import type { ExportFormat } from '../../shared/recording/types'
import { sendRequest, type Answer } from '../state/session'
import { download } from '../actions/file'
import { failureMessage } from '../actions/lab'
import { labNowMs, recordShown, windowStore } from '../state/lab'
import { goTo } from '../state/rewind'
import { openSheet, toast } from '../actions/window'
import { bytes, fileName } from '../text/format'
import { filmOf } from './film'

/** A stretch of the record that ends with the moment that is shown: how long, ms; null for all of the record. */
export type SpanMs = number | null

/** What a span is written as: a text of the lab's, or a film that the window makes. */
export type EvidenceFormat = ExportFormat | 'film'

/** Where a span lies, ms of lab time. */
export function spanNow(lengthMs: SpanMs): { fromMs?: number; toMs?: number } {
  if (lengthMs === null) return {}
  const toMs = Math.ceil(labNowMs())
  return { fromMs: Math.max(0, toMs - lengthMs), toMs }
}

/** Writes a span of the record that is shown, and hands it to the person. Returns what was wrong, or null. */
export async function exportSpan(format: EvidenceFormat, lengthMs: SpanMs): Promise<string | null> {
  const span = spanNow(lengthMs)
  if (format === 'film') {
    const film = await filmOf(span)
    return typeof film === 'string' ? film : handOver('webm', film)
  }
  const answer = await sendRequest('record.export', { format, ...span, ...recordShown() })
  if (!answer.ok) return failureMessage(answer.error)
  const { name, mime, text } = answer.value
  const ending = format === 'snapshot' ? 'torus.json' : name.slice(name.indexOf('.') + 1)
  return handOver(ending, new Blob([text], { type: mime }))
}

function handOver(ending: string, content: Blob): null {
  const name = fileName(new Date(), ending)
  download(name, content)
  toast('ok', `Exported ${name} · ${bytes(content.size)}`)
  return null
}

/** The living record, as the choices of a comparison call it. */
export const LIVING = 'live'

/** Compares two records, each named by `of` or LIVING. */
export function compareThem(a: string, b: string): Promise<Answer<'record.compare'>> {
  // One of them is the living one at most, and then it is `a` that is left out.
  const [first, second] = b === LIVING ? [b, a] : [a, b]
  return sendRequest('record.compare', { ...(first === LIVING ? {} : { a: first }), b: second })
}

/** Shows the moment of the record that is open `sinceMs` after its start. */
export async function showSince(sinceMs: number): Promise<void> {
  const info = await sendRequest('record.info', recordShown())
  if (!info.ok) return toast('bad', failureMessage(info.error))
  openSheet(null)
  goTo(info.value.fromMs + sinceMs)
}

/** Names for the two sides of a comparison. */
export const recordNames = (): { value: string; label: string }[] => [
  { value: LIVING, label: 'The living lab' },
  ...windowStore.get().records.map(({ of, fileName: name }) => ({ value: of, label: name }))
]

export type Reach = Responses['record.info']
