/** The caption of a Raft group that has lost its leader. No event reports that, so this also reads the nodes' states. */
import { currentGroups } from '../model/services/raft-members'
import type { NodeView } from '../model/types'
import { majorityOf } from '../ring/consistency'
import { nodeLabel } from '../ring/ids'
import type { SummaryCaption } from './caption'
import type { Summary } from './fold'

/** Null if every group has a leader, or if `newest`, which the caption would show otherwise, has more to say. */
export function leaderlessCaption(
  all: readonly Summary[],
  newest: Summary | undefined,
  nodes: readonly NodeView[]
): SummaryCaption | null {
  const groups = currentGroups(nodes).filter(({ leader }) => leader === null)
  const stops = all.flatMap((summary) =>
    ('departures' in summary ? summary.departures : []).flatMap(({ node, sinceMs }) => {
      const group = groups.find(({ voters, up }) => voters.includes(node) && !up.includes(node))
      return group === undefined ? [] : [{ group, node, seq: summary.seq, atMs: sinceMs }]
    })
  )
  const stop = stops.at(-1)
  if (stop === undefined) return null
  const { group, node, seq, atMs } = stop
  const [up, majority] = [group.voters.filter((id) => group.up.includes(id)).length, majorityOf(group.voters.length)]
  const isFutile = up < majority && newest?.kind === 'service' && newest.event.facts.group === group.name
  if (newest !== undefined && newest.atMs > atMs && !isFutile) return null
  const what = `${nodeLabel(node)} ${nodes.find(({ id }) => id === node)?.state ?? 'stopped'}.`
  if (up >= majority) return { seq, atMs, what, why: 'The group has no leader yet.', follows: '', nodes: [node] }
  const why = `${up} of ${group.voters.length} members cannot elect a leader.`
  return { seq, atMs, what, why, follows: `That takes a majority of ${majority}, as does a commit.`, nodes: [node] }
}
