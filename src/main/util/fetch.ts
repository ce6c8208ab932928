import { setFlagsFromString } from 'node:v8'

let needsWorkaround = process.platform === 'win32'

/**
 * Like `fetch`, but the process may exit at any moment afterwards.
 *
 * `fetch` parses HTTP in WebAssembly. V8 optimizes that code on a background thread, and then sets a timer to cache it.
 * On Windows, Node aborts if the timer is set during `process.exit` (nodejs/node#56645). The flag turns the timer off.
 * Delaying the exit instead would let an interrupted command go on writing.
 */
export function exitSafeFetch(url: string, init: RequestInit): Promise<Response> {
  if (needsWorkaround) setFlagsFromString('--wasm-caching-timeout-ms=0')
  needsWorkaround = false
  return globalThis.fetch(url, init)
}
