/** Readers that do not read: what waits for them is memory, so they are let go of after a while. */

/** A timer that is so late was held up, ms. */
const STOOD_STILL_MS = 1000

/**
 * Readers for whom something waits. One timer serves them all: most have read it within the same turn. A Set would keep those
 * that left it alive, until the garbage collector's next full run.
 */
const waiting: Backpressure[] = []
let timer: ReturnType<typeof setTimeout> | undefined
let wakeAtMs = Infinity

/** What is on its way to one reader. Whoever writes tells it of each message: `sent` when it is written, `taken` when it has left this process. */
export class Backpressure {
  /** By when the reader must have taken the next message. */
  untilMs = Infinity
  readonly #readMs: number
  readonly #letGo: () => void
  #count = 0
  /** Its index in `waiting`, while `count` is above 0. */
  #place = 0

  /** `letGo` is called once, when nothing was taken for `readMs`. */
  constructor(readMs: number, letGo: () => void) {
    this.#readMs = readMs
    this.#letGo = letGo
  }

  sent(): void {
    if (this.#count++ > 0) return
    this.#place = waiting.push(this) - 1
    this.#wait()
  }

  taken(): void {
    if (this.#count <= 1) return this.end()
    this.#count--
    this.#wait()
  }

  /** Nothing is waited for any more. */
  end(): void {
    if (this.#count === 0) return
    this.#count = 0
    this.untilMs = Infinity
    const last = waiting.pop() as Backpressure
    if (last === this) return
    waiting[this.#place] = last
    last.#place = this.#place
  }

  /** Time is up. */
  expire(): void {
    this.end()
    this.#letGo()
  }

  #wait(): void {
    this.untilMs = performance.now() + this.#readMs
    if (this.untilMs < wakeAtMs) wakeAt(this.untilMs)
  }
}

function wakeAt(ms: number): void {
  clearTimeout(timer)
  wakeAtMs = ms
  timer = setTimeout(look, Math.max(0, ms - performance.now()))
  // A process that has nothing else to do may end; a browser's timer is a number.
  if (typeof timer === 'object') (timer as { unref(): void }).unref()
}

function look(): void {
  const now = performance.now()
  const lateMs = now - wakeAtMs
  wakeAtMs = Infinity
  // While this process stood still nobody could take anything.
  if (lateMs > STOOD_STILL_MS) for (const unread of waiting) unread.untilMs += lateMs
  let next = Infinity
  for (const unread of [...waiting])
    if (unread.untilMs <= now) unread.expire()
    else next = Math.min(next, unread.untilMs)
  if (next < wakeAtMs) wakeAt(next)
}
