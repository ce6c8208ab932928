/** Standard input. Use this module instead of `process.stdin`, which Electron on Windows replaces with an empty stream. */
import { createReadStream, fstatSync } from 'node:fs'
import { Socket } from 'node:net'
import type { Readable } from 'node:stream'
import { isatty, ReadStream } from 'node:tty'

const isStdinReplaced = (): boolean => process.platform === 'win32' && process.versions['electron'] !== undefined

let descriptorStream: Readable | undefined

/** The stream of standard input. */
export function standardInput(): Readable {
  return isStdinReplaced() ? (descriptorStream ??= openDescriptor()) : process.stdin
}

function openDescriptor(): Readable {
  try {
    // A file stream would block a thread, and with it the exit, for as long as the terminal or pipe stays open.
    return isatty(0) ? new ReadStream(0) : new Socket({ fd: 0, readable: true, writable: false })
  } catch {
    // The descriptor is neither.
    return createReadStream('', { fd: 0 })
  }
}

/** Whether standard input is redirected from a pipe or a file. */
export function isInputRedirected(): boolean {
  if (!isStdinReplaced()) return !process.stdin.isTTY
  // A Windows program without a console gets NUL, or no descriptor, in place of the terminal.
  try {
    return !fstatSync(0).isCharacterDevice()
  } catch {
    return false
  }
}

/** Reads standard input, but stops once it exceeds `maxBytes`: the writer may never finish. */
export async function readInput(maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of standardInput() as AsyncIterable<Buffer>) {
    chunks.push(chunk)
    bytes += chunk.length
    if (bytes > maxBytes) break
  }
  return Buffer.concat(chunks)
}
