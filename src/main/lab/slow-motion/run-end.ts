/** Decides when an automatic run of slow motion is over, and when a step has nothing left to wait for. Pure. */
import type { FlightView } from '../../../shared/model/schemas/slow-motion'
import { DEFAULT_RPC_TIMEOUT_MS } from '../../../shared/ring/limits'
import { isRingBehind } from '../../../shared/model/types'
import { isSettled, partsOf } from '../../../shared/model/settled'
import { purposeOf, slowRpcTimeoutMs } from '../../../shared/model/slow-motion'
import { type Director, hasEnded } from './director'
import type { Facts } from './facts'
import { isElecting } from './progress'

/** An automatic run shows its result for this long, and waits this long for an action to begin. */
const RESULT_MS = 1000
const ACTION_MS = 2000
/**
 * An automatic run or a step gives up without progress after one stabilization period, up to this long, and the RPC
 * timeouts that it takes to find a peer down. These times are on the nodes' clock.
 */
const MAX_AWAITED_PERIOD_MS = 5000
const AWAITED_TIMEOUTS = 6
/** A ring that never stops changing, as under a flapping fault, gets this many times as long. */
const MAX_STALLS = 6

/** When things last happened in a run. */
export interface Activity {
  /** When the user last acted, and when the ring was last seen unsettled. */
  readonly actedAtMs: number
  readonly unsettledAtMs: number
  /** When the user last acted and when the ring last made progress, on the nodes' clock. */
  readonly actedAtNodeMs: number
  readonly progressAtNodeMs: number
}

/** Whether no command is in progress, every range has its owner, and no election is running. */
export const isAtRest = (facts: Facts): boolean =>
  facts.commands + facts.programCommands === 0 && isSettled(facts, 'owners') && !hasElection(facts)

const hasElection = (facts: Facts): boolean => partsOf(facts).some(isElecting)

/** Whether an automatic run should end now. `isPaced`: its clock follows the narration. */
export function isRunOver(activity: Activity, director: Director, isPaced: boolean, facts: Facts): boolean {
  const { nowMs } = facts
  // Work that began before slow motion must not wait for it either.
  if (facts.programCommands > 0 || facts.hasBulkWork) return true
  if (facts.commands > 0 || director.pace !== null) return false
  // What the narration does not cover, such as the other cuts of a partition, goes on in real time.
  const isNarrated = isPaced && hasEnded(director) && !hasElection(facts)
  const isShown = (isNarrated || nowMs - activity.unsettledAtMs >= RESULT_MS) && nowMs - activity.actedAtMs >= ACTION_MS
  return isShown || isStalled(activity, facts)
}

export const lacksProgress = ({ progressAtNodeMs }: Activity, facts: Facts): boolean =>
  facts.nodeMs - progressAtNodeMs > stallMs(facts)

export const isStalled = (activity: Activity, facts: Facts): boolean =>
  lacksProgress(activity, facts) || facts.nodeMs - activity.actedAtNodeMs > MAX_STALLS * stallMs(facts)

function stallMs({ settings: { stabilizeIntervalMs, rpcTimeoutMs = DEFAULT_RPC_TIMEOUT_MS } }: Facts): number {
  return Math.min(stabilizeIntervalMs, MAX_AWAITED_PERIOD_MS) + AWAITED_TIMEOUTS * slowRpcTimeoutMs(rpcTimeoutMs)
}

/** Whether a ring at rest still has work to do. Raft's heartbeats never stop, and neither do retries in a partition. */
export function isRepairing({ health: { sides, behind } }: Facts, foreground: readonly FlightView[]): boolean {
  return sides === undefined && (behind.some(isRingBehind) || foreground.some((one) => purposeOf(one) !== 'raft'))
}
