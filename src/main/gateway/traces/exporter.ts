/** Sends spans to an OpenTelemetry collector as OTLP/HTTP JSON. Used only if the user names a collector. */
import { plural } from '../../../shared/util/words'
import type { Span } from '../../recorder/exports/otlp-types'
import { exitSafeFetch } from '../../util/fetch'

/** The queue limit; the oldest spans are dropped first. */
const MAX_WAITING = 8192
const MAX_PER_REQUEST = 512
const PAUSE_MS = 1000
const MAX_PAUSE_MS = 30_000
const TIMEOUT_MS = 10_000
/** A longer `Retry-After` is capped at this. */
const MAX_RETRY_AFTER_MS = 600_000
/** Statuses that ask for a retry (OTLP 1.3, "Retryable Response Codes"). */
const RETRYABLE: ReadonlySet<number> = new Set([429, 502, 503, 504])

export interface ExporterOptions {
  /** Base URL of the collector: `http://127.0.0.1:4318`. */
  url: string
  /** The resource attributes of the spans. */
  resource: Readonly<Record<string, string>>
  version: string
  /** Receives a message about the first refusal. Later ones are only counted. */
  onRefusal: (message: string) => void
}

export class SpanExporter {
  readonly #options: ExporterOptions
  #waiting: Span[] = []
  #timer: NodeJS.Timeout | null = null
  #sending: Promise<void> | null = null
  #pauseMs = PAUSE_MS
  /** The delay that the collector requested. */
  #retryAfterMs = 0
  #hasReported = false
  /** Spans that the collector accepted, and spans that were rejected or discarded. */
  sent = 0
  dropped = 0

  constructor(options: ExporterOptions) {
    this.#options = options
  }

  /** Queues spans; they are sent within about a second. */
  add(spans: readonly Span[]): void {
    this.#waiting.push(...spans)
    const surplus = this.#waiting.length - MAX_WAITING
    if (surplus > 0) {
      this.dropped += surplus
      this.#waiting.splice(0, surplus)
    }
    if (this.#waiting.length > 0) this.#later()
  }

  /** Makes one last attempt to send the queue, and stops. */
  async close(): Promise<void> {
    if (this.#timer !== null) clearTimeout(this.#timer)
    await this.#sending
    if (this.#timer !== null) clearTimeout(this.#timer)
    if (this.#waiting.length > 0) await this.#send()
    if (this.#timer !== null) clearTimeout(this.#timer)
    this.dropped += this.#waiting.length
    this.#waiting = []
  }

  #later(): void {
    if (this.#timer !== null || this.#sending !== null) return
    this.#timer = setTimeout(
      () => {
        this.#timer = null
        this.#sending = this.#send().finally(() => {
          this.#sending = null
          if (this.#waiting.length > 0) this.#later()
        })
      },
      Math.max(this.#pauseMs, this.#retryAfterMs)
    )
    this.#retryAfterMs = 0
    // Do not keep the process alive for traces.
    this.#timer.unref()
  }

  /** Sends one request at a time, until the queue is empty or a request must be retried. */
  async #send(): Promise<void> {
    while (this.#waiting.length > 0) {
      const spans = this.#waiting.splice(0, MAX_PER_REQUEST)
      const outcome = await this.#post(spans)
      if (outcome !== 'later') {
        this.sent += spans.length - outcome.refused
        this.dropped += outcome.refused
      } else {
        this.#waiting.unshift(...spans)
        this.#pauseMs = Math.min(this.#pauseMs * 2, MAX_PAUSE_MS)
        return
      }
      this.#pauseMs = PAUSE_MS
    }
  }

  async #post(spans: readonly Span[]): Promise<{ refused: number } | 'later'> {
    const { url, resource, version } = this.#options
    const attributes = Object.entries(resource).map(([key, value]) => ({ key, value: { stringValue: value } }))
    const scopeSpans = [{ scope: { name: 'torus-lab', version }, spans }]
    try {
      const response = await exitSafeFetch(`${url}/v1/traces`, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ resourceSpans: [{ resource: { attributes }, scopeSpans }] }),
        signal: AbortSignal.timeout(TIMEOUT_MS),
        redirect: 'error'
      })
      const answer = await response.text()
      if (!RETRYABLE.has(response.status)) {
        const refused = response.ok ? Math.min(spans.length, refusedIn(answer)) : spans.length
        if (refused > 0 && !this.#hasReported) {
          this.#hasReported = true
          this.#options.onRefusal(
            `collector refused ${plural(refused, 'span')} (HTTP ${response.status}): ${url}/v1/traces`
          )
        }
        return { refused }
      }
      this.#retryAfterMs = Math.min(retryAfterMs(response.headers.get('retry-after')), MAX_RETRY_AFTER_MS)
      return 'later'
    } catch {
      return 'later'
    }
  }
}

/** The number of spans that a successful response reports as rejected (`partialSuccess`). */
function refusedIn(answer: string): number {
  try {
    const { partialSuccess } = JSON.parse(answer) as { partialSuccess?: { rejectedSpans?: string | number } }
    const count = Number(partialSuccess?.rejectedSpans ?? 0)
    return count > 0 ? Math.floor(count) : 0
  } catch {
    return 0
  }
}

/** `Retry-After` in either form: seconds, or a date. */
function retryAfterMs(value: string | null): number {
  if (value === null) return 0
  const ms = /^\d+$/.test(value.trim()) ? Number(value) * 1000 : Date.parse(value) - Date.now()
  return ms > 0 ? ms : 0
}
