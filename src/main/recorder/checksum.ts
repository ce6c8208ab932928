/**
 * The checksum of a snapshot document. A flipped bit in a value can leave valid JSON that no schema rejects. The
 * checksum covers the fields rather than the bytes, so it survives reformatting.
 */
import { jsonParts } from '../../shared/formats/json-parts'
import type { Snapshot } from '../../shared/formats/snapshot'
import { createSha256, sha256 } from '../util/bytes'
import { paced } from '../util/pace'

const CHANGED = 'document checksum does not match: the file was edited or is damaged'

/** Adds the checksum to a document, yielding to the event loop while it hashes. `onPart` sees the hashed text. */
export async function withSum(document: Snapshot, onPart?: (part: string) => void): Promise<Snapshot> {
  const hash = createSha256()
  for await (const part of paced(jsonParts(document))) {
    hash.update(part)
    onPart?.(part)
  }
  return { ...document, sum: hash.digest('hex') }
}

/** Returns a message if the checksum does not match; undefined if it does, or if an older document has none. */
export function changeOf(document: unknown): string | undefined {
  if (typeof document !== 'object' || document === null || !('sum' in document)) return undefined
  const { sum, ...rest } = document
  return sum === sha256(JSON.stringify(rest)) ? undefined : CHANGED
}
