/** The calls of a span as a table (RFC 4180), a line each in the order in which they ended. */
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

/** The table with its header; a cell that nobody knows is empty. */
export function* rpcCsv(rpcs: readonly TracedRpc[]): Pieces {
  yield csvLine(COLUMNS)
  for (const rpc of rpcs) yield csvLine(COLUMNS.map((name) => rpc[name]))
}
