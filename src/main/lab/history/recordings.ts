/**
 * The recordings besides the live one: those on disk, and the last few opened from disk or a snapshot. Each opened
 * recording gets a name that is never reused.
 */
import type { KeySpan } from '../../../shared/recording/key-span'
import { MAX_SAVED_RECORDING_BYTES, OPENED_RECORDS } from '../../../shared/ring/limits'
import type { OpenedRecording } from '../../../shared/recording/types'
import { type RecordedKeys, keysOfSpans } from '../../host/keys/recorded-keys'
import { spanIn } from '../../recorder/key-lines'
import { Recording } from '../../recorder/recording'
import type { ReadRecording } from '../../recorder/recording-lines'
import type { SavedRecordings } from './saved-recordings'
import { quoted } from '../../../shared/util/text'
import { LabFailure } from '../../host/protocol/failure'

export type SavedRecordingStore = Pick<SavedRecordings, 'setSaving' | 'view' | 'read'>

/** The saved recordings of a lab without a disk. */
const NO_DISK: SavedRecordingStore = {
  setSaving: async () => undefined,
  view: async () => ({ folder: null, mostBytes: MAX_SAVED_RECORDING_BYTES, runs: [] }),
  read: (run) => Promise.reject(new LabFailure('not-found', `no such run on disk: ${quoted(run)}`))
}

interface Opened {
  recording: Recording
  /** Null if the recording has no keys. Built on first use. */
  keys: () => Promise<RecordedKeys | null>
}

export class Recordings {
  readonly saved: SavedRecordingStore
  readonly #opened = new Map<string, Opened>()
  #count = 0

  constructor(saved: SavedRecordingStore = NO_DISK) {
    this.saved = saved
  }

  /** Opens a recording. Returns null if none of its blocks is intact. */
  open({ blocks, keys, errors, before }: ReadRecording): OpenedRecording | null {
    if (blocks.length === 0) return null
    const recording = Recording.ofBlocks(blocks, before)
    const of = `opened-${++this.#count}`
    let made: Promise<RecordedKeys | null> | undefined
    this.#opened.set(of, {
      recording,
      keys: () => (made ??= readKeys(keys))
    })
    for (const [oldest] of this.#opened) if (this.#opened.size > OPENED_RECORDS) this.#opened.delete(oldest)
    return { ...recording.info, of, flaws: errors, hasKeys: keys.length > 0 }
  }

  opened(of: string): Opened | undefined {
    return this.#opened.get(of)
  }
}

async function readKeys(packed: ReadRecording['keys']): Promise<RecordedKeys | null> {
  const spans: KeySpan[] = []
  for (const one of packed) spans.push(await spanIn(one))
  return keysOfSpans(spans)
}
