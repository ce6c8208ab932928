/** Handles a standard output that fails: a closed pipe, as after `| head -1`, or a file on a full disk. */
import { fstatSync, writeFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { Writable } from 'node:stream'
import { writeError } from '../util/write-whole'
import { EXIT } from './exit-codes'

/** Thrown by `print` when standard output accepts no more. */
export class OutputLost extends Error {
  override name = 'OutputLost'
}

let handler: (() => void) | null = null
/** The error of the file or device to which standard output is redirected. */
let fileError: Error | null = null

/** Writes to standard output. Throws OutputLost if that fails, so that the caller stops working. */
export function print(text: string): void {
  process.stdout.write(text)
  const error = fileError ?? process.stdout.errored
  if (error !== null) throw new OutputLost(error.message)
}

/** Returns `code`, or the exit code of an unwritable file if a redirected output is incomplete. */
export function checkedExitCode(code: number): number {
  return fileError === null ? code : EXIT.badInput
}

/**
 * Sets the handler for a failed output, replacing any earlier one. Without a handler, a write to a closed pipe crashes
 * the program with a stack trace.
 */
export function onOutputLost(then: () => void): void {
  if (handler === null) {
    if (isOutputFile()) {
      const file = new Writable({ write: writeFully }).on('error', () => handler?.())
      process.stdout.write = file.write.bind(file)
    }
    process.stdout.on('error', () => handler?.())
    process.stderr.on('error', () => undefined)
  }
  handler = then
}

/** Whether standard output is a file or a device. Pipes and terminals are sockets, and fail when their reader has gone. */
function isOutputFile(): boolean {
  if (process.stdout instanceof Socket) return false
  try {
    const stats = fstatSync(1)
    return stats.isFile() || stats.isCharacterDevice()
  } catch {
    // A Windows program without a console may have no descriptor.
    return false
  }
}

/** Node's own stream ignores a short write. `writeFileSync` goes on with the rest, which reveals the cause. */
function writeFully(chunk: Buffer, _encoding: string, done: (error: Error | null) => void): void {
  try {
    writeFileSync(1, chunk)
  } catch (cause) {
    fileError = writeError('standard output', cause)
    process.stderr.write(`torus-lab: ${fileError.message}\n`)
  }
  done(fileError)
}
