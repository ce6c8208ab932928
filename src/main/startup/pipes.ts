/** Handles a closed standard output, as after `| head -1`. */

/** Thrown by `print` when the output has no reader. */
export class ClosedPipe extends Error {
  override name = 'ClosedPipe'
}

/** Writes to standard output. Throws ClosedPipe if it has no reader, so that the caller stops working. */
export function print(text: string): void {
  process.stdout.write(text)
  if (process.stdout.errored !== null) throw new ClosedPipe(process.stdout.errored.message)
}

let ending: (() => void) | null = null

/**
 * Sets the handler for a closed output, replacing any earlier one. Without a handler, a write to a closed pipe crashes
 * the program with a stack trace.
 */
export function onClosedPipe(then: () => void): void {
  if (ending === null) {
    process.stdout.on('error', () => ending?.())
    process.stderr.on('error', () => undefined)
  }
  ending = then
}
