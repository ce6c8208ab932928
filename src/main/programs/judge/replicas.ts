/** The limit on replication. The lab sees a copy only as a value in a message. */
import type { Id } from '../../../shared/ring/ids'
import type { Call, Step } from '../ring'
import type { ClientRequest, Evidence } from './evidence'
import { endOf, valueOf } from './requests'
import type { Violation } from './violation'

/** The last acknowledged write of each key. */
export function latestWrites({ requests }: Evidence): ClientRequest[] {
  const acknowledged = requests.filter((one) => one.type === 'write' && endOf(one) < Infinity)
  return [...new Map(acknowledged.map((one) => [one.key, one])).values()]
}

/** For each write, the first step in which each node received its key and value from a peer. Reads are left out. */
export function arrivalsOf({ steps }: Pick<Evidence, 'steps'>, writes: readonly ClientRequest[]): Map<Id, Step>[] {
  const arrivals = writes.map(() => new Map<Id, Step>())
  const quote = (text: unknown): string => JSON.stringify(text)
  const sought = writes.map((write) => ({ write, key: quote(write.key), value: quote(valueOf(write)) }))
  for (const step of steps) {
    if (step.received === step.trace.root || step.trace.root.body.type === 'read') continue
    // A program may send its entries as JSON inside a string.
    const text = JSON.stringify(step.received.body)
    const plain = text.replaceAll('\\"', '"')
    const has = (part: string): boolean => text.includes(part) || plain.includes(part)
    sought.forEach(({ write, key, value }, i) => {
      if (step.atMs >= write.call.startedMs && !arrivals[i]?.has(step.node) && has(value) && has(key))
        arrivals[i]?.set(step.node, step)
    })
  }
  return arrivals
}

/** The owner of a write, and the nodes that passed the write on to it. */
function pathOf({ call, owner }: ClientRequest, arrival: Step | undefined): Set<Id> {
  const nodes = new Set([call.message.dest, owner])
  for (let hop: Call | null = arrival?.call ?? null; hop !== null; hop = hop.parent) nodes.add(hop.message.src)
  return nodes
}

/** Requires that no value has reached more than `limit` nodes. */
export function judgeReplicas(evidence: Evidence, limit: number): Violation | null {
  const writes = latestWrites(evidence)
  for (const [i, arrivals] of arrivalsOf(evidence, writes).entries()) {
    const write = writes[i] as ClientRequest
    const path = pathOf(
      write,
      write.steps.find((step) => step === arrivals.get(write.owner))
    )
    const replicas = [...arrivals.values()].filter(({ node }) => !path.has(node))
    if (replicas.length >= limit) return { kind: 'too-many-copies', write, replicas, limit }
  }
  return null
}
