/** The records that a simulated disk reports as lost are those that the next process finds missing or stale. */
import { expect, test } from 'vitest'
import type { StoredRecord } from '../chord/messages'
import type { DiskWrite } from '../store/disk'
import { RECORDS } from '../store/disk-store'
import { encodeRecord, diskKeyOf } from '../store/record-codec'
import { recordOf } from '../store/test/store-contract'
import { SimDisk } from './disk'
import { SimRandom } from './random'

const put = (record: StoredRecord): DiskWrite => {
  return { type: 'put', key: RECORDS + diskKeyOf(record), value: encodeRecord(record) }
}

const first = recordOf('4', 1)

test.each([
  ['a newer version', recordOf('4', 2)],
  ['the same again, as after a write that failed', first],
  ['its tombstone, when it had expired', { ...first, value: new Uint8Array(), deleted: true }]
])(
  'a damaged record counts as lost only if its latest version is gone, when it was followed by %s',
  async (_, second) => {
    // Enough for every kind of damage to occur.
    for (let seed = 0; seed < 30; seed++) {
      const disk = new SimDisk(new SimRandom(`${seed}`))
      for (const record of [first, second]) await disk.write([put(record)])
      disk.damage = 1
      const lost = disk.spoil()
      const isThere = disk.image().get('4', first.key)?.version.counter === second.version.counter
      expect({ seed, lost: lost.size }).toEqual({ seed, lost: isThere ? 0 : 1 })
    }
  }
)
