/**
 * Files that people and systems name. Only regular files are read, and only so much of them: a pipe would be waited for
 * for ever, a device has no end.
 */
import { closeSync, constants, fstatSync, openSync, readSync, type Stats, statSync } from 'node:fs'
import { open, stat } from 'node:fs/promises'
import { decodeText } from '../../shared/util/text'
import { messageOf } from '../../shared/util/errors'

/** Why a file is not read. */
export class FileError extends Error {
  override name = 'FileError'
  /** The system's own name of what went wrong, as `ENOENT`, where it was the system that refused. */
  readonly code: string | undefined

  constructor(message: string, code?: string) {
    super(message)
    this.code = code
  }
}

/** What people are told in place of the system's names. */
const REFUSALS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  ENOTDIR: 'no such file',
  EACCES: 'not allowed to read',
  EPERM: 'not allowed to read',
  ELOOP: 'links lead in a circle',
  ENAMETOOLONG: 'name is too long'
}

/** Why a file was not read, in a sentence that names it once. */
export function whyUnread(path: string, cause: unknown): string {
  const message = messageOf(cause)
  return message.includes(path) ? message : `${path}: ${message}`
}

function inWords(path: string, cause: unknown): unknown {
  const code = (cause as NodeJS.ErrnoException).code ?? ''
  return code in REFUSALS ? new FileError(`${REFUSALS[code]}: ${path}`, code) : cause
}

// Without O_NONBLOCK, opening a pipe waits for somebody to write; a terminal must not become ours.
const FLAGS = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0) | (constants.O_NOCTTY ?? 0)
const CHUNK_BYTES = 1024 * 1024

/**
 * The text of a regular file of at most `maxBytes`, strictly UTF-8 unless `decode` is another, without a byte order mark.
 * Rejects with FileError, TextError, or the system's own error.
 */
export async function readTextFile(path: string, maxBytes: number, decode = decodeText): Promise<string> {
  return decode(await readFileBytes(path, maxBytes))
}

/** The bytes of a regular file of at most `maxBytes`. Rejects with FileError or the system's own error. */
export async function readFileBytes(path: string, maxBytes: number): Promise<Buffer> {
  // Opening alone may do something to a device.
  check(path, await stat(path).catch(refuse(path)), maxBytes)
  const handle = await open(path, FLAGS).catch(refuse(path))
  try {
    check(path, await handle.stat(), maxBytes)
    const content = new Content(maxBytes)
    // Node 18.15 reads nothing when it is not told how much.
    while (content.take((await handle.read(content.buffer, 0, CHUNK_BYTES, null)).bytesRead));
    return content.bytes()
  } finally {
    await handle.close()
  }
}

/** As readTextFile, for what a start cannot go on without; small files only. */
export function readTextFileSync(path: string, maxBytes: number): string {
  checkRegular(path, maxBytes)
  const handle = refusing(path, () => openSync(path, FLAGS))
  try {
    check(path, fstatSync(handle), maxBytes)
    const content = new Content(maxBytes)
    while (content.take(readSync(handle, content.buffer, 0, CHUNK_BYTES, null)));
    return decodeText(content.bytes())
  } finally {
    closeSync(handle)
  }
}

/** Throws for what `readTextFile` would not read, without opening it. */
export function checkRegular(path: string, maxBytes: number): void {
  check(
    path,
    refusing(path, () => statSync(path)),
    maxBytes
  )
}

const refuse = (path: string) => (cause: unknown) => {
  throw inWords(path, cause)
}

function refusing<T>(path: string, work: () => T): T {
  try {
    return work()
  } catch (cause) {
    throw inWords(path, cause)
  }
}

function check(path: string, stats: Stats, maxBytes: number): void {
  if (!stats.isFile()) throw new FileError(`not a regular file: ${path}`)
  if (stats.size > maxBytes) throw tooLarge(stats.size, maxBytes)
}

const tooLarge = (bytes: number, maxBytes: number): FileError =>
  new FileError(`file is too large: ${bytes} bytes (limit ${maxBytes})`)

/** What has been read: files of /proc say that they are empty, and others grow while they are read. */
class Content {
  readonly buffer = Buffer.alloc(CHUNK_BYTES)
  readonly #chunks: Buffer[] = []
  #size = 0
  readonly #maxBytes: number

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** Keeps the first `count` bytes of the room; false at the end of the file. */
  take(count: number): boolean {
    this.#size += count
    if (this.#size > this.#maxBytes) throw tooLarge(this.#size, this.#maxBytes)
    this.#chunks.push(Buffer.from(this.buffer.subarray(0, count)))
    return count > 0
  }

  bytes(): Buffer {
    return Buffer.concat(this.#chunks)
  }
}
