/** Gives the worker the few Node globals that the lab uses. The entry point imports this first. */
import { Buffer } from 'buffer/index.js'

/** From this length on, the browser's own UTF-8 codec is faster than the package's, which builds arrays of numbers. */
const NATIVE_FROM = 256
const encoder = new TextEncoder()
const decoder = new TextDecoder('utf-8', { ignoreBOM: true })
const { toString } = Buffer.prototype
const from = Buffer.from as (value: unknown, ...rest: unknown[]) => Buffer

Buffer.prototype.toString = function (this: Buffer, encoding = 'utf8', start = 0, end = this.length) {
  return encoding === 'utf8' && end - start >= NATIVE_FROM
    ? decoder.decode(this.subarray(start, end))
    : toString.call(this, encoding, start, end)
}
Buffer.from = (value: unknown, ...rest: unknown[]) =>
  typeof value === 'string' && value.length >= NATIVE_FROM && (rest[0] ?? 'utf8') === 'utf8'
    ? from(encoder.encode(value).buffer)
    : from(value, ...rest)

const tasks = new Map<number, () => void>()
let lastId = 0

function run(id: number): void {
  const task = tasks.get(id)
  tasks.delete(id)
  task?.()
}

/**
 * Returns a function that runs a task in a later tick. Not `setTimeout`, which browsers delay by 4 ms when nested. A
 * message channel is second best, because Firefox routes each message through another process.
 */
function taskQueue(): (id: number) => void {
  const { scheduler } = globalThis as { scheduler?: { postTask(task: () => void): Promise<void> } }
  if (scheduler !== undefined) return (id) => void scheduler.postTask(() => run(id))
  const { port1, port2 } = new MessageChannel()
  Object.assign(port1, { onmessage: ({ data }: { data: number }) => run(data) })
  return (id) => port2.postMessage(id)
}

const post = taskQueue()

Object.assign(globalThis, {
  Buffer,
  setImmediate(task: () => void): number {
    tasks.set(++lastId, task)
    post(lastId)
    return lastId
  },
  clearImmediate: (id: number): void => void tasks.delete(id)
})
