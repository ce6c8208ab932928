/** The entry point of a host's worker thread: serves a Host over the message port. */
import { setFlagsFromString } from 'node:v8'
import { parentPort, workerData } from 'node:worker_threads'
import { excludeNetworkFromReports } from '../../host/data/open-files'
import { LOGGED_FRAMES } from '../../host/platform/containment'
import { failureOf } from '../../host/protocol/failure'
import { Host } from '../../host/host'
import { ChunkedPort } from '../../util/chunked-port'
import type { HostRequest } from '../../host/protocol/operations'
import { STORED } from '../../host/keys/store-budget'
import type { FromHost, HostThreadData, ToHost } from './messages'
import { withTimeout } from '../../chord/timers'
import { REAL_TIMER } from '../../host/time/real-timer'
import { SYSTEM } from '../../host/platform/system'

/** How long the thread waits for its sockets to close. */
const SOCKETS_BOUND_MS = 300
/** How long it waits for pending replies. The lab queries the key history just before it closes. */
const ANSWERS_BOUND_MS = 2000

function main(): void {
  // A ring starts faster than V8 can find the hot functions, so compile all of them on their first call. This halves
  // the time until a ring of 16 or 64 nodes is correct.
  setFlagsFromString('--always-sparkplug')
  // Each link and each failed call creates several errors, so capture only the frames that the log shows.
  Error.stackTraceLimit = LOGGED_FRAMES
  excludeNetworkFromReports()
  const port = parentPort
  if (port === null) throw new Error('host thread has no parent: it is started by the lab')
  const options = workerData as HostThreadData
  // Batches bypass the chunked port, so they never wait behind a long reply.
  const host = new Host(SYSTEM, options, (batch) => port.postMessage({ t: 'batch', batch } satisfies FromHost))
  // Unhandled rejections arrive here too. They name no node, and ending the thread would lose the keys of all.
  if (!SYSTEM.isStrict) process.on('uncaughtException', (cause) => host.reportError(cause))
  const answering = new Set<Promise<void>>()

  const onMessage = (message: ToHost): void => {
    if (message.t === 'taken') return host.taken()
    if (message.t === 'close') {
      void Promise.resolve()
        .then(() => host.close())
        .then(() => withTimeout(REAL_TIMER, Promise.all(answering), ANSWERS_BOUND_MS))
        .then(socketsGone)
        .finally(() => {
          port.postMessage({ t: 'closed' } satisfies FromHost)
          port.close()
        })
      return
    }
    const { id } = message
    if (message.op === 'feed') STORED.share((message.request as HostRequest<'feed'>).threads)
    const answer = Promise.resolve()
      .then(() => host.call(message.op, message.request))
      .then(
        (value) => lab.send({ t: 'answer', id, value }),
        (cause: unknown) => lab.send({ t: 'failure', id, error: failureOf(cause) })
      )
      .finally(() => answering.delete(answer))
    answering.add(answer)
  }
  const lab = new ChunkedPort<FromHost, ToHost>(port, onMessage, false)
}

/** Waits for the last socket to close. A thread that exits while a socket is being read crashes the process. */
async function socketsGone(): Promise<void> {
  const endMs = performance.now() + SOCKETS_BOUND_MS
  const open = (): boolean => process.getActiveResourcesInfo().some((name) => name.startsWith('TCP'))
  while (open() && performance.now() < endMs) await new Promise((resolve) => setTimeout(resolve, 5))
}

main()
