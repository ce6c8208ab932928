/**
 * How a node looks: its state, whether its neighbours are behind the truth, or only its fingers, without which the ring is
 * as right as with them.
 */
import { shortId, type Id } from '../../shared/ids'
import { type BehindView, isRingBehind, type NodeView, type TransferView } from '../../shared/model'
import { plural } from '../../shared/util/words'
import type { RingMember, RingMemberState } from '../state/members'
import { seconds } from './format'

export type NodeStatus =
  | 'running'
  | 'settling'
  | 'behind'
  | 'joining'
  | 'leaving'
  | 'left'
  | 'hung'
  | 'crashed'
  | 'stranger'
  | 'flawed'

const LOOKS: Record<RingMemberState, NodeStatus> = {
  starting: 'joining',
  joining: 'joining',
  running: 'running',
  leaving: 'leaving',
  hung: 'hung',
  crashed: 'crashed',
  left: 'left',
  failed: 'crashed',
  stranger: 'stranger',
  flawed: 'flawed'
}

/** The look of a node, given who is behind. */
export function statusOf(
  node: Pick<RingMember, 'id' | 'state'>,
  behind: ReadonlyMap<Id, BehindView> | null
): NodeStatus {
  return node.state === 'running' ? lookOfRunning(behind?.get(node.id)) : LOOKS[node.state]
}

function lookOfRunning(behind: BehindView | undefined): 'running' | 'settling' | 'behind' {
  if (behind === undefined) return 'running'
  return isRingBehind(behind) ? 'behind' : 'settling'
}

/** Who is behind, by id. */
export const behindById = (behind: readonly BehindView[]): ReadonlyMap<Id, BehindView> =>
  new Map(behind.map((entry) => [entry.node, entry]))

/** What the window calls a state, whose released name is another one. */
export const stateName = (state: string): string => (state === 'hung' ? 'frozen' : state)

/** One word for a list. */
export function stateWord(node: Pick<RingMember, 'state'>, behind: BehindView | undefined): string {
  if (node.state === 'flawed') return 'stranger, flawed'
  return node.state === 'running' ? lookOfRunning(behind) : stateName(node.state)
}

/** The sentence under the id in the inspector. */
export function stateSummary(
  node: NodeView,
  behind: BehindView | undefined,
  transfers: readonly TransferView[],
  nowMs: number
): string {
  const since = seconds(Math.max(0, nowMs - node.sinceMs))
  const moving = transfers.find((t) => t.state === 'moving' && (t.to === node.id || t.from === node.id))
  switch (node.state) {
    case 'starting':
      return 'Starting, binding its port'
    case 'joining':
      return moving === undefined ? 'Joining' : `Joining, receiving keys from ${shortId(moving.from)}`
    case 'leaving':
      return moving === undefined ? 'Leaving' : `Leaving, handing keys to ${shortId(moving.to)}`
    case 'hung':
      return `Frozen for ${since}: accepts requests, never answers`
    case 'crashed':
      return `Crashed ${since} ago, its memory is gone`
    case 'left':
      return `Left ${since} ago, its keys were handed over`
    case 'failed':
      return `Failed: ${node.reason ?? 'no reason given'}`
    case 'running':
      return behind === undefined ? 'Running' : `Running, ${behindWords(behind)}`
  }
}

/** "successor list 2 entries behind", or what else is; fingers alone settle by themselves. The gravest comes first. */
export function behindWords(behind: BehindView): string {
  const entries = behind.stale.length + behind.missing.length
  if (entries > 0) return `successor list ${plural(entries, 'entry', 'entries')} behind`
  if (behind.predecessorWrong) return 'predecessor behind'
  return `${plural(behind.fingersWrong, 'finger')} settling`
}
