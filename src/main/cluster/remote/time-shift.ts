/** Converts between the lab time of another process and ours. */
import type { RpcColumns } from '../../../shared/recording/rpc-columns'

/** The fields of batches, requests and replies that hold a lab time. */
const MOMENTS: ReadonlySet<string> = new Set([
  'atMs',
  'startedMs',
  'startedAtMs',
  'sinceMs',
  'deliverAtMs',
  'hitAtMs',
  'fromMs',
  'toMs'
])

/** Parses JSON from a lab that started `byMs` after ours. */
export function readShifted(text: string, byMs: number): unknown {
  return JSON.parse(text, (name, value: unknown) =>
    typeof value === 'number' && MOMENTS.has(name) ? value + byMs : value
  )
}

/** Serializes JSON for a lab that started `byMs` after ours. */
export function writeShifted(value: object, byMs: number): string {
  return JSON.stringify(value, (name, one: unknown) =>
    typeof one === 'number' && MOMENTS.has(name) ? one - byMs : one
  )
}

/** Shifts the times of the calls in place. */
export function shiftCalls(calls: RpcColumns, byMs: number): RpcColumns {
  for (const column of [calls.atMs, calls.startedMs])
    for (let row = 0; row < column.length; row++) column[row] = (column[row] as number) + byMs
  return calls
}
