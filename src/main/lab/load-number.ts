/**
 * Numbers a load so that none of its keys exists yet. The check of linearizability assumes that each key starts absent,
 * and keys outlive the lab's count of loads in data folders and snapshots.
 */
import type { Accepted } from '../../shared/api/contract'
import { KEY_PREFIX, SETTING_PREFIX } from '../../shared/model/load-names'
import { currentGroups, groupsOf } from '../../shared/model/services/raft-members'
import { DEAD_STATES, type NodeView } from '../../shared/model/types'
import type { Id } from '../../shared/ring/ids'
import { keyPrefixOf } from '../scenario/load/load-run'
import type { LabContext } from './lab-context'

/** The first number from `least` that no existing name has; null if listing the names would delay the load. */
export async function unusedNumber(
  lab: LabContext,
  least: number,
  target: Accepted<'load.start'>['asks'],
  from: Id | undefined
): Promise<number | null> {
  if (target === 'group') return isUnused(lab, from) ? least : null
  const names = await keyNames(lab).catch(() => null)
  if (names === null) return null
  const prefixes = new Set(names.map((name) => name.slice(0, name.indexOf(':', KEY_PREFIX.length) + 1)))
  let number = least
  while (prefixes.has(keyPrefixOf(number))) number++
  return number
}

/** Null if a node has keys that the host cannot list. A down node may restart with those in its folder. */
async function keyNames({ model, host }: LabContext): Promise<string[] | null> {
  const hasUnlisted = model.truth.live.some((id) => !model.nodes.has(id))
  const hidesKeys = ({ outside, state, kept = 0 }: NodeView): boolean =>
    outside === true || (DEAD_STATES.includes(state) && kept > 0)
  if (hasUnlisted || [...model.nodes.values()].some(hidesKeys)) return null
  const all = { node: null, offset: 0, limit: Number.MAX_SAFE_INTEGER, sort: 'key', descending: false } as const
  return (await host.call('keys', { ...all, search: KEY_PREFIX })).rows.map(({ key }) => key)
}

/** Whether the log of the load's Raft group is shown in full, and has no setting of a load. */
function isUnused({ model }: LabContext, from: Id | undefined): boolean {
  const nodes = model.live()
  const group = from === undefined ? currentGroups(nodes)[0] : groupsOf(nodes).find(({ up }) => up.includes(from))
  const raft = model.nodes.get(group?.contact ?? '')?.services?.raft
  if (raft === undefined || raft.entries.length !== raft.last) return false
  return !raft.entries.some(({ text }) => text.startsWith(SETTING_PREFIX + KEY_PREFIX))
}
