/** Finds evidence that a program's right answers do not come from Chord's routing. It never affects a verdict. */
import { inArc } from '../../shared/ids'
import type { ClientRequest, Evidence } from './explain/evidence'

/** On a smaller ring, a long successor list can hold every node. */
const MIN_NODES = 12
const MIN_LOOKUPS = 20
/** A cache of earlier answers explains some lookups without messages, but not this share. */
const SUSPICIOUS_SHARE = 0.8

/** Whether the id lies beyond the neighbors that the asked node reported. */
function isFar({ call, id }: ClientRequest): boolean {
  const { predecessor = null, successors = [] } = call.trace.steps[0]?.before ?? {}
  const { dest } = call.message
  return !inArc(predecessor ?? dest, id, dest) && !inArc(dest, id, successors.at(-1) ?? dest)
}

const isLocal = ({ call }: ClientRequest): boolean =>
  call.trace.calls.every(({ message }) => message.dest === call.message.dest)

/** One sentence for each kind of evidence. */
export function reviewEvidence(evidence: Evidence): string[] {
  const nodes = evidence.live().length
  if (nodes < MIN_NODES) return []
  const messages: string[] = []
  const far = evidence.requests.filter((one) => one.call.reply?.['owner'] === one.owner && isFar(one))
  const local = far.filter(isLocal)
  const [example] = local
  if (example !== undefined && far.length >= MIN_LOOKUPS && local.length >= SUSPICIOUS_SHARE * far.length)
    messages.push(
      `${local.length} of ${far.length} lookups of distant ids were answered correctly without a message to another node. For example, ${example.call.message.dest} knew that ${example.owner} owns ${example.id}.`
    )
  const broadcast = evidence.steps.find(
    ({ node, sent }) =>
      sent.length >= nodes - 1 &&
      new Set(sent.map(({ dest }) => dest).filter((dest) => dest !== node && evidence.isLive(dest))).size === nodes - 1
  )
  if (broadcast !== undefined)
    messages.push(`In step ${broadcast.number}, ${broadcast.node} sent messages to all ${nodes - 1} other nodes.`)
  return messages
}
