import { readFileSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { expect, test } from 'vitest'
import type { Snapshot } from '../../shared/formats/snapshot'
import { decodeText } from '../../shared/util/text'
import { hashId } from '../rpc/wire/hash'
import { changeOf, withSum } from './checksum'
import { readSnapshot } from './snapshot'

const docs = readFileSync(new URL('../../../docs/reference/snapshot.md', import.meta.url), 'utf8')
const document = JSON.parse(/```json\n([^]*?)```/.exec(docs)![1]!) as Snapshot

test('the checksum detects a change, but survives reformatting', async () => {
  const summed = await withSum(document)
  expect(changeOf(JSON.parse(JSON.stringify(summed)))).toBeUndefined()
  expect(changeOf(JSON.parse(JSON.stringify(summed, null, 2)))).toBeUndefined()
  expect(changeOf(document)).toBeUndefined()
  expect(changeOf({ ...summed, writer: 'somebody' })).toMatch(/^document checksum does not match/)
})

test('after any bit flip, the document is rejected, reported as changed, or unchanged', async () => {
  const bytes = Buffer.from(JSON.stringify(await withSum(document)))
  const silent: string[] = []
  for (let at = 0; at < bytes.length; at++) {
    const flipped = Buffer.from(bytes)
    flipped[at] = (flipped[at] as number) ^ (1 << (at % 8))
    if (!isNoticed(flipped)) silent.push(flipped.subarray(Math.max(0, at - 20), at + 20).toString())
  }
  expect(silent).toEqual([])
})

function isNoticed(bytes: Buffer): boolean {
  try {
    const value = JSON.parse(decodeText(bytes)) as object
    if (changeOf(value) !== undefined) return true
    const { sum: _, ...read } = readSnapshot(value, hashId)
    return isDeepStrictEqual(read, document)
  } catch {
    return true
  }
}
