/** A readable, serialisable preview of a message for the UI. */
import type { HeldView } from '../../shared/model/held-messages'
import { traceKindOf } from '../../shared/model/trace'
import type { FaultableMessage } from './message'

const MAX_TEXT = 120
const MAX_LISTED = 8
const MAX_DEPTH = 4

type Preview = Pick<HeldView, 'from' | 'to' | 'method' | 'isAnswer' | 'trace' | 'fields'>

/** What the window shows of a message that is held or in flight. */
export function previewOf({ from, to, method, isAnswer, fields, call }: FaultableMessage): Preview {
  const trace = call === undefined ? null : { trace: call.trace, kind: traceKindOf(call.kind) }
  return { from, to, method, isAnswer, trace, fields: fieldsOf(fields) }
}

/** The fields of a request or reply, with long values truncated. */
function fieldsOf(message: unknown): Record<string, unknown> {
  const shown = show(message, 0)
  return typeof shown === 'object' && shown !== null && !Array.isArray(shown)
    ? (shown as Record<string, unknown>)
    : { value: shown }
}

function show(value: unknown, depth: number): unknown {
  if (typeof value === 'string') return cut(value)
  if (value instanceof Uint8Array) return showBytes(value)
  if (typeof value !== 'object' || value === null) return value
  if (depth >= MAX_DEPTH) return '…'
  if (Array.isArray(value)) {
    const first = value.slice(0, MAX_LISTED).map((one) => show(one, depth + 1))
    return value.length > MAX_LISTED ? [...first, `… ${value.length - MAX_LISTED} more`] : first
  }
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, show(one, depth + 1)]))
}

function showBytes(bytes: Uint8Array): string {
  const text = new TextDecoder().decode(bytes.subarray(0, MAX_TEXT))
  // Show binary data by its length.
  return text.includes('\uFFFD') ? `${bytes.byteLength} bytes` : cut(text)
}

function cut(text: string): string {
  return text.length <= MAX_TEXT ? text : `${text.slice(0, MAX_TEXT)}…`
}
