/** Times of another process in the time of this lab, and back. */
import type { RpcColumns } from '../../../shared/recording/rpc-columns'

/** Fields of batches, requests and answers that hold a moment of lab time, ms. */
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

/** Reads JSON whose lab began `byMs` later than ours. */
export function readShifted(text: string, byMs: number): unknown {
  return JSON.parse(text, (name, value: unknown) =>
    typeof value === 'number' && MOMENTS.has(name) ? value + byMs : value
  )
}

/** Writes JSON for a lab that began `byMs` later than ours. */
export function writeShifted(value: object, byMs: number): string {
  return JSON.stringify(value, (name, one: unknown) =>
    typeof one === 'number' && MOMENTS.has(name) ? one - byMs : one
  )
}

/** Moves the calls in place. */
export function shiftCalls(calls: RpcColumns, byMs: number): RpcColumns {
  for (const column of [calls.atMs, calls.startedMs])
    for (let row = 0; row < column.length; row++) column[row] = (column[row] as number) + byMs
  return calls
}
