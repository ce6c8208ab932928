/** Explains a read that is not linearizable by the few operations that contradict it. */
import { preciseSeconds } from '../../shared/util/words'
import { isDelete, type Operation, type Value } from './linearizability-history'

export interface Explanation {
  /** One sentence, without a capital letter or a full stop. */
  readonly text: string
  /** The read and the operations that contradict it, in order of request. */
  readonly operations: readonly Operation[]
}

/** How many neighbouring operations are shown if no two values contradict each other. */
const MAX_NEIGHBOURS = 7

/** The operations on one value: the first to end, and the last to start. */
interface Cluster {
  first: Operation
  last: Operation
  write: Operation | undefined
}

/** Explains the first violation of a history without losses, on a key that is absent at first. */
export function explain(history: readonly Operation[], read: Operation): Explanation {
  const known = history.filter(
    (one) => one !== read && (one.kind === 'write' ? one.startMs <= read.endMs : one.endMs < read.endMs)
  )
  const clusters = clustersOf(known)
  const found = read.value === null ? explainAbsence(known, clusters, read) : explainValue(clusters, read, history)
  const { reason, operations } = found ?? neighboursOf(known)
  const result = read.value === null ? 'found the key absent' : `read ${shown(read.value)}`
  return {
    text: `${clientOf(read)} ${result} at ${preciseSeconds(read.startMs)}, ${reason}`,
    operations: [...new Set([...operations, read])]
      .filter((one) => one !== undefined)
      .sort((a, b) => a.startMs - b.startMs)
  }
}

interface Reason {
  readonly reason: string
  readonly operations: readonly (Operation | undefined)[]
}

/** Each delete and each read of null is a cluster of its own, since null identifies no write. */
function clustersOf(operations: readonly Operation[]): Cluster[] {
  const clusters = new Map<string | Operation, Cluster>()
  for (const one of operations) {
    const cluster = clusters.get(one.value ?? one) ?? { first: one, last: one, write: undefined }
    if (one.endMs < cluster.first.endMs) cluster.first = one
    if (one.startMs > cluster.last.startMs) cluster.last = one
    if (one.kind === 'write') cluster.write = one
    clusters.set(one.value ?? one, cluster)
  }
  return [...clusters.values()]
}

function explainValue(clusters: readonly Cluster[], read: Operation, history: readonly Operation[]): Reason | null {
  const own = clusters.find(({ write }) => write?.value === read.value)
  if (own === undefined) {
    const write = history.find(({ kind, value }) => kind === 'write' && value === read.value)
    if (write === undefined) return { reason: 'although no client wrote that value', operations: [] }
    const reason = `although ${clientOf(write)} began to write it only at ${preciseSeconds(write.startMs)}`
    return { reason, operations: [write] }
  }
  const between = clusters.filter(
    (one) => one !== own && one.first.endMs < read.startMs && one.last.startMs > own.first.endMs
  )
  const newer = best(between, ({ first }) => -first.endMs)
  if (newer === undefined) return null
  // One operation that lies wholly between the two is the shortest proof.
  const after = newer.first.startMs > own.first.endMs ? newer.first : newer.last
  const order =
    after === newer.first
      ? `and then ${had(newer.first)}`
      : `${had(newer.first)}, and ${clientOf(after)} ${after.kind === 'read' ? 'still read' : 'began to write'} ${shown(after.value)} at ${preciseSeconds(after.startMs)}`
  return {
    reason: `although ${had(own.first)}, ${order}`,
    operations: [own.write, own.first, newer.write, newer.first, after]
  }
}

function explainAbsence(known: readonly Operation[], clusters: readonly Cluster[], read: Operation): Reason | null {
  const written = clusters.filter(({ first }) => first.value !== null && first.endMs < read.startMs)
  const newest = best(written, ({ last }) => last.startMs)
  if (newest === undefined) return null
  const { write, first, last } = newest
  const deletes = known.filter(isDelete)
  const lastDeleteMs = best(deletes, ({ endMs }) => endMs)?.endMs ?? -Infinity
  if (lastDeleteMs >= last.startMs) return null
  const reason = `although ${had(first)} and no client deleted it afterwards`
  return { reason, operations: [write, first, lastDeleteMs < first.startMs ? undefined : last] }
}

/** The contradiction involves several deletes or reads of null. */
function neighboursOf(known: readonly Operation[]): Reason {
  const latest = [...known].sort((a, b) => b.startMs - a.startMs)
  const lastDelete = latest.find(isDelete)
  const reason = 'which no order of the preceding writes and deletes allows, given what other reads had returned'
  return { reason, operations: [lastDelete, ...latest.slice(0, MAX_NEIGHBOURS)] }
}

function had(operation: Operation): string {
  const { kind, value, endMs } = operation
  const absent = kind === 'read' ? 'found the key absent' : 'deleted the key'
  const what = value === null ? absent : `${kind === 'read' ? 'read' : 'written'} ${shown(value)}`
  return `${clientOf(operation)} had ${what} by ${preciseSeconds(endMs)}`
}

function best<T>(items: readonly T[], score: (item: T) => number): T | undefined {
  return items.reduce<T | undefined>((a, b) => (a === undefined || score(b) > score(a) ? b : a), undefined)
}

const clientOf = ({ client }: Operation): string => (client === undefined ? 'a client' : `client ${client}`)
const shown = (value: Value): string => JSON.stringify(value)
