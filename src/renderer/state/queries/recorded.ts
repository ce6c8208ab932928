/** Fetches events and lookups that the window no longer holds from the lab's or the open file's recording. */
import type { Recorded } from '../../../shared/model/events'
import type { LookupView } from '../../../shared/model/types'
import { clockTime } from '../text/format'
import { sendRequest } from './session'
import { isOneMoment, presentMs, recordShown, windowStore } from '../window/lab'

/** The event with this sequence number, or null if the recording lacks it. */
export async function recordedEvent(seq: number): Promise<Recorded | null> {
  if (isOneMoment(windowStore.get())) return null
  const answer = await sendRequest('events.page', { beforeSeq: seq + 1, limit: 1, ...recordShown() })
  const event = answer.ok ? answer.value.events.at(-1) : undefined
  return event?.seq === seq ? event : null
}

/** The lookup with this id, or null if the recording lacks it. */
export async function recordedLookup(lookup: string): Promise<LookupView | null> {
  if (isOneMoment(windowStore.get())) return null
  const answer = await sendRequest('record.lookup', { lookup, ...recordShown() })
  return answer.ok ? answer.value : null
}

/** The range of lab time that the window can show, ms; null if the request fails. */
export async function reach(): Promise<{ fromMs: number; toMs: number } | null> {
  const toMs = presentMs()
  if (isOneMoment(windowStore.get())) return { fromMs: toMs, toMs }
  const answer = await sendRequest('record.info', recordShown())
  return answer.ok ? { fromMs: answer.value.fromMs, toMs } : null
}

/** Describes that range for error messages: "the recording covers 00:12.0 to 03:40.1". */
export async function reachWords(): Promise<string> {
  const there = await reach()
  if (there === null) return 'the range of the recording is unknown'
  const [from, to] = [clockTime(there.fromMs), clockTime(there.toMs)]
  return isOneMoment(windowStore.get()) ? `the file shows only ${to}` : `the recording covers ${from} to ${to}`
}
