/**
 * Repairs LevelDB's files directly. LevelDB silently drops the unreadable part of a log, up to 32 KiB for one damaged
 * byte, and then deletes the log. So the logs are read before LevelDB opens them: that distinguishes I/O errors from
 * corruption, and a single damaged byte can be corrected from its checksum.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { open, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { CRC_START, crcOf, crcStep, maskedCrc, repairByte } from './crc32c'

/** The file that points to the current manifest. */
const FIRST_FILE = 'CURRENT'
const LOG = /^(\d+\.log|MANIFEST-\d+)$/
const TABLE = /^\d+\.(ldb|sst)$/
const OTHERS = /^(LOCK|LOG|LOG\.old|\d+\.dbtmp)$/
/** What operating systems and file managers put into any folder. On exFAT, macOS keeps attributes in `._NAME`. */
export const SYSTEM_FILE = /^(lost\+found|\.DS_Store|\._.+|desktop\.ini|Thumbs\.db|\.directory)$/i
/** Every LevelDB has one of these, whereas users may name their own files `CURRENT` or `2024.log`. */
const MARK = /^(LOCK|MANIFEST-\d+)$/
/** Size of a log block, and of a record's header: checksum, length, type. */
const LOG_BLOCK = 32_768
const LOG_HEADER = 7
/** Size of a table block's trailer (type and checksum), and of the table's footer. */
const TRAILER = 5
const FOOTER = 48
/** The magic number that ends a complete table. */
const TABLE_END = 0xdb4775248b80fb57n
/** How far to search for the block after a damaged one, and the maximum length of that block. */
const MAX_BLOCK = 16_384

/** Classifies a folder. `begun`: empty, or a LevelDB without data. `headless`: a LevelDB that lost `CURRENT`. */
export function contentOf(folder: string, own: string): 'begun' | 'level' | 'headless' | 'other' {
  const names = readdirSync(folder)
  const isLevel = names.some((name) => MARK.test(name))
  if (isLevel && names.includes(FIRST_FILE)) return 'level'
  if (!names.every((name) => name === own || [LOG, TABLE, OTHERS, SYSTEM_FILE].some((known) => known.test(name))))
    return 'other'
  const holds = (name: string): boolean => !name.startsWith('MANIFEST') && statSync(join(folder, name)).size > 0
  if (!names.some((name) => (LOG.test(name) || TABLE.test(name)) && holds(name))) return 'begun'
  return isLevel ? 'headless' : 'other'
}

/** Whether the folder exists and holds a database. */
export const hasDatabase = (folder: string): boolean => existsSync(join(folder, FIRST_FILE))

/** Whether `CURRENT` names a manifest that is not in the folder. False if the folder cannot be read. */
export function lacksManifest(folder: string): boolean {
  try {
    const name = readFileSync(join(folder, FIRST_FILE), 'utf8').trim()
    return !readdirSync(folder).includes(name)
  } catch {
    return false
  }
}

/** Repairs `bytes` in place, and returns the ranges that changed. */
type Repair = (bytes: Buffer) => [from: number, to: number][]

/** Corrects damaged bytes in the logs, or in the tables too. Returns the number of repairs. Throws I/O errors. */
export async function repairFiles(folder: string, what: 'logs' | 'all'): Promise<number> {
  let count = 0
  for (const name of readdirSync(folder)) {
    const repair = LOG.test(name) ? repairLog : what === 'all' && TABLE.test(name) ? repairTable : null
    if (repair === null) continue
    const file = join(folder, name)
    const bytes = await readFile(file).catch((cause: NodeJS.ErrnoException) => {
      // Another process that has the folder open deleted it. LevelDB itself reports files that are really missing.
      if (cause.code === 'ENOENT') return Buffer.alloc(0)
      throw cause
    })
    const changed = repair(bytes)
    if (changed.length === 0) continue
    const handle = await open(file, 'r+')
    try {
      for (const [from, to] of changed) await handle.write(bytes, from, to - from, from)
      await handle.sync()
    } finally {
      await handle.close()
    }
    count += changed.length
  }
  return count
}

const repairLog: Repair = (bytes) => {
  const changed: [number, number][] = []
  for (let block = 0; block < bytes.length; block += LOG_BLOCK) {
    const end = Math.min(block + LOG_BLOCK, bytes.length)
    let at = block
    while (end - at >= LOG_HEADER) {
      const length = bytes.readUInt16LE(at + 4)
      // Preallocated space that was never written.
      if (length === 0 && bytes[at + 6] === 0) break
      const next = at + LOG_HEADER + length
      if (next > end || crcOf(bytes, at + 6, next) !== bytes.readUInt32LE(at)) {
        // A torn write at the end of a log cannot be repaired, but it was never acknowledged either.
        const repairedEnd = repairLogRecord(bytes, at, end)
        if (repairedEnd === null) break
        changed.push([at, repairedEnd])
        at = repairedEnd
      } else at = next
    }
  }
  return changed
}

/** Returns where the record ends, or null when more than one byte is damaged. */
function repairLogRecord(bytes: Buffer, at: number, end: number): number | null {
  const next = at + LOG_HEADER + bytes.readUInt16LE(at + 4)
  if (next <= end && repairByte(bytes, at + 6, next, at)) return next
  const stored = bytes.readUInt32LE(at)
  for (const offset of [at + 4, at + 5]) {
    const before = bytes[offset]!
    for (let byte = 0; byte < 256; byte++) {
      bytes[offset] = byte
      const other = at + LOG_HEADER + bytes.readUInt16LE(at + 4)
      if (other <= end && crcOf(bytes, at + 6, other) === stored) return other
    }
    bytes[offset] = before
  }
  return null
}

const repairTable: Repair = (bytes) => {
  const changed: [number, number][] = []
  const end = bytes.length - FOOTER
  if (end < 0 || bytes.readBigUInt64LE(bytes.length - 8) !== TABLE_END) return changed
  let at = 0
  while (at < end) {
    let next = blockEnd(bytes, at, end)
    if (next === null) {
      next = repairTableBlock(bytes, at, end)
      if (next === null) break
      changed.push([at, next])
    }
    at = next
  }
  return changed
}

/** Finds the end of the block at `at` by searching for the checksum of the preceding bytes. Null if there is none. */
function blockEnd(bytes: Buffer, at: number, end: number): number | null {
  let state = CRC_START
  for (let i = at; i + TRAILER <= end; i++) {
    state = crcStep(state, bytes[i]!)
    if (maskedCrc(state) === bytes.readUInt32LE(i + 1)) return i + TRAILER
  }
  return null
}

/** A damaged block ends where an intact one begins, or at the end of the table. */
function repairTableBlock(bytes: Buffer, at: number, end: number): number | null {
  const isEnd = (next: number): boolean =>
    next === end || blockEnd(bytes, next, Math.min(end, next + MAX_BLOCK)) !== null
  // The compression type before the checksum rules out most offsets, but that byte may itself be the damaged one.
  for (const isKind of [(byte: number) => byte <= 1, (byte: number) => byte > 1])
    for (let next = at + TRAILER + 1; next <= Math.min(end, at + MAX_BLOCK); next++) {
      const checksum = next - TRAILER + 1
      if (isKind(bytes[checksum - 1]!) && isEnd(next) && repairByte(bytes, at, checksum, checksum)) return next
    }
  return null
}
