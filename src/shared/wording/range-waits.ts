/** The wording of silent nodes and of the ranges that wait for them, for `status`, the logs and the window. */
import { arcLabel, nodeLabel } from '../ring/ids'
import type { NodeRef, RangeWait } from '../model/types'

/** Few enough that the text fits in the reply to a ping, whatever the addresses. */
const LISTED = 2

/** What a node says when none of its ranges waits any more. */
export const WAIT_OVER = 'No range waits for a silent node any more.'

function listOf(names: readonly string[]): string {
  const listed = names.slice(0, LISTED)
  return names.length > LISTED ? `${listed.join(', ')} and ${names.length - LISTED} more` : listed.join(' and ')
}

/** The distinct nodes that the ranges wait for. */
export function awaitedNodes(waits: readonly RangeWait[]): NodeRef[] {
  return [...new Map(waits.flatMap(({ nodes }) => nodes).map((node) => [node.id, node])).values()]
}

/** The distinct ranges, as text. */
export function waitingRanges(waits: readonly RangeWait[]): string[] {
  return [...new Set(waits.map(({ start, end }) => arcLabel(start, end)))]
}

/** The options of a node that decide how its operator can get rid of a lost peer. */
export interface NodeSetup {
  /** Whether a lab can attach to the node and command it. */
  readonly isObservable?: boolean | undefined
  /** Whether the ring rejects nodes that are started with `--id`. */
  readonly hashedIds?: boolean | undefined
}

/** Who reads a text: the user of a lab, or the operator of a node's process. */
type Reader = 'lab' | NodeSetup

const namesOf = (nodes: readonly NodeRef[]): string =>
  listOf(nodes.map(({ id, address }) => `${nodeLabel(id)} at ${address}`))

/** What the reader can do about silent nodes. It names only the ways that work on the reader's ring. */
function remedyFor(nodes: readonly NodeRef[], reader: Reader): string {
  const first = `Resume, reconnect or stop ${nodes.length === 1 ? 'that node' : 'each node'}. If its machine is lost,`
  if (reader === 'lab') return `${first} declare it gone.`
  const replace = `start a new node ${reader.hashedIds === true ? 'at its address' : `with --id ${nodes[0]?.id}`}`
  if (reader.isObservable !== true) return `${first} ${replace}.`
  return `${first} declare it gone in the window of "torus-lab attach", or ${replace}.`
}

/** Says which ranges are not served, and which nodes they wait for. */
export function waitsProblem(waits: readonly RangeWait[]): string {
  const ranges = waitingRanges(waits)
  const nodes = awaitedNodes(waits)
  const isOne = nodes.length === 1
  const problem = `${listOf(ranges)} ${ranges.length === 1 ? 'is' : 'are'} not served until`
  const cause = waits.every(({ reason }) => reason === 'holders')
    ? 'too few copies can be reached'
    : `most copies are dead, and ${isOne ? 'it' : 'they'} may know of newer ones`
  return `${ranges.length === 1 ? 'Range' : 'Ranges'} ${problem} ${namesOf(nodes)} ${isOne ? 'answers' : 'answer'}: ${cause}.`
}

/** The same, with what the reader can do. */
export function waitsText(waits: readonly RangeWait[], reader: Reader): string {
  return `${waitsProblem(waits)} ${remedyFor(awaitedNodes(waits), reader)}`
}

/** Says which nodes are still silent, what they would block, and what the reader can do. */
export function silentText(nodes: readonly NodeRef[], reader: Reader): string {
  const [are, them] = nodes.length === 1 ? ['is', 'it'] : ['are', 'them']
  const risk = `A range that loses most of its copies may have to wait for ${them}.`
  return `Node${nodes.length === 1 ? '' : 's'} ${namesOf(nodes)} ${are} still silent. ${risk} ${remedyFor(nodes, reader)}`
}
