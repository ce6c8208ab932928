/** Finds a lookup by its number anywhere in a recording. */
import type { LookupView } from '../../shared/model/types'
import type { Searched } from './traces'

/** The lookup with that number; null if the recording has none. */
export async function lookupIn(blocks: Searched, lookup: string): Promise<LookupView | null> {
  const text = `"lookup":${JSON.stringify(lookup)}`
  for (const block of [...blocks].reverse()) {
    // Opening a block occupies the event loop, so open only those that contain the number.
    if (!(await block.mentions(text))) continue
    const found = block.events().find((event) => event.type === 'lookup' && event.lookup.lookup === lookup)
    if (found?.type === 'lookup') return found.lookup
  }
  return null
}
