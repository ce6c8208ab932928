/** Entry point of the web page's workers: the one that runs the lab, and those that it starts for single jobs. */
import './globals'
import type { FromWorker, ToWorker } from '../../shared/api/worker-messages'
import { serveJobs } from '../lab/import/jobs'
import { READER_NAME } from '../lab/import/reader-thread.web'
import { PageLab } from './page-lab'

/** The worker's global scope, which Node's types do not describe. */
declare const self: {
  readonly name: string
  postMessage(message: unknown): void
  addEventListener(type: 'message', listener: (event: { data: unknown }) => void): void
}

const port = {
  postMessage: (message: unknown) => self.postMessage(message),
  on: (type: 'message', listener: (message: unknown) => void) =>
    self.addEventListener(type, ({ data }) => listener(data))
}

function servePage(): void {
  let lab: PageLab | undefined
  port.on('message', (data) => {
    const message = data as ToWorker
    if (message.t === 'start') lab ??= new PageLab(message, (reply: FromWorker) => port.postMessage(reply))
    else lab?.receive(message)
  })
}

if (self.name === READER_NAME) serveJobs(port)
else servePage()
