/** Records that came with snapshots, or from disk: the last few that were opened, by a name that is never given twice. */
import type { KeySpan } from '../../../shared/recording/key-span'
import { OPENED_RECORDS } from '../../../shared/limits'
import type { OpenedRecording } from '../../../shared/recording/types'
import { type RecordedKeys, keysOfSpans } from '../../host/keys/recorded-keys'
import { spanIn } from '../../recorder/key-lines'
import { Recording } from '../../recorder/recording'
import type { ReadRecording } from '../../recorder/recording-lines'

interface Opened {
  record: Recording
  /** Null where it has none. Put together when they are first asked for. */
  keys: () => Promise<RecordedKeys | null>
}

export class OpenedRecordings {
  readonly #records = new Map<string, Opened>()
  #count = 0

  /** Takes a record in; null when not one of its blocks is whole. */
  add({ blocks, keys, flaws }: ReadRecording): OpenedRecording | null {
    if (blocks.length === 0) return null
    const record = Recording.ofBlocks(blocks)
    const of = `opened-${++this.#count}`
    let made: Promise<RecordedKeys | null> | undefined
    this.#records.set(of, {
      record,
      keys: () => (made ??= readKeys(keys))
    })
    for (const [oldest] of this.#records) if (this.#records.size > OPENED_RECORDS) this.#records.delete(oldest)
    return { ...record.info, of, flaws, hasKeys: keys.length > 0 }
  }

  get(of: string): Opened | undefined {
    return this.#records.get(of)
  }
}

async function readKeys(packed: ReadRecording['keys']): Promise<RecordedKeys | null> {
  const stretches: KeySpan[] = []
  for (const one of packed) stretches.push(await spanIn(one))
  return keysOfSpans(stretches)
}
