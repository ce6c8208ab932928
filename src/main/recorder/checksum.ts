/**
 * The checksum of a snapshot's document. A bit that flips in a value leaves valid JSON behind, which no schema finds. It is taken of
 * the fields and not of the bytes, so a document that was only laid out anew still fits.
 */
import { createHash } from 'node:crypto'
import { jsonParts } from '../../shared/formats/json-parts'
import type { Snapshot } from '../../shared/formats/snapshot'
import { paced } from '../util/pace'

const CHANGED = 'document is not as it was written: its checksum does not fit; it was edited by hand, or is damaged'

/** The document with its checksum, which takes a while and leaves turns to others. */
export async function withSum(document: Snapshot): Promise<Snapshot> {
  const hash = createHash('sha256')
  for await (const part of paced(jsonParts(document))) hash.update(part)
  return { ...document, sum: hash.digest('hex') }
}

/** Says that a document has changed since it was written; undefined where it has not, or has no checksum, as older ones. */
export function changeOf(document: unknown): string | undefined {
  if (typeof document !== 'object' || document === null || !('sum' in document)) return undefined
  const { sum, ...rest } = document
  return sum === sumOf(JSON.stringify(rest)) ? undefined : CHANGED
}

const sumOf = (text: string): string => createHash('sha256').update(text).digest('hex')
