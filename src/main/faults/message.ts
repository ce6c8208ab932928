/** A message between two nodes as faults see it. */
import type { Id } from '../../shared/ids'
import type { CallTrace } from '../chord/tracing'

export interface FaultableMessage {
  readonly from: Id
  readonly to: Id
  /** The method that it asks for or answers; `pull` for a stream of records, `probe` for a connection that is tried. */
  readonly method: string
  readonly isAnswer: boolean
  /** What it says. */
  readonly fields: unknown
  /** The call that it is a part of. */
  readonly call?: Pick<CallTrace, 'trace' | 'kind'> | undefined
}

/** What every message costs on the wire besides its texts and values. */
const FRAME_BYTES = 48

/** About so many bytes: what limits the bandwidth of a way. */
export function bytesOf(fields: unknown): number {
  return FRAME_BYTES + sizeOf(fields)
}

function sizeOf(value: unknown): number {
  if (typeof value === 'string') return value.length
  if (typeof value !== 'object' || value === null) return 4
  if (value instanceof Uint8Array) return value.byteLength
  let bytes = 0
  for (const one of Array.isArray(value) ? value : Object.values(value)) bytes += 2 + sizeOf(one)
  return bytes
}

/** The key that a message speaks of, or null. */
export function keyOf(fields: unknown): string | null {
  if (typeof fields !== 'object' || fields === null) return null
  const { key, record } = fields as { key?: unknown; record?: unknown }
  if (typeof key === 'string') return key
  return record === undefined ? null : keyOf(record)
}
