/** Entry point of the worker thread that parses one text or runs one fork, and then ends. */
import { parentPort } from 'node:worker_threads'
import type { Failure } from '../../../shared/api/contract'
import { ChunkedPort } from '../../util/chunked-port'
import type { WrittenPart } from '../../recorder/exports/formats'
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

function main(): void {
  if (parentPort === null) throw new Error('reader has no parent: it is started by the lab')
  const lab = new ChunkedPort<FromReader<ReadKind>, Job>(parentPort, (job) => void answer(job), true)
  const answer = async ({ kind, request }: Job): Promise<void> => {
    try {
      await lab.send({ ok: true, value: await read(kind, request, (part) => void lab.send({ part })) })
    } catch (cause) {
      const { code, message } = readFailure(cause)
      await lab.send({ ok: false, error: { code, message } })
    }
  }
}

main()
