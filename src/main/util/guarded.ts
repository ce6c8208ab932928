/** Keeps an exception in a callback from reaching the event loop, where it would end the thread. */

/** Receives an exception that no caller expects, which is a bug. */
export type OnError = (cause: unknown) => void

/** Raises the exception again as an unhandled rejection, which fails a test run, and lets the caller clean up. */
export const rethrow: OnError = (cause) => void Promise.reject(cause)

/** Wraps a callback so that its exceptions go to `onError`. */
export function guarded<A extends unknown[]>(callback: (...args: A) => void, onError: OnError): (...args: A) => void {
  return (...args) => {
    try {
      callback(...args)
    } catch (cause) {
      onError(cause)
    }
  }
}
