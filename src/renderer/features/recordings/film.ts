/** Makes a video of the ring by replaying a span of the recording into the browser's MediaRecorder. */
import { foldBatch } from '../../../shared/model/lab-state'
import type { LabState, LookupView } from '../../../shared/model/types'
import type { Batch } from '../../../shared/model/schemas/stream'
import { drawMoment, pictureCanvas } from '../../picture/export-picture'
import { sendRequest } from '../../state/queries/session'
import { failureMessage } from '../../actions/lab'
import { recordShown } from '../../state/window/lab'

/** Longer spans are sped up to fit this length, ms. */
const MOST_MS = 20_000
const FRAME_MS = 50
/** How long the route of a lookup stays visible, ms of video. */
const LOOKUP_MS = 700
/** No codec is named, because not every browser can encode the sharper one. */
const TYPE = 'video/webm'
const BITS_PER_SECOND = 4_000_000

/** Returns the video, or an error message. The video ends early if `signal` aborts. */
export async function filmOf(span: { fromMs?: number; toMs?: number }, signal: AbortSignal): Promise<Blob | string> {
  if (typeof MediaRecorder === 'undefined' || !MediaRecorder.isTypeSupported(TYPE))
    return 'This browser cannot record video.'
  const reel = await openReel(span)
  if (typeof reel === 'string') return reel
  const canvas = pictureCanvas(1)
  const recorder = new MediaRecorder(canvas.captureStream(), { mimeType: TYPE, videoBitsPerSecond: BITS_PER_SECOND })
  const parts: Blob[] = []
  recorder.ondataavailable = ({ data }) => void parts.push(data)
  const done = new Promise((resolve) => (recorder.onstop = resolve))
  await drawMoment(canvas, reel.state, null)
  recorder.start()
  try {
    await play(reel, canvas, recorder, signal)
  } finally {
    recorder.stop()
  }
  await done
  return new Blob(parts, { type: TYPE })
}

/** The replay position: the current state and the upcoming batches, which are loaded on demand. */
interface Reel {
  state: LabState
  fromMs: number
  toMs: number
  ahead: Batch[]
  readToMs: number
}

async function openReel({ fromMs = 0, toMs = Infinity }: { fromMs?: number; toMs?: number }): Promise<Reel | string> {
  const info = await sendRequest('record.info', recordShown())
  if (!info.ok) return failureMessage(info.error)
  const beginMs = Math.max(fromMs, info.value.fromMs)
  const moment = await sendRequest('record.moment', { atMs: beginMs, events: 0, ...recordShown() })
  if (!moment.ok) return failureMessage(moment.error)
  const endMs = Math.min(toMs, info.value.toMs)
  if (endMs - beginMs < FRAME_MS) return 'The span is shorter than one video frame.'
  return { state: moment.value.state, fromMs: beginMs, toMs: endMs, ahead: [], readToMs: beginMs }
}

async function play(
  reel: Reel,
  canvas: HTMLCanvasElement,
  recorder: MediaRecorder,
  signal: AbortSignal
): Promise<void> {
  const speed = Math.max(1, (reel.toMs - reel.fromMs) / MOST_MS)
  let lookup: LookupView | null = null
  for (let atMs = reel.fromMs; atMs < reel.toMs && !signal.aborted;) {
    const beganMs = performance.now()
    atMs = Math.min(reel.toMs, atMs + FRAME_MS * speed)
    if (reel.readToMs < atMs) {
      // The recorder runs on wall-clock time, so pause it to keep the wait out of the video.
      recorder.pause()
      await readOn(reel)
      recorder.resume()
    }
    while (reel.ahead[0] !== undefined && reel.ahead[0].atMs <= atMs) {
      const batch = reel.ahead.shift() as Batch
      reel.state = foldBatch(reel.state, batch)
      for (const event of batch.events) if (event.type === 'lookup') lookup = event.lookup
    }
    const isSeen = lookup !== null && atMs - lookup.atMs < LOOKUP_MS * speed
    await drawMoment(canvas, { ...reel.state, atMs }, isSeen ? lookup : null)
    await new Promise((resolve) => setTimeout(resolve, FRAME_MS - (performance.now() - beganMs)))
  }
}

async function readOn(reel: Reel): Promise<void> {
  const { readToMs: afterMs, toMs } = reel
  const answer = await sendRequest('record.batches', { afterMs, toMs, ...recordShown() })
  if (!answer.ok) throw new Error(failureMessage(answer.error))
  const { batches, more } = answer.value
  reel.ahead.push(...batches)
  reel.readToMs = more ? (batches.at(-1)?.atMs ?? toMs) : toMs
}
