/** OpenTelemetry spans in OTLP JSON: 64-bit numbers as strings, enums as numbers (opentelemetry-proto, trace/v1). */

export const SPAN_KIND = { internal: 1, server: 2, client: 3 } as const

export interface Attribute {
  key: string
  value: { stringValue: string } | { intValue: string } | { doubleValue: number }
}

/** Ids are hexadecimal. */
export interface Span {
  traceId: string
  spanId: string
  parentSpanId?: string
  name: string
  kind: number
  startTimeUnixNano: string
  endTimeUnixNano: string
  attributes: Attribute[]
  links?: { traceId: string; spanId: string }[]
  status: { code: number; message?: string }
}

/** The status OK, or ERROR with `reason`. */
export function spanStatus(ok: boolean, reason: string): Span['status'] {
  return ok ? { code: 1 } : { code: 2, message: reason }
}

/** A span's start and end, converted from milliseconds since 1970. */
export function spanTimes(startMs: number, endMs: number): Pick<Span, 'startTimeUnixNano' | 'endTimeUnixNano'> {
  return { startTimeUnixNano: nanos(startMs), endTimeUnixNano: nanos(endMs) }
}

/** A double holds these times to the microsecond. */
const nanos = (ms: number): string => `${BigInt(Math.round(ms * 1000)) * 1000n}`
