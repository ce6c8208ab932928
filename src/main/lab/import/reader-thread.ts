/** Starts the reader's thread in Node. The web build takes reader-thread.web.ts instead. */
import { Worker } from 'node:worker_threads'

/** The part of Node's `Worker` that the reader uses. */
export interface ReaderThread {
  postMessage(message: unknown): void
  on(event: 'message', listener: (message: unknown) => void): unknown
  once(event: 'error' | 'exit', listener: (cause: unknown) => void): unknown
  terminate(): Promise<unknown>
}

/** Runs the script at `entry` in a new thread. */
export function startThread(entry: string, memoryMb: number): ReaderThread {
  return new Worker(entry, { resourceLimits: { maxOldGenerationSizeMb: memoryMb } })
}
