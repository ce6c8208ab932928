/**
 * A Merkle tree over a store's records, keyed by id prefix. Two nodes find the differences in a range by comparing a
 * few prefixes, and the digest of an arc is a sum along its two edges. Digests are combined by XOR, so a write updates
 * only the path to its id, and no digest depends on the shape of the tree.
 */
import { type Id, inArc } from '../../../shared/ring/ids'
import type { StoredRecord } from '../messages'
import { addDigest, type Digest, formatDigest, recordDigest } from './records'
import { type IdDigest, LISTED_IDS, packIds, packPrefixes } from './tree-branch'

/** The queries on a store's Merkle tree. A prefix is the leading hex digits of an id. */
export interface RangeTree {
  /** Count and digest of the records in (start, end]. Equal strings mean equal records, barring a 2^−64 collision. */
  digest(start: Id, end: Id): string
  /**
   * The contents of (start, end] under a prefix, encoded for a peer (tree-branch.ts): the digest of each id if there
   * are few, else the digests of the 16 child prefixes.
   */
  branch(prefix: string, start: Id, end: Id): Uint8Array
  /** Count and digest of the records in (start, end] under a prefix. */
  sumOf(prefix: string, start: Id, end: Id): Readonly<Sum>
  /** Every id in (start, end] under a prefix, with the digest of its records. */
  idsOf(prefix: string, start: Id, end: Id): readonly IdDigest[]
}

/** The fields of a record that the tree uses. */
type Summed = Pick<StoredRecord, 'keyId' | 'key' | 'version'>

/** The digest of a set of records, with the number of records and of distinct ids. */
export interface Sum extends Digest {
  records: number
  ids: number
}

/** The records of one id. In a small id space several keys share an id. */
interface Leaf extends Digest {
  readonly id: Id
  /** The last digits of the id as a number. */
  readonly tag: number
  records: number
}

interface Branch extends Sum {
  /** Set while the branch has few ids; null once it has children. */
  leaves: Leaf[] | null
  /** The leaves' tags, contiguous in memory: scanning them avoids one cache miss per leaf. */
  tags: number[]
  children: (Branch | null)[]
}

/** Visits an arc: whole branches where possible, single leaves at its edges. */
interface Visitor {
  branch(branch: Branch): void
  leaf(leaf: Leaf): void
}

/** A branch splits above `MAX_LEAVES` ids, and collapses again at `FEW_LEAVES`. */
const MAX_LEAVES = 16
const FEW_LEAVES = 8
/** Hex digits in a tag: the most that fit a small integer (Smi) in every V8 build. */
const TAG_DIGITS = 7
const DIGITS = [...'0123456789abcdef']

export class MerkleTree implements RangeTree {
  #root = newBranch()

  /** Applies a replacement, an insertion (no `before`) or a removal (no `after`). O(log K) for K records. */
  changed(before: Summed | undefined, after: Summed | undefined): void {
    const id = (after ?? before)?.keyId
    if (id === undefined) return
    const path: Branch[] = []
    let branch = this.#root
    while (branch.leaves === null) {
      path.push(branch)
      branch = branch.children[digitAt(id, path.length - 1)] ??= newBranch()
    }
    change(branch, path, branch.leaves, { id, before, after })
  }

  clear(): void {
    this.#root = newBranch()
  }

  digest(start: Id, end: Id): string {
    return formatDigest(this.sumOf('', start, end))
  }

  branch(prefix: string, start: Id, end: Id): Uint8Array {
    const { ids } = this.sumOf(prefix, start, end)
    if (ids <= LISTED_IDS) return packIds(prefix, this.idsOf(prefix, start, end))
    return packPrefixes(DIGITS.map((digit) => this.sumOf(prefix + digit, start, end)))
  }

  sumOf(prefix: string, start: Id, end: Id): Readonly<Sum> {
    const sum: Sum = { high: 0, low: 0, records: 0, ids: 0 }
    this.#visit(prefix, start, end, {
      branch: (branch) => add(sum, branch, branch.ids),
      leaf: (leaf) => add(sum, leaf, 1)
    })
    return sum
  }

  idsOf(prefix: string, start: Id, end: Id): readonly IdDigest[] {
    const leaves: Leaf[] = []
    this.#visit(prefix, start, end, {
      branch: (branch) => collect(branch, leaves),
      leaf: (leaf) => leaves.push(leaf)
    })
    return leaves
  }

  #visit(prefix: string, start: Id, end: Id, visitor: Visitor): void {
    let branch = this.#root
    for (let depth = 0; depth < prefix.length; depth++) {
      if (branch.leaves !== null) {
        for (const leaf of branch.leaves)
          if (leaf.id.startsWith(prefix) && inArc(start, leaf.id, end)) visitor.leaf(leaf)
        return
      }
      const child = branch.children[digitAt(prefix, depth)]
      if (child == null) return
      branch = child
    }
    visit(branch, prefix, start, end, visitor)
  }
}

