/** Compares two recordings in files, without a lab. */
import { statSync } from 'node:fs'
import { type Comparison, compareRecords } from '../../../shared/recording/compare'
import { MAX_SNAPSHOT_CHARS } from '../../../shared/ring/limits'
import { decodeSnapshot } from '../../../shared/recording/text'
import { readTextFile, whyUnread } from '../../util/regular-file'
import { Recording } from '../../recorder/recording'
import type { ReadRecording } from '../../recorder/recording-lines'
import { read } from './read'

/** The differences between two recordings, and errors for the parts of each that could not be opened. */
export interface ComparedFiles {
  comparison: Comparison
  errors: string[]
}

/** Compares snapshots that include a recording, or folders of saved runs. Throws an Error that names the file. */
export async function compareFiles(a: string, b: string): Promise<ComparedFiles> {
  const [one, other] = [await recordingIn(a), await recordingIn(b)]
  const errors = [...one.errors.map((error) => `${a}: ${error}`), ...other.errors.map((error) => `${b}: ${error}`)]
  return { comparison: compareRecords(one.recording.compared, other.recording.compared), errors }
}

async function recordingIn(path: string): Promise<{ recording: Recording; errors: string[] }> {
  try {
    const found = statSync(path).isDirectory() ? await read('run', { folder: path }) : await recordingOfSnapshot(path)
    if (found === null || found.blocks.length === 0) throw new Error(found?.errors[0] ?? 'it has no recording')
    return { recording: Recording.ofBlocks(found.blocks), errors: found.errors }
  } catch (cause) {
    throw new Error(`recording cannot be read: ${whyUnread(path, cause)}`, { cause })
  }
}

async function recordingOfSnapshot(path: string): Promise<ReadRecording | null> {
  return (await read('snapshot', { text: await readTextFile(path, MAX_SNAPSHOT_CHARS, decodeSnapshot) })).record
}
