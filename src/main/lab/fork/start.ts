/** The ring with which a run of a fork starts: the recorded one, as if it had been running with the run's settings. Pure. */
import { isIdealLevel } from '../../../shared/model/settled'
import {
  DEAD_STATES,
  type LabSettings,
  type LabState,
  type NodeView,
  type RangeView
} from '../../../shared/model/types'
import { type Id, inArc } from '../../../shared/ring/ids'
import { apart } from '../../chord/replication/plan-steps'
import type { RecordedRing } from '../../host/lifecycle/recorded-ring'

type Records = RecordedRing['records']

const isUp = ({ state }: NodeView): boolean => !DEAD_STATES.includes(state)

export function startOf(state: LabState, records: Records, { replicas = 1, successors }: LabSettings): RecordedRing {
  const isCalm = isIdealLevel(state.health.level)
  const isSameFactor = replicas === (state.settings.replicas ?? 1)
  // Recorded addresses may be on other machines. The nodes get local ones, and `ForkView` shows the recorded ones.
  const all = state.nodes.map((node, i) => ({ ...node, port: i + 1, address: `127.0.0.1:${i + 1}` }))
  const serving = all.filter((node) => isUp(node) && node.servedFrom !== null)
  const from = (nodes: readonly NodeView[], id: Id): NodeView[] => [
    ...nodes.filter((node) => node.id > id),
    ...nodes.filter((node) => node.id < id)
  ]
  const answering = serving.filter((node) => node.state !== 'hung')
  const viewOf = (owner: NodeView, start: Id): RangeView => {
    const members = apart([owner, ...from(answering, owner.id)], replicas, ({ id, machine }) => machine ?? id)
    // A node that was cut off may still claim a range that another has taken over in a later epoch.
    const epoch = Math.max(1, ...(owner.views ?? []).map((view) => view.epoch))
    return { start, end: owner.id, epoch, members: members.map(({ id }) => ({ id, life: '' })), state: 'serving' }
  }
  // Without replication, a node reports only the range that it serves.
  const served = serving.flatMap((node) => (isSameFactor && node.views) || viewOf(node, node.servedFrom as Id))
  served.sort((a, b) => b.epoch - a.epoch)
  // A crashed node reports nothing, but its neighbours still know its view.
  const crashed = all.filter((node) => node.state === 'crashed' && viewAt(served, node.id) === undefined)
  const owners = all.filter((node) => serving.includes(node) || crashed.includes(node))
  const views = [...served, ...crashed.map((node) => viewOf(node, from(owners, node.id).at(-1)?.id ?? node.id))]
  const nodes = all.map((node) => {
    const isLonger = isCalm && successors > state.settings.successors && answering.length > 1
    const list = isLonger && answering.includes(node) ? from(answering, node.id).map(({ id }) => id) : node.successors
    return { ...node, successors: list.slice(0, successors) }
  })
  return { nodes, views, records: isSameFactor ? records : atMembers(records, views, all), isCalm }
}

const viewAt = (views: readonly RangeView[], id: Id): RangeView | undefined =>
  views.find(({ start, end }) => inArc(start, id, end))

/** Gives each key that still exists to the members of its view. Former replicas would hide what a crash loses. */
function atMembers(records: Records, views: readonly RangeView[], nodes: readonly NodeView[]): Records {
  const up = new Set(nodes.filter(isUp).map(({ id }) => id))
  return records.map(({ record, holders }) => {
    const members = viewAt(views, record.keyId)?.members.flatMap(({ id }) => (up.has(id) ? id : [])) ?? []
    return { record, holders: members.length > 0 && holders.some((id) => up.has(id)) ? members : holders }
  })
}
