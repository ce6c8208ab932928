/** Heuristics that find evidence that a program is not Chord. They never affect a verdict. */
import { inArc } from '../../shared/ring/ids'
import { quoted } from '../../shared/util/text'
import { arrivalsOf, latestWrites } from './judge/replicas'
import type { ClientRequest, Evidence } from './judge/evidence'
import { answerOf } from './judge/requests'
import { leavesOf, type Unsupplied, unsuppliedIn } from './provenance'

/** On a smaller ring, a successor list and the fingers can hold every node. */
const MIN_NODES = 12
const NODES_PER_SUCCESSOR = 4
const MIN_LOOKUPS = 20
/** A cache of earlier answers explains some lookups without messages, but not this share. */
const SUSPICIOUS_SHARE = 0.8
/** A miscalculated pointer can equal a node's id by chance, but not this often. */
const MIN_POINTERS = 3

/** The level `replicas` allows five copies, and an earlier owner may keep another. */
const MIN_NODES_FOR_REPLICAS = 8
const MIN_WRITES = 4

/** One sentence for each kind of evidence. */
export function reviewEvidence(evidence: Evidence): string[] {
  const isLarge = evidence.live().length >= Math.max(MIN_NODES, NODES_PER_SUCCESSOR * evidence.ring.settings.successors)
  const wholeRing = isLarge ? [localLookups(evidence), broadcast(evidence), memberList(evidence)] : []
  return [...sideChannels(evidence), ...wholeRing, fullReplication(evidence)].filter((text) => text !== null)
}

const USES: Record<Unsupplied['use'], (text: string) => string> = {
  pointer: (id) => `pointed to ${id}`,
  lookup: (id) => `answered a lookup with ${id}`,
  value: (value) => `sent the value ${quoted(value)}`
}

function sideChannels(evidence: Evidence): string[] {
  const all = unsuppliedIn(evidence)
  const ids = all.filter(({ use }) => use !== 'value')
  const examples = [ids.length >= MIN_POINTERS ? ids[0] : undefined, all.find(({ use }) => use === 'value')]
  return examples.flatMap((one) =>
    one === undefined
      ? []
      : `In step ${one.step.number}, ${one.step.node} ${USES[one.use](one.text)}, which no message could have supplied. The nodes may share a file or a socket.`
  )
}

/** Whether the id lies beyond the neighbors that the asked node reported. */
function isFar({ call, id }: ClientRequest): boolean {
  const { predecessor = null, successors = [] } = call.trace.steps[0]?.before ?? {}
  const { dest } = call.message
  return !inArc(predecessor ?? dest, id, dest) && !inArc(dest, id, successors.at(-1) ?? dest)
}

const isLocal = ({ steps, call }: ClientRequest): boolean => steps.every(({ node }) => node === call.message.dest)

function localLookups({ requests }: Evidence): string | null {
  const far = requests.filter((one) => answerOf(one) === one.owner && isFar(one))
  const local = far.filter(isLocal)
  const [example] = local
  if (example === undefined || far.length < MIN_LOOKUPS || local.length < SUSPICIOUS_SHARE * far.length) return null
  return `${local.length} of ${far.length} lookups of distant ids were answered correctly without a message to another node. For example, ${example.call.message.dest} knew that ${example.owner} owns ${example.id}.`
}

/** Keys that moved as the ring grew may have visited many nodes, so those written on the final ring count apart. */
function fullReplication(evidence: Evidence): string | null {
  const live = evidence.live()
  const writes = latestWrites(evidence)
  if (live.length < MIN_NODES_FOR_REPLICAS || writes.length < MIN_WRITES || !evidence.isCalm()) return null
  const conclusion = 'Chord stores a key only at its owner and a few successors.'
  if (live.every(({ reported }) => (reported.keys ?? 0) >= SUSPICIOUS_SHARE * writes.length))
    return `Each of the ${live.length} nodes reports that it stores all or nearly all of the ${writes.length} keys. ${conclusion}`
  const arrivals = arrivalsOf(evidence, writes)
  const isEverywhere = (write: ClientRequest): boolean =>
    live.every(({ id }) => id === write.call.message.dest || arrivals[writes.indexOf(write)]?.has(id))
  for (const sample of [writes, writes.filter(({ call }) => call.startedMs > evidence.changedAtMs())]) {
    const { length } = sample.filter(isEverywhere)
    if (length >= Math.max(MIN_WRITES, SUSPICIOUS_SHARE * sample.length))
      return `${length} of ${sample.length} written values reached all ${live.length} nodes. ${conclusion}`
  }
  return null
}

function broadcast(evidence: Evidence): string | null {
  const live = evidence.liveIds()
  const step = evidence.steps.find(
    ({ node, sent }) =>
      sent.length >= live.length - 1 && live.every((id) => id === node || sent.some(({ dest }) => dest === id))
  )
  return step === undefined
    ? null
    : `In step ${step.number}, ${step.node} sent messages to all ${live.length - 1} other nodes.`
}

function memberList(evidence: Evidence): string | null {
  const live = evidence.liveIds()
  const step = evidence.steps.find(({ node, received: { src, body }, trace }) => {
    const leaves = leavesOf(body)
    if (leaves.length < live.length - 2) return false
    // A lookup may carry the nodes that it has visited.
    if (new Set(trace.steps.map((one) => one.node)).size > live.length / 2) return false
    return live.every((id) => id === node || id === src || leaves.includes(id))
  })
  if (step === undefined) return null
  return `In step ${step.number}, ${step.node} got a list of all ${live.length} nodes from ${step.received.src}, in \`${step.received.body.type}\`.`
}
