/** Looking back: to a moment of the record, from event to event, and forward again as it happened. */
import type { Responses } from '../../shared/api/contract'
import type { Batch } from '../../shared/api/stream'
import { seconds } from '../text/format'
import { sendRequest } from './session'
import { isOneMoment, labNowMs, presentMs, recordShown, sessionLab, shownLab, windowStore } from './lab'
import { applyUpdate } from './lab-view'
import { momentView } from './moment-view'
import { publishTraffic } from './traffic'
import { readBookmarks, keepBookmarks } from './bookmarks'
import { selectEvent, toast } from '../actions/window'
import type { Rewound } from './window-state'

/** Events that come with a moment: the calls that the inspectors and the traces show; the log knows more. */
const EVENTS = 500
/** While somebody drags, less is enough; the rest comes when the hand rests. */
const EVENTS_DRAGGING = 100

interface Wish {
  atMs: number
  /** The event whose moment is meant: what came with it was told a little later than it happened. */
  seq?: number
  events: number
}

let wish: Wish | null = null
let isReading = false
/** Grows with each return to the present: an answer that was asked for before shows nothing any more. */
let returns = 0
/** Whoever presses play while a moment is being read means that moment: how fast, or null. */
let playThere: number | null = null

/** Shows the lab as it was at `atMs`; the present, when that is now. While `isDragging`, with less of what came before. */
export function goTo(atMs: number, isDragging = false): void {
  go({ atMs: Math.max(0, atMs), events: isDragging ? EVENTS_DRAGGING : EVENTS })
}

/** Shows the lab as it was when the batch of an event had come. */
export function goToEvent({ atMs, seq }: { atMs: number; seq: number }): void {
  go({ atMs, seq, events: EVENTS })
}

function go(there: Wish): void {
  if (isOneMoment(windowStore.get())) return
  if (there.atMs >= presentMs() - 1) return returnToPresent()
  stop()
  wish = there
  if (!isReading) void readWishes()
}

/** One question at a time: a hand moves faster than moments can be read, and only where it is now matters. */
async function readWishes(): Promise<void> {
  isReading = true
  while (wish !== null) {
    const { atMs, seq, events } = wish
    wish = null
    const asked = returns
    const place = seq === undefined ? { atMs } : { seq }
    const answer = await sendRequest('record.moment', { ...place, events, ...recordShown() })
    if (asked !== returns) continue
    if (answer.ok) show(answer.value, atMs)
    else if (answer.error.code === 'not-found') await goToOldest(events)
    else toast('bad', `Going back failed: ${answer.error.message}`)
  }
  isReading = false
  const rate = playThere
  playThere = null
  if (rate !== null) togglePlay(rate)
}

/** Before the record begins there is its beginning. */
async function goToOldest(events: number): Promise<void> {
  const asked = returns
  const info = await sendRequest('record.info', recordShown())
  if (!info.ok || asked !== returns) return
  const { fromMs } = info.value
  const answer = await sendRequest('record.moment', { atMs: fromMs, events, ...recordShown() })
  if (answer.ok && asked === returns) show(answer.value, fromMs)
}

function show(moment: Responses['record.moment'], atMs: number): void {
  windowStore.update((state) => {
    const { rewound } = state
    const lab = momentView(moment, sessionLab(state), performance.now())
    const shownMs = moment.detail === 'coarse' ? lab.atMs : Math.max(atMs, lab.atMs)
    const lanesToMs = rewound?.lanesToMs ?? presentMs(state)
    return {
      ...state,
      rewound: { lab, atMs: shownMs, detail: moment.detail, rate: null, lanesToMs },
      shownLookup: null
    }
  })
}

/** Back to the present, which went on all the time. */
export function returnToPresent(): void {
  stop()
  returns++
  wish = playThere = null
  windowStore.update((state) => (state.rewound === null ? state : { ...state, rewound: null, shownLookup: null }))
}

/** Moves the moment that is shown by so many ms; from the present it goes back only. */
export function scrubBy(ms: number): void {
  const state = windowStore.get()
  if (isOneMoment(state) || (state.rewound === null && ms > 0)) return
  // What was wished for last and is not there yet is where the hand is.
  goTo((wish?.atMs ?? labNowMs(state)) + ms)
}

