/** Answers the questions that the lessons' claims ask about a ring. */
import type { KeyRow } from '../../../shared/api/responses'
import { type Id, nodeLabel, ownerOf, SPACE_160, toNumber } from '../../../shared/ring/ids'
import { type LabState, LIVE_STATES, type NodeView } from '../../../shared/model/types'
import { hashId } from '../../rpc/wire/hash'

export const idOf = (key: string): Id => hashId(SPACE_160, key)

/** The ring at one moment. Nodes are named by their labels. */
export class Moment {
  readonly state: LabState
  readonly rows: readonly KeyRow[]
  readonly live: NodeView[]

  constructor(state: LabState, rows: readonly KeyRow[]) {
    this.state = state
    this.rows = rows
    this.live = state.nodes.filter((node) => LIVE_STATES.includes(node.state))
  }

  node(label: string): NodeView {
    const node = this.state.nodes.find(({ id }) => nodeLabel(id) === label)
    if (node === undefined) throw new Error(`unknown node: ${label}`)
    return node
  }

  where(fits: (node: NodeView) => boolean): string[] {
    return this.live.filter(fits).map(({ id }) => nodeLabel(id))
  }

  /** The first live node at or after a position, which may be given by its first digits. */
  at(position: string): string {
    const ids = this.live.map(({ id }) => id)
    return nodeLabel(ownerOf(ids, position.padEnd(40, '0')) ?? '')
  }

  owner(key: string): string {
    return this.at(idOf(key))
  }

  next(label: string): string {
    return this.at(label.padEnd(40, 'f'))
  }

  previous(label: string): string {
    return this.where(({ id }) => this.next(nodeLabel(id)) === this.at(label)).join()
  }

  keysOf(...labels: string[]): number {
    return this.rows.filter(({ key }) => labels.includes(this.owner(key))).length
  }

  get leader(): string {
    return this.where(({ services }) => services?.raft?.role === 'leader').join()
  }

  holds(text: string): string[] {
    return this.where(({ services }) => services?.raft?.entries.some((one) => one.text.includes(text)) === true)
  }

  nearest(key: string): string {
    const apart = (id: Id): bigint => toNumber(id) ^ toNumber(idOf(key))
    return nodeLabel(this.live.reduce((best, one) => (apart(one.id) < apart(best.id) ? one : best)).id)
  }

  /** The fewest machines that hold the copies of any range. */
  get spread(): number {
    const machineOf = ({ id }: { id: Id }) => this.live.find((node) => node.id === id)?.machine ?? []
    const views = this.live.flatMap((node) => node.views ?? [])
    return Math.min(...views.map(({ members }) => new Set(members.flatMap(machineOf)).size))
  }
}
