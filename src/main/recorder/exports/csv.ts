/** Exports the calls of a span as CSV (RFC 4180), one row per call in order of completion. */
import { csvLine } from '../../../shared/formats/csv'
import type { TracedRpc } from '../../../shared/recording/rpc-columns'
import type { Pieces } from './evidence'

const COLUMNS = [
  'rpc',
  'parent',
  'trace',
  'kind',
  'hop',
  'from',
  'to',
  'method',
  'startedMs',
  'tookMs',
  'thereMs',
  'queueMs',
  'handlerMs',
  'ok',
  'error',
  'lamportSent',
  'lamportReceived',
  'seq'
] as const satisfies (keyof TracedRpc)[]

/** The table with its header. Unknown values are empty. */
export function* rpcCsv(rpcs: readonly TracedRpc[]): Pieces {
  yield csvLine(COLUMNS)
  for (const rpc of rpcs) yield csvLine(COLUMNS.map((name) => rpc[name]))
}
