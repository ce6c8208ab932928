/** The worker's side of the reader: runs the jobs that arrive on a port. */
import type { Failure } from '../../../shared/api/contract'
import type { WrittenPart } from '../../recorder/exports/formats'
import { ChunkedPort, type Port } from '../../util/chunked-port'
import { read, type ReadKind, type Reads } from './read'
import { readFailure } from './read-failure'

export type FromReader<K extends ReadKind> =
  | { ok: true; value: Reads[K]['result'] }
  | { ok: false; error: Failure }
  | { part: WrittenPart }

/** The job to run. */
export interface Job {
  kind: ReadKind
  request: Reads[ReadKind]['request']
}

/** Answers each job that arrives on `port`. */
export function serveJobs(port: Port): void {
  const lab = new ChunkedPort<FromReader<ReadKind>, Job>(port, (job) => void answer(job), true)
  const answer = async ({ kind, request }: Job): Promise<void> => {
    try {
      await lab.send({ ok: true, value: await read(kind, request, (part) => void lab.send({ part })) })
    } catch (cause) {
      const { code, message } = readFailure(cause)
      await lab.send({ ok: false, error: { code, message } })
    }
  }
}
