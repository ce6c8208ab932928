/** A failure in words, and the phrases that need a run's history. */
import type { LevelFailure } from '../../../shared/api/levels'
import type { Id } from '../../../shared/ids'
import { plural } from '../../../shared/util/words'
import type { Evidence } from '../judge/evidence'
import type { Step } from '../ring'

/** `step` is the first that shows the failure. */
export type Finding = Omit<LevelFailure, 'step' | 'earlier'> & { step: Step | undefined }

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
