/** The folder of saved runs: all that recordings need from a disk. The web build takes run-folder.web.ts instead. */
import { join } from 'node:path'
import { MAX_SAVED_RECORDING_BYTES, MAX_SNAPSHOT_CHARS } from '../../../shared/ring/limits'
import { decodeLeniently } from '../../../shared/util/text'
import type { SavedRunInfo } from '../../../shared/recording/types'
import type { ReadRecording } from '../../recorder/recording-lines'
import { readRun, runName, RunWriter, savedRuns } from '../../recorder/run-writer'
import { readTextFile } from '../../util/regular-file'

/** Small enough that freeing space deletes only a little of a run at a time. */
const FILE_BYTES = 8 * 1024 * 1024

export interface RunFolder {
  readonly path: string
  /** Starts writing the current run. */
  write(onError: (reason: string) => void): RunWriter
  /** The other runs, newest first. */
  earlierRuns(): Promise<SavedRunInfo[]>
  pathOf(run: string): string
}

/** The folder at `path`, for the lab that started at `startedAt`. */
export function runFolder(path: string, startedAt: number): RunFolder {
  const current = runName(startedAt, process.pid)
  const limits = { mostBytes: MAX_SAVED_RECORDING_BYTES, fileBytes: FILE_BYTES }
  return {
    path,
    write: (onError) => new RunWriter(path, current, limits, onError),
    earlierRuns: async () => (await savedRuns(path)).filter(({ run }) => run !== current),
    pathOf: (run) => join(path, run)
  }
}

/** Reads the intact parts of the run at `path`. */
export function readSavedRun(path: string): Promise<ReadRecording> {
  return readRun(path, (file) => readTextFile(file, MAX_SNAPSHOT_CHARS, decodeLeniently))
}
