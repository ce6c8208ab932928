/** The entry point of a host's thread that starts before its options are known. They arrive as the first message. */
import { parentPort, workerData } from 'node:worker_threads'
import '../../host/host'
import '../../host/platform/system'
import type { HostThreadData } from './messages'

parentPort?.once('message', (options: HostThreadData) => {
  Object.assign(workerData, options)
  void import('./worker')
})
