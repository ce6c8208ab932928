/**
 * Reads files at paths given from outside. Only regular files are read, up to a size limit: a pipe could block forever,
 * and a device has no end.
 */
import { closeSync, constants, fstatSync, openSync, readSync, type Stats, statSync } from 'node:fs'
import { open, stat } from 'node:fs/promises'
import { decodeText } from '../../shared/util/text'
import { messageOf } from '../../shared/util/errors'

/** A file cannot be read or written. */
export class FileError extends Error {
  override name = 'FileError'
  /** The system error code, such as `ENOENT`, if there is one. */
  readonly code: string | undefined

  constructor(message: string, code?: string) {
    super(message)
    this.code = code
  }
}

/** Messages for system error codes. */
const REFUSALS: Readonly<Record<string, string>> = {
  ENOENT: 'no such file',
  ENOTDIR: 'no such file',
  EACCES: 'not allowed to read',
  EPERM: 'not allowed to read',
  ELOOP: 'symbolic links form a loop',
  ENAMETOOLONG: 'name is too long'
}

/** Describes a read error so that the path appears once. */
export function whyUnread(path: string, cause: unknown): string {
  const message = messageOf(inWords(path, cause))
  // oxlint-disable-next-line text/no-matching -- this only avoids repeating the path
  return message.includes(path) ? message : `${path}: ${message}`
}

function inWords(path: string, cause: unknown): unknown {
  const code = (cause as NodeJS.ErrnoException).code ?? ''
  return code in REFUSALS ? new FileError(`${REFUSALS[code]}: ${path}`, code) : cause
}

// Without O_NONBLOCK, opening a pipe waits for a writer. O_NOCTTY keeps a terminal from becoming the controlling one.
const FLAGS = constants.O_RDONLY | (constants.O_NONBLOCK ?? 0) | (constants.O_NOCTTY ?? 0)
const CHUNK_BYTES = 1024 * 1024

/**
 * Reads a regular file of at most `maxBytes` as text, without a byte order mark. Decodes strict UTF-8 unless `decode`
 * is given. Rejects with FileError, TextError or a system error.
 */
export async function readTextFile(path: string, maxBytes: number, decode = decodeText): Promise<string> {
  return decode(await readFileBytes(path, maxBytes))
}

/** Reads a regular file of at most `maxBytes`. Rejects with FileError or a system error. */
export async function readFileBytes(path: string, maxBytes: number): Promise<Buffer> {
  // Check first: merely opening a device can have side effects.
  check(path, await stat(path).catch(refuse(path)), maxBytes)
  const handle = await open(path, FLAGS).catch(refuse(path))
  try {
    check(path, await handle.stat(), maxBytes)
    const content = new Content(maxBytes)
    while (content.take((await handle.read(content.buffer)).bytesRead));
    return content.bytes()
  } finally {
    await handle.close()
  }
}

/** Like readTextFile, for small files that startup depends on. */
export function readTextFileSync(path: string, maxBytes: number): string {
  checkRegular(path, maxBytes)
  const handle = refusing(path, () => openSync(path, FLAGS))
  try {
    check(path, fstatSync(handle), maxBytes)
    const content = new Content(maxBytes)
    while (content.take(readSync(handle, content.buffer)));
    return decodeText(content.bytes())
  } finally {
    closeSync(handle)
  }
}

/** The text of a page or a table, or null if the file is missing, unreadable, huge or not text. */
export function readTextOrNull(path: string): string | null {
  try {
    return readTextFileSync(path, 64 * CHUNK_BYTES)
  } catch {
    return null
  }
}

/** Throws if `readTextFile` would reject the file, without opening it. */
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

/** Collects chunks. The stated size is unreliable: files in /proc report 0, and others grow while being read. */
class Content {
  readonly buffer = Buffer.alloc(CHUNK_BYTES)
  readonly #chunks: Buffer[] = []
  #size = 0
  readonly #maxBytes: number

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** Appends the first `count` bytes of `buffer`. Returns false at the end of the file. */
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
