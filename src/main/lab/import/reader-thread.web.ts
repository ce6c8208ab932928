/** reader-thread.ts for a browser. It cannot limit a worker's memory, so the limits on the input have to. */
import type * as InNode from './reader-thread'

/** The name by which a worker knows that it is a reader. */
export const READER_NAME = 'reader'

/** The browser's `Worker`, which Node's types do not describe. */
declare const Worker: new (
  url: string,
  options: { name: string }
) => {
  postMessage(message: unknown): void
  addEventListener(
    type: string,
    listener: (event: { data: unknown; message?: string; preventDefault(): void }) => void
  ): void
  terminate(): void
}

export const startThread: typeof InNode.startThread = (entry) => {
  const worker = new Worker(entry, { name: READER_NAME })
  let onExit = (_cause: unknown): void => undefined
  return {
    postMessage: (message) => worker.postMessage(message),
    on: (type, listener) => worker.addEventListener(type, ({ data }) => listener(data)),
    once(type, listener) {
      if (type === 'exit') onExit = listener
      else
        worker.addEventListener('error', (event) => {
          // Otherwise the error would also be raised in the lab's worker.
          event.preventDefault()
          listener(new Error(event.message ?? 'reader did not start'))
        })
    },
    async terminate() {
      worker.terminate()
      onExit(undefined)
    }
  }
}
