/** Rewinding: jumps to a moment of the recording, steps between events, and plays forward. */
import type { Responses } from '../../shared/api/contract'
import type { Batch } from '../../shared/model/schemas/stream'
import { seconds } from '../state/text/format'
import { sendRequest } from '../state/queries/session'
import { isOneMoment, labNowMs, presentMs, recordShown, sessionLab, shownLab, windowStore } from '../state/window/lab'
import { applyUpdate, withRequests } from '../state/model/lab-view'
import { momentView } from '../state/model/moment-view'
import { publishTraffic } from '../state/queries/traffic'
import { readBookmarks, keepBookmarks } from '../state/window/bookmarks'
import { selectEvent, toast } from './window'
import type { Rewound } from '../state/window/window-state'

/** How many events to fetch with a moment, for the calls in inspectors and traces. The log goes further back. */
const EVENTS = 500
/** Fewer suffice during a drag. The rest are fetched when it ends. */
const EVENTS_DRAGGING = 100

interface Seek {
  atMs: number
  /** The event to go to. Its batch is stamped slightly later than the event itself. */
  seq?: number
  events: number
}

let pending: Seek | null = null
let isReading = false
let seeks: Promise<void> = Promise.resolve()
/** Incremented on each return to the present, so that replies to earlier requests are ignored. */
let returns = 0
let jumps = 0
/** The playback rate if the user pressed play while a moment was loading; playback then starts there. */
let playThere: number | null = null

/** Shows the lab as it was at `atMs`, or the present if that is now. `isDragging` fetches less history. */
export function goTo(atMs: number, isDragging = false): void {
  go({ atMs: Math.max(0, atMs), events: isDragging ? EVENTS_DRAGGING : EVENTS })
}

/** Shows the lab as it was after the batch that contains an event. */
export function goToEvent({ atMs, seq }: { atMs: number; seq: number }): void {
  go({ atMs, seq, events: EVENTS })
}

function go(there: Seek): void {
  if (isOneMoment(windowStore.get())) return
  if (there.atMs >= presentMs() - 1) return returnToPresent()
  stop()
  pending = there
  if (!isReading) seeks = runSeeks()
}

/** Resolves when the window shows the moment that was last asked for. */
export const whenShown = (): Promise<void> => seeks

/** Sends one request at a time. A drag outruns the replies, and only its latest position matters. */
async function runSeeks(): Promise<void> {
  isReading = true
  while (pending !== null) {
    const { atMs, seq, events } = pending
    pending = null
    const generation = returns
    const position = seq === undefined ? { atMs } : { seq }
    const answer = await sendRequest('record.moment', { ...position, events, ...recordShown() })
    if (generation !== returns) continue
    if (answer.ok) show(answer.value, atMs)
    else if (answer.error.code === 'not-found') await goToOldest(events)
    else toast('bad', `Rewind failed: ${answer.error.message}`)
    if (events === EVENTS && pending === null) await readRequests()
  }
  isReading = false
  const rate = playThere
  playThere = null
  if (rate !== null) togglePlay(rate)
}

/** The window has only the latest requests of the session, and those of the moment may be older. */
async function readRequests(): Promise<void> {
  const before = windowStore.get().rewound
  if (before === null) return
  const answer = await sendRequest('record.requests', { beforeSeq: before.lab.seq + 1, ...recordShown() })
  const { rewound } = windowStore.get()
  if (answer.ok && rewound?.lab === before.lab)
    setRewound({ ...rewound, lab: withRequests(rewound.lab, answer.value.events) })
}

/** A time before the start of the recording goes to its start. */
async function goToOldest(events: number): Promise<void> {
  const generation = returns
  const info = await sendRequest('record.info', recordShown())
  if (!info.ok || generation !== returns) return
  const { fromMs } = info.value
  const answer = await sendRequest('record.moment', { atMs: fromMs, events, ...recordShown() })
  if (answer.ok && generation === returns) show(answer.value, fromMs)
}

function show(moment: Responses['record.moment'], atMs: number): void {
  windowStore.update((state) => {
    const { rewound } = state
    const lab = momentView(moment, sessionLab(state), performance.now())
    const shownMs = moment.detail === 'coarse' ? lab.atMs : Math.max(atMs, lab.atMs)
    const lanesToMs = rewound?.lanesToMs ?? presentMs(state)
    return {
      ...state,
      rewound: { lab, atMs: shownMs, detail: moment.detail, rate: null, lanesToMs, jump: ++jumps },
      shownLookup: null
    }
  })
}

/** Returns to the live lab, which kept running. */
export function returnToPresent(): void {
  stop()
  returns++
  pending = playThere = null
  windowStore.update((state) => (state.rewound === null ? state : { ...state, rewound: null, shownLookup: null }))
}

/** Moves the displayed moment by `ms`. From the present it can only move back. */
export function scrubBy(ms: number): void {
  const state = windowStore.get()
  if (isOneMoment(state) || (state.rewound === null && ms > 0)) return
  // Start from the pending target, if any, because the display lags behind it.
  goTo((pending?.atMs ?? labNowMs(state)) + ms)
}

/** Selects the previous (−1) or next (1) event and shows the lab as it was then. */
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

/** The playback speeds. */
export const PLAY_RATES = [1, 1 / 2, 1 / 4, 1 / 10] as const

/** Starts or stops playback at the displayed moment. */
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
/** How far playback reads ahead, ms of lab time. It fetches more when less than half remains. */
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
  let isFetching = false
  const more = async (): Promise<void> => {
    isFetching = true
    const toMs = Math.min(readToMs + AHEAD_MS, presentMs())
    const answer = await sendRequest('record.batches', { afterMs: readToMs, toMs, ...recordShown() })
    isFetching = false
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
    if (readToMs - toMs < AHEAD_MS / 2 && !isFetching) void more()
    if (toMs >= presentMs() - 50) return returnToPresent()
    advance(rewound, queue, toMs)
    requestAnimationFrame(frame)
  }
  requestAnimationFrame(frame)
}

/** Applies the batches up to `toMs` and publishes their traffic. */
function advance(rewound: Rewound, queue: Batch[], toMs: number): void {
  let { lab } = rewound
  const played: Batch[] = []
  while (queue[0] !== undefined && queue[0].atMs <= toMs) {
    const batch = queue.shift() as Batch
    lab = applyUpdate(lab, batch, performance.now()).view
    played.push(batch)
  }
  setRewound({ ...rewound, lab, atMs: toMs })
  for (const { events, droppedPulses, atMs } of played)
    publishTraffic({ events, dropped: droppedPulses, atMs, resting: false })
}

/** Bookmarks the displayed moment. */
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

/** Loads the saved bookmarks of the displayed run. */
export function recallBookmarks(): void {
  windowStore.update((state) => ({ ...state, bookmarks: readBookmarks(sessionLab(state).startedAt) }))
}
