/** Events and lookups that the window has forgotten and the record has not: that of the lab, or of the file that is open. */
import type { Recorded } from '../../shared/events'
import type { LookupView } from '../../shared/model'
import { clockTime } from '../text/format'
import { sendRequest } from './session'
import { isOneMoment, presentMs, recordShown, windowStore } from './lab'

/** The event of a number, or null where it is not kept. */
export async function recordedEvent(seq: number): Promise<Recorded | null> {
  if (isOneMoment(windowStore.get())) return null
  const answer = await sendRequest('events.page', { beforeSeq: seq + 1, limit: 1, ...recordShown() })
  const event = answer.ok ? answer.value.events.at(-1) : undefined
  return event?.seq === seq ? event : null
}

/** The lookup of a number, or null where the record does not have it. */
export async function recordedLookup(lookup: string): Promise<LookupView | null> {
  if (isOneMoment(windowStore.get())) return null
  const answer = await sendRequest('record.lookup', { lookup, ...recordShown() })
  return answer.ok ? answer.value : null
}

/** From when until when the window can show the lab, ms of lab time; null where nobody answers. */
export async function reach(): Promise<{ fromMs: number; toMs: number } | null> {
  const toMs = presentMs()
  if (isOneMoment(windowStore.get())) return { fromMs: toMs, toMs }
  const answer = await sendRequest('record.info', recordShown())
  return answer.ok ? { fromMs: answer.value.fromMs, toMs } : null
}

/** "the record reaches from 00:12.0 to 03:40.1": what there is, for whoever asked for something else. */
export async function reachWords(): Promise<string> {
  const there = await reach()
  if (there === null) return 'the lab does not say how far the record reaches'
  const [from, to] = [clockTime(there.fromMs), clockTime(there.toMs)]
  return isOneMoment(windowStore.get()) ? `the file shows ${to} alone` : `the record reaches from ${from} to ${to}`
}
