/**
 * The files of a LevelDB, as far as we look into them ourselves. LevelDB drops what it cannot read of a log, up to 32 KiB for one
 * damaged byte, says nothing, and deletes the log. So logs are read before it opens them: a disk that fails is told from one that
 * is damaged, and a damaged byte is put right by the checksum over it.
 */
import { readdirSync, statSync } from 'node:fs'
import { open, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { CRC_START, crcOf, crcStep, maskedCrc, repairByte } from './crc32c'

/** What LevelDB calls the file that says where everything begins. */
const FIRST_FILE = 'CURRENT'
const LOG = /^(\d+\.log|MANIFEST-\d+)$/
const TABLE = /^\d+\.(ldb|sst)$/
/** The last two are put there by the system. */
const OTHERS = /^(LOCK|LOG|LOG\.old|\d+\.dbtmp|lost\+found|\.DS_Store)$/
/** One of these is in every LevelDB. People call their own files `CURRENT` or `2024.log` too. */
const MARK = /^(LOCK|MANIFEST-\d+)$/
/** Blocks of a log, and what stands before each record in it: checksum, length, kind. */
const LOG_BLOCK = 32_768
const LOG_HEADER = 7
/** Behind each block of a table: kind and checksum. Behind all of them: where they begin. */
const TRAILER = 5
const FOOTER = 48
/** The last bytes of a table that is finished. */
const TABLE_END = 0xdb4775248b80fb57n
/** The beginning of the next block is looked for so far behind a damaged one, and that block may be as long. */
const MOST_BLOCK = 16_384

/** What lies in a folder: `begun` for nothing, or a LevelDB of which nothing came; `headless` for one that lost its first file. */
export function contentOf(folder: string, own: string): 'begun' | 'level' | 'headless' | 'other' {
  const names = readdirSync(folder)
  const isLevel = names.some((name) => MARK.test(name))
  if (isLevel && names.includes(FIRST_FILE)) return 'level'
  if (!names.every((name) => name === own || [LOG, TABLE, OTHERS].some((known) => known.test(name)))) return 'other'
  const holds = (name: string): boolean => !name.startsWith('MANIFEST') && statSync(join(folder, name)).size > 0
  if (!names.some((name) => (LOG.test(name) || TABLE.test(name)) && holds(name))) return 'begun'
  return isLevel ? 'headless' : 'other'
}

/** Mends `bytes`, and returns the stretches that have changed. */
type Mend = (bytes: Buffer) => [from: number, to: number][]

/** Puts damaged bytes right, in the logs alone or in the tables as well. Returns how many. Throws what the disk says. */
export async function repairFiles(folder: string, what: 'logs' | 'all'): Promise<number> {
  let count = 0
  for (const name of readdirSync(folder)) {
    const mend = LOG.test(name) ? mendLog : what === 'all' && TABLE.test(name) ? mendTable : null
    if (mend === null) continue
    const file = join(folder, name)
    const bytes = await readFile(file).catch((cause: NodeJS.ErrnoException) => {
      // Whoever has the folder open has done with it; LevelDB says so of a file that is missing.
      if (cause.code === 'ENOENT') return Buffer.alloc(0)
      throw cause
    })
    const changed = mend(bytes)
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

const mendLog: Mend = (bytes) => {
  const changed: [number, number][] = []
  for (let block = 0; block < bytes.length; block += LOG_BLOCK) {
    const end = Math.min(block + LOG_BLOCK, bytes.length)
    let at = block
    while (end - at >= LOG_HEADER) {
      const length = bytes.readUInt16LE(at + 4)
      // Room that was set apart, and never written to.
      if (length === 0 && bytes[at + 6] === 0) break
      const next = at + LOG_HEADER + length
      if (next > end || crcOf(bytes, at + 6, next) !== bytes.readUInt32LE(at)) {
        // The end of a log may have been cut off as it was written: then nothing fits, and nobody was told that it is there.
        const mended = mendLogRecord(bytes, at, end)
        if (mended === null) break
        changed.push([at, mended])
        at = mended
      } else at = next
    }
  }
  return changed
}

/** Returns where the record ends, or null when more than one byte is damaged. */
function mendLogRecord(bytes: Buffer, at: number, end: number): number | null {
  const next = at + LOG_HEADER + bytes.readUInt16LE(at + 4)
  if (next <= end && repairByte(bytes, at + 6, next, at)) return next
  const stored = bytes.readUInt32LE(at)
  for (const place of [at + 4, at + 5]) {
    const before = bytes[place]!
    for (let byte = 0; byte < 256; byte++) {
      bytes[place] = byte
      const other = at + LOG_HEADER + bytes.readUInt16LE(at + 4)
      if (other <= end && crcOf(bytes, at + 6, other) === stored) return other
    }
    bytes[place] = before
  }
  return null
}

const mendTable: Mend = (bytes) => {
  const changed: [number, number][] = []
  const end = bytes.length - FOOTER
  if (end < 0 || bytes.readBigUInt64LE(bytes.length - 8) !== TABLE_END) return changed
  let at = 0
  while (at < end) {
    let next = blockEnd(bytes, at, end)
    if (next === null) {
      next = mendTableBlock(bytes, at, end)
      if (next === null) break
      changed.push([at, next])
    }
    at = next
  }
  return changed
}

/** Where the block that begins at `at` ends: where the checksum of all before it stands. Null when there is no such place. */
function blockEnd(bytes: Buffer, at: number, end: number): number | null {
  let state = CRC_START
  for (let i = at; i + TRAILER <= end; i++) {
    state = crcStep(state, bytes[i]!)
    if (maskedCrc(state) === bytes.readUInt32LE(i + 1)) return i + TRAILER
  }
  return null
}

/** A damaged block ends where a sound one begins, or the table does. */
function mendTableBlock(bytes: Buffer, at: number, end: number): number | null {
  const isEnd = (next: number): boolean =>
    next === end || blockEnd(bytes, next, Math.min(end, next + MOST_BLOCK)) !== null
  // Before its checksum a block says whether it is packed, which rules most places out; that byte may be the damaged one.
  for (const isKind of [(byte: number) => byte <= 1, (byte: number) => byte > 1])
    for (let next = at + TRAILER + 1; next <= Math.min(end, at + MOST_BLOCK); next++) {
      const checksum = next - TRAILER + 1
      if (isKind(bytes[checksum - 1]!) && isEnd(next) && repairByte(bytes, at, checksum, checksum)) return next
    }
  return null
}
