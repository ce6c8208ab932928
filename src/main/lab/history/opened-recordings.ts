/** Records that came with snapshots, or from disk: the last few that were opened, by a name that is never given twice. */
import type { KeyStretch } from '../../../shared/recording/key-span'
import { OPENED_RECORDS } from '../../../shared/limits'
import type { OpenedRecord } from '../../../shared/recording/types'
import { type KeptKeys, keysOfStretches } from '../../host/keys/recorded-keys'
import { stretchIn } from '../../recorder/key-lines'
import { Record } from '../../recorder/recording'
import type { ReadRecord } from '../../recorder/recording-lines'

interface Opened {
  record: Record
  /** Null where it has none. Put together when they are first asked for. */
  keys: () => Promise<KeptKeys | null>
}

export class OpenedRecords {
  readonly #records = new Map<string, Opened>()
  #count = 0

  /** Takes a record in; null when not one of its blocks is whole. */
  add({ blocks, keys, flaws }: ReadRecord): OpenedRecord | null {
    if (blocks.length === 0) return null
    const record = Record.ofBlocks(blocks)
    const of = `opened-${++this.#count}`
    let made: Promise<KeptKeys | null> | undefined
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

async function readKeys(packed: ReadRecord['keys']): Promise<KeptKeys | null> {
  const stretches: KeyStretch[] = []
  for (const one of packed) stretches.push(await stretchIn(one))
  return keysOfStretches(stretches)
}
