/**
 * Numbers a load so that none of its keys exists yet. The check of linearizability assumes that each key starts absent,
 * and keys outlive the lab's count of loads in data folders and snapshots.
 */
import type { Accepted } from '../../shared/api/contract'
import type { RaftAnswer } from '../../shared/model/services/raft'
import { currentGroups, groupsOf } from '../../shared/model/services/raft-members'
import { DEAD_STATES } from '../../shared/model/types'
import type { Id } from '../../shared/ring/ids'
import { KEY_PREFIX, keyPrefixOf } from '../scenario/load/load-run'
import { SETTING_PREFIX } from '../scenario/load/raft-load'
import type { LabContext } from './lab-context'

/** The first number from `least` that no existing name has; null if the names cannot be listed. */
export async function unusedNumber(
  lab: LabContext,
  least: number,
  target: Accepted<'load.start'>['asks'],
  from: Id | undefined
): Promise<number | null> {
  const names = await (target === 'group' ? settingNames(lab, from) : keyNames(lab)).catch(() => null)
  if (names === null) return null
  const prefixes = new Set(names.map((name) => name.slice(0, name.indexOf(':', KEY_PREFIX.length) + 1)))
  let number = least
  while (prefixes.has(keyPrefixOf(number))) number++
  return number
}

/** Includes the keys in the folders of down nodes, which may restart during the load. */
async function keyNames({ model, host }: LabContext): Promise<string[] | null> {
  const nodes = [...model.nodes.values()]
  const hasUnlisted = model.truth.live.some((id) => !model.nodes.has(id))
  if (hasUnlisted || nodes.some(({ outside }) => outside === true)) return null
  const all = { node: null, offset: 0, limit: Number.MAX_SAFE_INTEGER, sort: 'key', descending: false } as const
  const { rows } = await host.call('keys', { ...all, search: KEY_PREFIX })
  const folders = nodes.filter(({ state, kept = 0 }) => DEAD_STATES.includes(state) && kept > 0).map(({ id }) => id)
  const saved = folders.length === 0 ? [] : (await host.call('savedKeys', { folders })).keys
  return [...rows.map(({ key }) => key), ...saved.flatMap((keys) => keys ?? [])]
}

/** The settings of the load's Raft group, without the prefix that they share. */
async function settingNames({ model, host }: LabContext, from: Id | undefined): Promise<string[] | null> {
  const nodes = model.live()
  const group = from === undefined ? currentGroups(nodes)[0] : groupsOf(nodes).find(({ up }) => up.includes(from))
  const raft = model.nodes.get(group?.contact ?? '')?.services?.raft
  if (group === undefined || raft === undefined) return null
  // A read would delay the load and so change a seed's results. A log that is shown in full needs none.
  const isShown = raft.entries.length === raft.last
  if (isShown && !raft.entries.some(({ text }) => text.startsWith(SETTING_PREFIX + KEY_PREFIX))) return []
  if (group.leader === null) return null
  const order = { do: 'get', name: SETTING_PREFIX } as const
  const { answer } = await host.call('order', { node: group.leader, order: { service: 'raft', order } })
  return (answer as RaftAnswer).found.map(({ name }) => name.slice(SETTING_PREFIX.length))
}