function visit(branch: Branch, prefix: string, start: Id, end: Id, visitor: Visitor): void {
  const share = shareOf(prefix, start, end)
  if (share === 'none' || branch.ids === 0) return
  if (share === 'all') visitor.branch(branch)
  else if (branch.leaves === null) {
    for (const [digit, child] of branch.children.entries())
      if (child !== null) visit(child, prefix + (DIGITS[digit] as string), start, end, visitor)
  } else for (const leaf of branch.leaves) if (inArc(start, leaf.id, end)) visitor.leaf(leaf)
}

/** How many of the ids with this prefix lie in (start, end]. */
function shareOf(prefix: string, start: Id, end: Id): 'all' | 'some' | 'none' {
  if (start === end) return 'all'
  const first = start.slice(0, prefix.length)
  const last = end.slice(0, prefix.length)
  if (prefix === first || prefix === last) return 'some'
  if (first === last) return start < end ? 'none' : 'all'
  return inArc(first, prefix, last) ? 'all' : 'none'
}

/** Applies a change of one id to its leaf and to the branches on its path. */
function change(
  branch: Branch,
  path: readonly Branch[],
  leaves: Leaf[],
  { id, before, after }: { id: Id; before: Summed | undefined; after: Summed | undefined }
): void {
  const tag = tagOf(id)
  const at = indexOf(branch.tags, leaves, tag, id)
  const leaf: Leaf = leaves[at] ?? { id, tag, high: 0, low: 0, records: 0 }
  const by = { high: 0, low: 0, records: Number(after !== undefined) - Number(before !== undefined) }
  // If the leaf has a single record, its digest need not be recomputed.
  if (before !== undefined) addDigest(by, leaf.records === 1 ? leaf : recordDigest(before))
  if (after !== undefined) addDigest(by, recordDigest(after))
  addDigest(leaf, by)
  leaf.records += by.records
  const grown = Number(leaf.records > 0) - Number(at >= 0)
  add(branch, by, grown)
  for (const one of path) add(one, by, grown)
  if (grown > 0) {
    leaves.push(leaf)
    branch.tags.push(tag)
    if (leaves.length > MAX_LEAVES) split(branch, leaves, path.length)
  } else if (grown < 0) {
    leaves.splice(at, 1)
    branch.tags.splice(at, 1)
    const few = path.find(({ ids }) => ids <= FEW_LEAVES)
    if (few !== undefined) collapse(few)
  }
}

function indexOf(tags: readonly number[], leaves: readonly Leaf[], tag: number, id: Id): number {
  let at = tags.indexOf(tag)
  while (at >= 0 && leaves[at]?.id !== id) at = tags.indexOf(tag, at + 1)
  return at
}

/** Distributes the leaves of an overfull branch among children, by their next digit. */
function split(branch: Branch, leaves: readonly Leaf[], depth: number): void {
  branch.leaves = null
  branch.tags = []
  branch.children = DIGITS.map(() => null)
  for (const leaf of leaves) {
    const child = (branch.children[digitAt(leaf.id, depth)] ??= newBranch())
    child.leaves?.push(leaf)
    child.tags.push(leaf.tag)
    add(child, leaf, 1)
  }
  for (const child of branch.children)
    if (child?.leaves != null && child.leaves.length > MAX_LEAVES) split(child, child.leaves, depth + 1)
}

/** Collapses a branch with few ids into a flat list of leaves. */
function collapse(branch: Branch): void {
  const leaves: Leaf[] = []
  collect(branch, leaves)
  branch.leaves = leaves
  branch.tags = leaves.map(({ tag }) => tag)
  branch.children = []
}

function collect(branch: Branch, into: Leaf[]): void {
  if (branch.leaves !== null) into.push(...branch.leaves)
  for (const child of branch.children) if (child !== null) collect(child, into)
}

function add(sum: Sum, one: Digest & { records: number }, ids: number): void {
  addDigest(sum, one)
  sum.records += one.records
  sum.ids += ids
}

function digitAt(id: string, depth: number): number {
  const code = id.charCodeAt(depth)
  // '0' is 48, 'a' is 97.
  return code < 58 ? code - 48 : code - 87
}

function tagOf(id: Id): number {
  let tag = 0
  for (let at = Math.max(0, id.length - TAG_DIGITS); at < id.length; at++) tag = tag * 16 + digitAt(id, at)
  return tag
}

function newBranch(): Branch {
  return { high: 0, low: 0, records: 0, ids: 0, leaves: [], tags: [], children: [] }
}
