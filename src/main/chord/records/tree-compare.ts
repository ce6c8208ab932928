/** Finds the ids whose records differ between two nodes. d differences among K records cost O(d log K) bytes. */
import type { Id } from '../../../shared/ring/ids'
import { ChordError } from '../errors'
import type { RangeTree } from './merkle-tree'
import type { Digest } from './records'
import { unpackBranch } from './tree-branch'

/** Maximum prefixes per request. */
export const MAX_PREFIXES = 256
/**
 * Maximum prefixes per comparison. A million records with scattered differences need fewer, but a peer that invents
 * differences could go on forever.
 */
const MAX_QUERIED = 2 ** 20
const DIGITS = [...'0123456789abcdef']

/** The arc (start, end]. */
interface Arc {
  readonly start: Id
  readonly end: Id
}

/**
 * The ids in an arc whose records differ between this tree and a peer's, or that only one side has. `fetchBranches`
 * returns the peer's branches in the order of the prefixes. Throws ChordError `invalid` on a malformed reply or too
 * many differences, and passes on errors of `fetchBranches`. Concurrent writes may or may not be reported.
 */
export async function differingIds(
  mine: RangeTree,
  arc: Arc,
  fetchBranches: (prefixes: readonly string[]) => Promise<readonly Uint8Array[]>,
  maxQueried = MAX_QUERIED
): Promise<Id[]> {
  const ids: Id[] = []
  // Depth first, which keeps the list of open prefixes short.
  const open = ['']
  for (let queried = 0; open.length > 0;) {
    const prefixes = open.splice(-MAX_PREFIXES)
    queried += prefixes.length
    // Never return a partial result: the caller would drop the other records, or assume that both sides hold them.
    if (queried > maxQueried) throw new ChordError('invalid', `Merkle trees have too many differences: ${ids.length}`)
    const branches = await fetchBranches(prefixes)
    if (branches.length !== prefixes.length)
      throw new ChordError('invalid', `wrong number of Merkle tree branches: ${branches.length}`)
    for (const [i, prefix] of prefixes.entries()) {
      const found = compareBranch(mine, arc, prefix, branches[i] as Uint8Array)
      for (const id of found.ids) ids.push(id)
      open.push(...found.deeper)
    }
  }
  return ids
}

/** Compares a peer's branch with the local tree. Returns the ids that differ, and the prefixes to descend into. */
function compareBranch(
  mine: RangeTree,
  { start, end }: Arc,
  prefix: string,
  packed: Uint8Array
): { ids: Id[]; deeper: string[] } {
  const theirs = unpackBranch(packed, prefix, start.length)
  const ids: Id[] = []
  const deeper: string[] = []
  if (theirs.kind === 'ids') {
    const known = new Map(mine.idsOf(prefix, start, end).map((one) => [one.id, one]))
    for (const one of theirs.ids) {
      const local = known.get(one.id)
      known.delete(one.id)
      if (local === undefined || !isSame(local, one)) ids.push(one.id)
    }
    return { ids: [...ids, ...known.keys()], deeper }
  }
  if (prefix.length >= start.length) throw new ChordError('invalid', `prefix is as long as an id: ${prefix}`)
  for (const [i, digest] of theirs.digests.entries()) {
    const longer = prefix + (DIGITS[i] as string)
    const local = mine.sumOf(longer, start, end)
    if (digest === null) {
      for (const { id } of mine.idsOf(longer, start, end)) ids.push(id)
    } else if (local.ids === 0 || !isSame(local, digest)) deeper.push(longer)
  }
  return { ids, deeper }
}

function isSame(a: Readonly<Digest>, b: Readonly<Digest>): boolean {
  return a.high === b.high && a.low === b.low
}
