/** Records that came with snapshots, or from disk: the last few that were opened, by a name that is never given twice. */
import type { KeySpan } from '../../../shared/recording/key-span'
import { OPENED_RECORDS } from '../../../shared/limits'
import type { OpenedRecording } from '../../../shared/recording/types'
import { type RecordedKeys, keysOfSpans } from '../../host/keys/recorded-keys'
import { spanIn } from '../../recorder/key-lines'
import { Recording } from '../../recorder/recording'
import type { ReadRecording } from '../../recorder/recording-lines'
import type { SavedRecordings } from './saved-recordings'

interface Opened {
  record: Recording
  /** Null where it has none. Put together when they are first asked for. */
  keys: () => Promise<RecordedKeys | null>
}

export class Recordings {
  readonly saved: SavedRecordings
  readonly #opened = new Map<string, Opened>()
  #count = 0

  constructor(saved: SavedRecordings) {
    this.saved = saved
  }

  /** Takes a record in; null when not one of its blocks is whole. */
  open({ blocks, keys, flaws }: ReadRecording): OpenedRecording | null {
    if (blocks.length === 0) return null
    const record = Recording.ofBlocks(blocks)
    const of = `opened-${++this.#count}`
    let made: Promise<RecordedKeys | null> | undefined
    this.#opened.set(of, {
      record,
      keys: () => (made ??= readKeys(keys))
    })
    for (const [oldest] of this.#opened) if (this.#opened.size > OPENED_RECORDS) this.#opened.delete(oldest)
    return { ...record.info, of, flaws, hasKeys: keys.length > 0 }
  }

  opened(of: string): Opened | undefined {
    return this.#opened.get(of)
  }
}

async function readKeys(packed: ReadRecording['keys']): Promise<RecordedKeys | null> {
  const stretches: KeySpan[] = []
  for (const one of packed) stretches.push(await spanIn(one))
  return keysOfSpans(stretches)
}
