/** Disconnects readers that stop reading, because what is queued for them takes memory. */

/** A timer that fires this late means that the process was paused. */
const PAUSED_MS = 1000

/**
 * Readers with pending messages. They share one timer, because most catch up within the same tick. This is not a Set,
 * which would keep removed readers alive until the next full garbage collection.
 */
const waiting: Backpressure[] = []
let timer: ReturnType<typeof setTimeout> | undefined
let wakeAtMs = Infinity

/** Tracks one reader. The writer calls `sent` when it writes a message, and `taken` when that has left the process. */
export class Backpressure {
  /** The deadline for reading the next message. */
  untilMs = Infinity
  readonly #readMs: number
  readonly #onTimeout: () => void
  #count = 0
  /** The index in `waiting`, while `count` is above 0. */
  #index = 0

  /** `onTimeout` is called once, when nothing has been taken for `readMs`. */
  constructor(readMs: number, onTimeout: () => void) {
    this.#readMs = readMs
    this.#onTimeout = onTimeout
  }

  sent(): void {
    if (this.#count++ > 0) return
    this.#index = waiting.push(this) - 1
    this.#wait()
  }

  taken(): void {
    if (this.#count <= 1) return this.end()
    this.#count--
    this.#wait()
  }

  /** Stops tracking the pending messages. */
  end(): void {
    if (this.#count === 0) return
    this.#count = 0
    this.untilMs = Infinity
    const last = waiting.pop() as Backpressure
    if (last === this) return
    waiting[this.#index] = last
    last.#index = this.#index
  }

  /** Called when the deadline has passed. */
  expire(): void {
    this.end()
    this.#onTimeout()
  }

  #wait(): void {
    this.untilMs = performance.now() + this.#readMs
    if (this.untilMs < wakeAtMs) wakeAt(this.untilMs)
  }
}

function wakeAt(ms: number): void {
  clearTimeout(timer)
  wakeAtMs = ms
  timer = setTimeout(check, Math.max(0, ms - performance.now()))
  // Do not keep the process alive. In a browser the timer is a number.
  if (typeof timer === 'object') (timer as { unref(): void }).unref()
}

function check(): void {
  const now = performance.now()
  const lateMs = now - wakeAtMs
  wakeAtMs = Infinity
  // Readers could not take anything while this process was paused.
  if (lateMs > PAUSED_MS) for (const reader of waiting) reader.untilMs += lateMs
  let next = Infinity
  for (const reader of [...waiting])
    if (reader.untilMs <= now) reader.expire()
    else next = Math.min(next, reader.untilMs)
  if (next < wakeAtMs) wakeAt(next)
}
