/** Per-second statistics of a run, so that charts can show all of it without opening any block. */
import { type Recorded, TRAFFIC_TYPES } from '../../shared/model/events'
import type { LoadView } from '../../shared/model/types'
import type { SecondSample, Timeline, WriteSample } from '../../shared/recording/types'
import { joinedWrites, writesAfter } from '../../shared/recording/writes'
import { isMark, lastMarks, lastRequests } from '../../shared/recording/quotas'
import { MAX_LISTED_REQUESTS, MAX_LOGGED_EVENTS, MAX_MARKS, MAX_RECORDED_REQUESTS } from '../../shared/ring/limits'
import type { Batch } from '../../shared/model/schemas/stream'

/** One hour. */
const MOST_SECONDS = 3600
/** Trimming reads all marks and requests, which would cost more than a single request does. */
const MOST_UNTRIMMED = 500

type Request = Extract<Recorded, { type: 'lookup' }>

const lookupOf = ({ lookup }: Request) => lookup

export class TimelineWriter {
  #load: LoadView
  #seconds: SecondSample[] = []
  #lags: Timeline['lags'] = []
  #writes: readonly WriteSample[] = []
  #events: Timeline['events'] = []
  /** The marks and the requests, which other events must not push out. */
  #marks: Recorded[] = []
  #requests: Request[] = []
  #untrimmed = 0

  /** `load` holds the counters before the first batch. */
  constructor(load: LoadView) {
    this.#load = load
  }

  add({ atMs, rpcs, droppedPulses, load, events }: Batch): void {
    for (const event of events) if (!TRAFFIC_TYPES.has(event.type)) this.#events.push(event)
    // Trim only occasionally, because trimming copies the array.
    if (this.#events.length > MAX_LOGGED_EVENTS * 2) this.#events = this.#events.slice(-MAX_LOGGED_EVENTS)
    this.#retain(events)
    this.#writes = writesAfter(this.#writes, events)
    const second = this.#secondOf(atMs)
    second.rpcs += rpcs
    second.dropped += droppedPulses
    if (load === undefined) return
    // A new host's counters restart from zero.
    second.requests += Math.max(0, load.requests - this.#load.requests)
    second.bytes += Math.max(0, load.bytes - this.#load.bytes)
    if (load.lag !== null && load.lag.atMs !== this.#load.lag?.atMs) this.#lags.push(load.lag)
    this.#load = load
    if (this.#lags.length > MOST_SECONDS) this.#lags.shift()
  }

  /** Appends another timeline. */
  join({ seconds, lags, writes, events }: Timeline): void {
    this.#events = [...this.#events, ...events].slice(-MAX_LOGGED_EVENTS)
    this.#retain(events)
    this.#writes = joinedWrites(this.#writes, writes)
    for (const one of seconds) {
      const second = this.#secondOf(one.atMs)
      for (const name of ['rpcs', 'requests', 'bytes', 'dropped'] as const) second[name] += one[name]
    }
    this.#lags = [...this.#lags, ...lags].slice(-MOST_SECONDS)
  }

  /** The whole timeline. `most` and `mostMarks` limit its events, as in the next method. */
  read(most = MAX_LOGGED_EVENTS, mostMarks = MAX_MARKS): Timeline {
    return {
      seconds: this.#seconds.map((second) => ({ ...second })),
      lags: [...this.#lags],
      writes: [...this.#writes],
      events: this.events(most, mostMarks)
    }
  }

  /**
   * The last `most` events before event `beforeSeq`, oldest first. The last `mostMarks` marks of each kind before that
   * event are included too, however old they are.
   */
  events(most: number, mostMarks: number, beforeSeq = Infinity): Recorded[] {
    this.#trim()
    const isEarlier = ({ seq }: Recorded): boolean => seq < beforeSeq
    const recent = most === 0 ? [] : this.#events.filter(isEarlier).slice(-most)
    const marks = lastMarks(this.#marks.filter(isEarlier), mostMarks)
    return [...marks.filter(({ seq }) => seq < (recent[0]?.seq ?? Infinity)), ...recent]
  }

  /** The `lookup` events of the last requests before event `beforeSeq`, oldest first. */
  requests(beforeSeq = Infinity): Recorded[] {
    this.#trim()
    const earlier = this.#requests.filter(({ seq }) => seq < beforeSeq)
    return lastRequests(earlier, MAX_LISTED_REQUESTS, lookupOf)
  }

  #retain(events: readonly Recorded[]): void {
    const [marks, requests] = [events.filter(isMark), events.filter((event) => event.type === 'lookup')]
    for (const mark of marks) this.#marks.push(mark)
    for (const request of requests) this.#requests.push(request)
    this.#untrimmed += marks.length + requests.length
    if (this.#untrimmed > MOST_UNTRIMMED) this.#trim()
  }

  #trim(): void {
    if (this.#untrimmed === 0) return
    this.#marks = lastMarks(this.#marks, MAX_MARKS)
    this.#requests = lastRequests(this.#requests, MAX_RECORDED_REQUESTS, lookupOf)
    this.#untrimmed = 0
  }

  #secondOf(ms: number): SecondSample {
    const atMs = Math.floor(ms / 1000) * 1000
    const last = this.#seconds.at(-1)
    if (last !== undefined && last.atMs >= atMs) return last
    const second = { atMs, rpcs: 0, requests: 0, bytes: 0, dropped: 0 }
    this.#seconds.push(second)
    if (this.#seconds.length > MOST_SECONDS) this.#seconds.shift()
    return second
  }
}

/** The timeline of `batches`, starting from the counters in `load`. */
export function timelineOf(load: LoadView, batches: readonly Batch[]): Timeline {
  const writer = new TimelineWriter(load)
  for (const batch of batches) writer.add(batch)
  // Another timeline joins this one, and retains each kind of event by its own quota.
  const events = batches.flatMap((batch) => batch.events).filter(({ type }) => !TRAFFIC_TYPES.has(type))
  return { ...writer.read(0, 0), events }
}
