/** Entry of the host thread: a Host behind messages. */
import { setFlagsFromString } from 'node:v8'
import { parentPort, workerData } from 'node:worker_threads'
import { failureOf } from '../failure'
import { Host } from '../host'
import { ChunkedPort } from '../../util/chunked-port'
import { warmUp } from '../warm-up'
import type { HostRequest } from '../protocol'
import { STORED } from '../keys/store-budget'
import type { FromHost, HostThreadData, ToHost } from './messages'
import { withTimeout } from '../../chord/timers'
import { REAL_TIMER } from '../real-timer'

/** How long the thread waits for its sockets, ms. */
const SOCKETS_BOUND_MS = 300
/** How long it waits for answers that were under way, ms: what became of the keys is asked for just before the end. */
const ANSWERS_BOUND_MS = 2000

function main(): void {
  // A ring starts within the time that V8 would take to find out which functions are worth compiling: all of them, at
  // their first call. It halves the time until a ring of 16 or 64 is right.
  setFlagsFromString('--always-sparkplug')
  const port = parentPort
  if (port === null) throw new Error('host thread has no parent: it is started by the lab')
  const options = workerData as HostThreadData
  // They never wait for a long answer.
  const host = new Host(options, (batch) => port.postMessage({ t: 'batch', batch } satisfies FromHost))
  const rehearsed = warmUp(options)
  const answering = new Set<Promise<void>>()

  const hear = (message: ToHost): void => {
    if (message.t === 'taken') return host.taken()
    if (message.t === 'close') {
      void rehearsed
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
    const answer = rehearsed
      .then(() => host.call(message.op, message.request))
      .then(
        (value) => lab.send({ t: 'answer', id, value }),
        (cause: unknown) => lab.send({ t: 'failure', id, error: failureOf(cause) })
      )
      .finally(() => answering.delete(answer))
    answering.add(answer)
  }
  const lab = new ChunkedPort<FromHost, ToHost>(port, hear, false)
}

/** Waits until the last socket is closed: a thread that ends while one is read from takes the process with it. */
async function socketsGone(): Promise<void> {
  const endMs = performance.now() + SOCKETS_BOUND_MS
  const open = (): boolean => process.getActiveResourcesInfo().some((name) => name.startsWith('TCP'))
  while (open() && performance.now() < endMs) await new Promise((resolve) => setTimeout(resolve, 5))
}

main()
