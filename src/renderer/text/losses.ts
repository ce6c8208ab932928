/** Lost keys in words. */
import type { HealthView, LossCause } from '../../shared/model'
import { plural, count } from '../../shared/util/words'

/** What became of the last node that held the newest write of a key. */
export const LOSS_REASONS: Readonly<Record<LossCause, string>> = {
  crashed: 'the only node that held them crashed',
  hung: 'the only node that holds them is frozen, and others serve in its place',
  left: 'the only node that held them left without handing them over',
  dropped: 'the last node that held them dropped its copy',
  host: 'the host of their nodes ended'
}

const AMONG: Readonly<Record<LossCause, string>> = {
  crashed: 'crashed with their node',
  hung: 'held by frozen nodes',
  left: 'left with their node',
  dropped: 'dropped',
  host: 'ended with their host'
}

/** "814 keys lost", then each cause with its number. */
export function lossLines({ lostKeys, lostBy = {} }: Pick<HealthView, 'lostKeys' | 'lostBy'>): string[] {
  const causes = (Object.keys(AMONG) as LossCause[]).filter((cause) => (lostBy[cause] ?? 0) > 0)
  return [`${plural(lostKeys, 'key')} lost`, ...causes.map((cause) => `${count(lostBy[cause] ?? 0)} ${AMONG[cause]}`)]
}

/** What the list of lost keys leaves out: `more` of them, or in the past every name. Null where it has them all. */
export function unnamedLosses(more: number, past: boolean): string | null {
  if (past) return 'Listed by name for the present only; the log names some keys of each loss.'
  return more > 0 ? `and ${plural(more, 'more key')}` : null
}
