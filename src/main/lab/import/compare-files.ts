/** Records in files, compared without a lab. */
import { statSync } from 'node:fs'
import { type Comparison, compareRecords } from '../../../shared/recording/compare'
import { MAX_SNAPSHOT_CHARS } from '../../../shared/limits'
import { decodeSnapshot } from '../../../shared/recording/text'
import { readTextFile, whyUnread } from '../../util/regular-file'
import { Recording } from '../../recorder/recording'
import type { ReadRecording } from '../../recorder/recording-lines'
import { read } from './read'

/** What differs between two records, and what of each could not be opened. */
export interface ComparedFiles {
  comparison: Comparison
  flaws: string[]
}

/** Compares snapshots with a record, or folders of runs that a lab kept. Throws Error that names the file. */
export async function compareFiles(a: string, b: string): Promise<ComparedFiles> {
  const [one, other] = [await recordIn(a), await recordIn(b)]
  const flaws = [...one.flaws.map((flaw) => `${a}: ${flaw}`), ...other.flaws.map((flaw) => `${b}: ${flaw}`)]
  return { comparison: compareRecords(one.record.compared, other.record.compared), flaws }
}

async function recordIn(path: string): Promise<{ record: Recording; flaws: string[] }> {
  try {
    const found = statSync(path).isDirectory() ? await read('run', { folder: path }) : await recordBehind(path)
    if (found === null || found.blocks.length === 0) throw new Error(found?.flaws[0] ?? 'it has no record')
    return { record: Recording.ofBlocks(found.blocks), flaws: found.flaws }
  } catch (cause) {
    throw new Error(`record cannot be read: ${whyUnread(path, cause)}`, { cause })
  }
}

async function recordBehind(path: string): Promise<ReadRecording | null> {
  return (await read('snapshot', { text: await readTextFile(path, MAX_SNAPSHOT_CHARS, decodeSnapshot) })).record
}
