/** What becomes of a program when nobody reads its output any more, as after `| head -1`. */

/** Nobody reads any more what `tell` writes. */
export class ClosedPipe extends Error {
  override name = 'ClosedPipe'
}

/** Writes to the standard output. Throws ClosedPipe when nobody reads it: the rest need not be worked out. */
export function print(text: string): void {
  process.stdout.write(text)
  if (process.stdout.errored !== null) throw new ClosedPipe(process.stdout.errored.message)
}

let ending: (() => void) | null = null

/**
 * What is to happen when nobody reads any more; the newest wish holds. Without any, writing to a closed pipe ends a program
 * with a stack trace.
 */
export function onClosedPipe(then: () => void): void {
  if (ending === null) {
    process.stdout.on('error', () => ending?.())
    process.stderr.on('error', () => undefined)
  }
  ending = then
}
