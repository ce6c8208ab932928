/** The cost for two replicas of finding the records in which they differ. */
import { SPACE_160 } from '../src/shared/ring/ids'
import type { StoredRecord } from '../src/main/chord/messages'
import { differingIds } from '../src/main/chord/records/tree-compare'
import { MemoryStore } from '../src/main/store/memory-store'
import type { Report } from './figures'
import { recordWith } from '../src/main/chord/test/testing'
import { hashId } from '../src/main/rpc/wire/hash'

/** A tag and a length precede each prefix and each branch in a message. */
const FRAME_BYTES = 2

/** Bytes in both directions, divided by differences × log2(records); the worst of 1, 10, 100 and 1,000 differences. */
export async function repair(report: Report, records: number): Promise<void> {
  const [mine, theirs] = [new MemoryStore(), new MemoryStore()]
  const written = Array.from({ length: records }, (_, i) => recordOf(`user:${i}`, 1))
  for (const record of written) for (const store of [mine, theirs]) store.set(record)
  const whole = { start: (written[0] as StoredRecord).keyId, end: (written[0] as StoredRecord).keyId }
  let worst = 0
  for (const differences of [1, 10, 100, 1000]) {
    for (const { key } of written.slice(0, differences)) theirs.set(recordOf(key, 1 + differences))
    let bytes = 0
    const found = await differingIds(mine.tree, whole, async (prefixes) => {
      const branches = prefixes.map((prefix) => theirs.tree.branch(prefix, whole.start, whole.end))
      for (const part of [...prefixes, ...branches]) bytes += part.length + FRAME_BYTES
      return branches
    })
    if (found.length !== differences) throw new Error(`differences found: ${found.length} of ${differences}`)
    worst = Math.max(worst, bytes / (differences * Math.log2(records)))
    for (const { key } of written.slice(0, differences)) mine.set(recordOf(key, 1 + differences))
  }
  report.add({ name: 'repair_bytes_over_dlogk', value: worst, unit: 'B', note: `${records} records` })
}

function recordOf(key: string, wallMs: number): StoredRecord {
  const keyId = hashId(SPACE_160, key)
  const version = { wallMs, counter: 0, writer: keyId }
  return recordWith({ keyId, key, value: new Uint8Array(100), version })
}
