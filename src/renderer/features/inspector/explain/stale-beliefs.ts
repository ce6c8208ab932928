/** Finds a node's wrong pointers, and dates each from the later of two changes: the node's own and the ring's. Pure. */
import type { NodeDetail } from '../../../../shared/api/responses'
import type { Recorded } from '../../../../shared/model/events'
import { nodeLabel, type Id } from '../../../../shared/ring/ids'
import { LIVE_STATES, type NodeState, type NodeView } from '../../../../shared/model/types'
import { fingerRows, neighbourRows } from '../neighbours'

export interface WrongBelief {
  /** "successor 1", "fingers 2^0 to 2^156". */
  label: string
  text: string
  /** Lab time, ms. Null if the log does not reach back that far. */
  sinceMs: number | null
  /** The change that made it wrong. */
  event: Recorded | null
}

type Lab = { nodes: readonly NodeView[]; events: readonly Recorded[]; settings: { bits: number } }

/** All wrong pointers of the node, the oldest first. */
export function wrongBeliefs(view: NodeView, truth: NodeDetail['truth'], lab: Lab): WrongBelief[] {
  const reader = new Reader(view.id, lab)
  const neighbours = neighbourRows(view, truth)
    .filter(({ verdict }) => verdict !== 'right')
    .map(({ label, believes, truth: real }) =>
      reader.wrong(label === 'missing' ? 'successor list' : label, believes, real)
    )
  const fingers = fingerRows(view.fingers, truth.fingers, lab.settings.bits)
    .filter((row) => row.believes !== null && row.truth !== null && row.believes !== row.truth)
    .map(({ from, to, believes, truth: real }) =>
      reader.wrong(from === to ? `finger 2^${from}` : `fingers 2^${from} to 2^${to}`, believes, real)
    )
  return [...neighbours, ...fingers].sort((a, b) => (a.sinceMs ?? 0) - (b.sinceMs ?? 0))
}

class Reader {
  readonly #id: Id
  readonly #lab: Lab
  readonly #byId: ReadonlyMap<Id, NodeView>

  constructor(id: Id, lab: Lab) {
    this.#id = id
    this.#lab = lab
    this.#byId = new Map(lab.nodes.map((node) => [node.id, node]))
  }

  wrong(label: string, believes: Id | null, truth: Id | null): WrongBelief {
    const changes = [
      believes === null ? undefined : this.#went(believes),
      truth === null ? undefined : this.#came(truth),
      this.#adopted(believes, truth)
    ].filter((event) => event !== undefined)
    const event = changes.sort((a, b) => a.seq - b.seq).at(-1) ?? null
    return { label, text: this.#words(label, believes, truth), sinceMs: event?.atMs ?? null, event }
  }

  #words(label: string, believes: Id | null, truth: Id | null): string {
    const is = truth === null ? '' : `; should be ${nodeLabel(truth)}`
    if (believes === null) return label === 'predecessor' ? `is unknown${is}` : `lacks ${nodeLabel(truth ?? '')}`
    const state = this.#byId.get(believes)?.state
    const fate = state === undefined || isLive(state) ? '' : `, which ${state === 'hung' ? 'is hung' : state}`
    return `points to ${nodeLabel(believes)}${fate}${is}`
  }

  /** When a node stopped being live. */
  #went(node: Id): Recorded | undefined {
    return this.#lab.events.findLast(
      (event) => event.type === 'node-state' && event.node === node && !isLive(event.after) && isLive(event.before)
    )
  }

  /** When a node became live. */
  #came(node: Id): Recorded | undefined {
    return this.#lab.events.findLast(
      (event) => event.type === 'node-state' && event.node === node && isLive(event.after) && !isLive(event.before)
    )
  }

  /** When the node itself adopted the wrong entry or dropped the correct one. */
  #adopted(believes: Id | null, truth: Id | null): Recorded | undefined {
    const turned = (before: readonly Id[], after: readonly Id[]): boolean =>
      (believes !== null && after.includes(believes) && !before.includes(believes)) ||
      (truth !== null && before.includes(truth) && !after.includes(truth))
    return this.#lab.events.findLast((event) => {
      if (event.type === 'predecessor-changed') return event.node === this.#id && turned([event.before], [event.after])
      if (event.type === 'successors-changed') return event.node === this.#id && turned(event.before, event.after)
      return (
        event.type === 'fingers-changed' &&
        event.node === this.#id &&
        turned(
          event.before.map(({ node }) => node),
          event.after.map(({ node }) => node)
        )
      )
    })
  }
}

const isLive = (state: NodeState | null): boolean => state !== null && LIVE_STATES.includes(state)
