/** The entry point of a thread of `RingPool`. It plays one ring at a time. */
import { parentPort, workerData } from 'node:worker_threads'
import { playRing } from '../levels'
import type { Program } from '../node-process'
import type { ToThread } from './ring-pool'

let stop = new AbortController()

parentPort?.on('message', (message: ToThread) => {
  // Unlike `terminate`, this runs the handler that kills the nodes' processes. It ends only the thread.
  if (message === 'exit') process.exit()
  if (message === 'abort') return stop.abort()
  stop = new AbortController()
  void playRing(workerData as Program, message, { signal: stop.signal })
    .catch(() => null)
    .then((outcome) => parentPort?.postMessage(outcome))
})
