/** Creates the worker threads of hosts. It imports little else, so that a thread can start before the lab has loaded. */
import { Worker } from 'node:worker_threads'
import { ownConnections } from '../../util/own-connections'
import type { HostThreadData } from './messages'

/** Large enough for a round's data to die young in an idle ring of 256 nodes. Twice as much saves no more time. */
const YOUNG_GENERATION_MB = 48
/** With a higher limit, V8 lets the old generation grow fourfold between collections instead of twofold. */
const OLD_GENERATION_MB = 2000
const resourceLimits = { maxYoungGenerationSizeMb: YOUNG_GENERATION_MB, maxOldGenerationSizeMb: OLD_GENERATION_MB }

let spare: Worker | null = null

function startThread(entry: string, workerData: object): Worker {
  // The threads inherit the table, so that each recognizes the connections of the others.
  ownConnections()
  return new Worker(entry, { workerData, resourceLimits })
}

/** Starts a thread that loads its code while this one does, for the next host. `entry` is the bundled spare-worker.ts. */
export function startSpareThread(entry: string): void {
  // If it fails, the host gets a new thread, which reports the error.
  const discard = (): void => void (spare = null)
  spare = startThread(entry, {}).once('error', discard).once('exit', discard)
  spare.unref()
}

/** A thread that runs a host with these options: the spare one, or else a new one from the bundled worker.ts. */
export function hostThread(entry: string, options: HostThreadData): Worker {
  const worker = spare
  if (worker === null) return startThread(entry, options)
  spare = null
  worker.ref()
  worker.postMessage(options)
  return worker
}
