/** Descriptions of lost keys. */
import type { HealthView, LossCause } from '../../../shared/model/types'
import { plural, count } from '../../../shared/util/words'
import { onDiskWords } from '../../../shared/wording/keys-on-disk'

/** What happened to the last node that held a key's newest write. */
export const LOSS_REASONS: Readonly<Record<LossCause, string>> = {
  crashed: 'the only node that held them crashed',
  hung: 'the only node that holds them is hung, and other nodes serve its range',
  left: 'the only node that held them left without handing them over',
  dropped: 'the last node that held them dropped its copy',
  host: 'the host of their nodes exited'
}

const AMONG: Readonly<Record<LossCause, string>> = {
  crashed: 'on crashed nodes',
  hung: 'on hung nodes',
  left: 'on nodes that left',
  dropped: 'dropped',
  host: 'on a host that exited'
}

/** "814 keys lost", then the count for each cause. */
export function lossLines({ lostKeys, lostBy = {} }: Pick<HealthView, 'lostKeys' | 'lostBy'>): string[] {
  const causes = (Object.keys(AMONG) as LossCause[]).filter((cause) => (lostBy[cause] ?? 0) > 0)
  return [`${plural(lostKeys, 'key')} lost`, ...causes.map((cause) => `${count(lostBy[cause] ?? 0)} ${AMONG[cause]}`)]
}

/** Why the table of keys is empty. */
export function noKeysWords({ lostKeys, lostOnDisk }: Pick<HealthView, 'lostKeys' | 'lostOnDisk'>): string {
  if (lostOnDisk === undefined) return 'No keys yet. Put one, or generate some.'
  return `No running node has keys. ${plural(lostKeys, 'key is', 'keys are')} lost, but ${onDiskWords(lostKeys, lostOnDisk)}.`
}

/** A note on what the list of lost keys omits: `more` keys, or all names for a past moment. Null if it is complete. */
export function unnamedLosses(more: number, past: boolean): string | null {
  if (past) return 'Only the present has a list of names. The log names some keys of each loss.'
  return more > 0 ? `and ${plural(more, 'more key')}` : null
}
