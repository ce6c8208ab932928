/** A failure in words, and the phrases that need a run's history. */
import type { LevelFailure } from '../../../shared/programs/level-result'
import type { Id } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import type { Evidence } from '../judge/evidence'
import type { Step } from '../ring'

export type Finding = Omit<LevelFailure, 'step' | 'earlier'> & {
  /** The first step that shows the failure. */
  step: Step | undefined
  /** The handlers to name. Default: those at both ends of the step's message. */
  handlers?: readonly string[]
  /** The lab times between which the mistake was made. Default: the time of the step. */
  period?: readonly [fromMs: number, toMs: number]
}

/** Why a key has the wrong value. It continues the sentence that describes the read. */
export type KeyCause = Pick<Finding, 'text' | 'hint'> & Partial<Finding>

/** By how much a step changed the count of keys that its node reports. No verdict may depend on it. */
export const keysAdded = ({ before, after }: Step): number => (after?.keys ?? 0) - (before.keys ?? 0)

/** "3 rounds ago". */
export function ago(evidence: Evidence, atMs: number): string {
  const rounds = Math.round((evidence.atMs() - atMs) / evidence.roundMs)
  return rounds === 0 ? 'in this round' : `${plural(rounds, 'round')} ago`
}

/** "crashed 60 rounds ago", of a node that is not live. */
export function fate(evidence: Evidence, id: Id): string {
  const { state, sinceMs } = evidence.node(id)
  return `${state === 'hung' || state === 'left' ? state : 'crashed'} ${ago(evidence, sinceMs)}`
}