/** Selects the event before (−1) or after (1) the one that is selected or shown, and shows the lab as it was then. */
export async function stepEvent(steps: -1 | 1): Promise<void> {
  const state = windowStore.get()
  const { events, seq: shownSeq } = shownLab(state)
  const selected = state.selection?.kind === 'event' ? state.selection.event.seq : null
  const from = selected ?? shownSeq + (state.rewound === null ? 1 : 0)
  let event = steps < 0 ? events.findLast((one) => one.seq < from) : events.find((one) => one.seq > from)
  if (event === undefined && steps > 0) event = sessionLab(state).events.find((one) => one.seq > from)
  if (event === undefined) return
  goToEvent(event)
  selectEvent(event)
}

/** Steps of playback: the speeds at which the past can be looked at. */
export const PLAY_RATES = [1, 1 / 2, 1 / 4, 1 / 10] as const

/** Plays forward from the moment that is shown, or stops there. */
export function togglePlay(rate: number = lastRate): void {
  const { rewound } = windowStore.get()
  if (isReading) return void (playThere = playThere === null ? rate : null)
  if (rewound === null) return
  if (rewound.rate !== null && rate === lastRate) return stop()
  lastRate = rate
  setRewound({ ...rewound, rate })
  void play(++playing)
}

let lastRate = 1
let playing = 0
/** So much of what comes is read ahead, ms of lab time, and asked for again when less than half of it is left. */
const AHEAD_MS = 4000

function stop(): void {
  playing++
  const { rewound } = windowStore.get()
  if (rewound !== null && rewound.rate !== null) setRewound({ ...rewound, rate: null })
}

const setRewound = (rewound: Rewound): void => windowStore.update((state) => ({ ...state, rewound }))

async function play(mine: number): Promise<void> {
  const queue: Batch[] = []
  let readToMs = windowStore.get().rewound?.lab.atMs ?? 0
  let asking = false
  const more = async (): Promise<void> => {
    asking = true
    const toMs = Math.min(readToMs + AHEAD_MS, presentMs())
    const answer = await sendRequest('record.batches', { afterMs: readToMs, toMs, ...recordShown() })
    asking = false
    if (!answer.ok || playing !== mine) return
    queue.push(...answer.value.batches)
    readToMs = answer.value.more ? (answer.value.batches.at(-1)?.atMs ?? toMs) : toMs
  }
  await more()
  let lastMs = performance.now()
  const frame = (nowMs: number): void => {
    const { rewound } = windowStore.get()
    if (playing !== mine || rewound === null || rewound.rate === null) return
    const toMs = Math.min(rewound.atMs + Math.max(0, nowMs - lastMs) * rewound.rate, readToMs)
    lastMs = nowMs
    if (readToMs - toMs < AHEAD_MS / 2 && !asking) void more()
    if (toMs >= presentMs() - 50) return returnToPresent()
    advance(rewound, queue, toMs)
    requestAnimationFrame(frame)
  }
  requestAnimationFrame(frame)
}

/** Applies what happened until `toMs`, and lets it be seen. */
function advance(rewound: Rewound, queue: Batch[], toMs: number): void {
  let { lab } = rewound
  const played: Batch[] = []
  while (queue[0] !== undefined && queue[0].atMs <= toMs) {
    const batch = queue.shift() as Batch
    lab = applyUpdate(lab, batch, performance.now()).view
    played.push(batch)
  }
  setRewound({ ...rewound, lab, atMs: toMs })
  for (const { events, droppedPulses: dropped, atMs } of played)
    publishTraffic({ events, dropped, atMs, resting: false })
}

/** Remembers the moment that is shown. */
export function bookmark(): void {
  const state = windowStore.get()
  const { startedAt } = shownLab(state)
  if (isOneMoment(state)) return
  const atMs = Math.round(labNowMs(state))
  const name = state.selection?.kind === 'event' ? state.selection.event.type : `mark ${state.bookmarks.length + 1}`
  const bookmarks = [...state.bookmarks, { atMs, name }].sort((a, b) => a.atMs - b.atMs)
  windowStore.update((before) => ({ ...before, bookmarks }))
  keepBookmarks(startedAt, bookmarks)
  toast('info', `Bookmarked ${seconds(atMs)} as “${name}”`)
}

/** The bookmarks of the run that is shown, from when the window last showed it. */
export function recallBookmarks(): void {
  windowStore.update((state) => ({ ...state, bookmarks: readBookmarks(sessionLab(state).startedAt) }))
}
