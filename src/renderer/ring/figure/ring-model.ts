/** What the ring picture is made of, and where its nodes stand: the input of every figure. */
import { type Id, LIVE_STATES_SET, type RingNode } from './ring-node'
import type { BehindView, LookupView, SideView } from '../../../shared/model'
import { discSteps } from '../geometry/discs'
import type { RingFrame } from '../geometry/frame'
import { type Point, pointAt } from '../geometry/polar'
import { shownTurn, type Spacing } from '../geometry/spacing'
import type { Labels, Layers } from '../../state/preferences'
import type { Sight } from '../visible-keys/sight-key'
import { statusOf } from '../../text/node-status'
import type { Glyph } from './glyphs'

/** An arc whose keys are on their way, until a while after they are there. */
export interface MovingArc {
  transfer: string
  cause: 'join' | 'leave' | 'repair'
  from: Id
  to: Id
  /** True turns of the arc (start, end]. */
  start: number
  end: number
  /** Keys that travel, or copies of them. */
  keys: number
  /** The keys are there; the arc stays lit for a moment. */
  ended: boolean
  /** Another node answers for the arc afterwards; otherwise copies travel, and nothing of it is shaded. */
  isHandedOver: boolean
  /** The move whose two nodes are named by what they do. */
  isNarrated: boolean
}

/** `id` took over what `of` answered for. */
export interface Heir {
  id: Id
  of: Id
}

export interface RingModel {
  /** In ring order. */
  nodes: readonly RingNode[]
  behind: ReadonlyMap<Id, BehindView>
  selected: Id | null
  /** Several nodes that are chosen at once; none where it is left out. */
  chosen?: ReadonlySet<Id>
  /** Nodes that hold copies of the selected key; none where it is left out. */
  holders?: ReadonlySet<Id>
  hovered: Id | null
  lookup: LookupView | null
  moves: readonly MovingArc[]
  /** Who answers in the place of a node that just went; null where it is left out. */
  heir?: Heir | null
  /** The sides of a split; none where it is left out. */
  sides?: readonly SideView[]
  layers: Layers
  /** Which nodes are named; as many as fit where it is left out. */
  labels?: Labels
  spacing: Spacing
  density: readonly number[]
  /** Lab time, for the age of a failure. */
  atMs: number
  /** Single keys, where a part of the ring is looked at closely. */
  sight?: Sight | null
  /** Bits of the id space: where the ticks get their names from. */
  bits: number
}

/** A node with its place in the picture. */
export interface PlacedNode {
  node: RingNode
  /** As shown. */
  turn: number
  point: Point
  /** Distance from the centre. */
  distance: number
  r: number
  glyph: Glyph
  live: boolean
}

export interface PlacedRing {
  frame: RingFrame
  model: RingModel
  nodes: readonly PlacedNode[]
  byId: ReadonlyMap<Id, PlacedNode>
}

/** Places every node of the model in the frame. */
export function placeRing(model: RingModel, frame: RingFrame): PlacedRing {
  const turns = model.nodes.map((node) => shownTurn(model.spacing, node.turn))
  const steps = discSteps(turns, frame)
  const nodes = model.nodes.map((node, index): PlacedNode => {
    const turn = turns[index] ?? 0
    const distance = frame.radius + (steps[index] ?? 0)
    const glyph = statusOf(node, model.behind)
    return {
      node,
      turn,
      point: pointAt(frame.centre, distance, turn),
      distance,
      r: glyph === 'running' ? frame.disc : Math.max(frame.disc, 4),
      glyph,
      live: LIVE_STATES_SET.has(node.state)
    }
  })
  return { frame, model, nodes, byId: new Map(nodes.map((placed) => [placed.node.id, placed])) }
}

/** Whether an arc changes its owner: then nothing else is told on the ring. */
export const isHandingOver = ({ moves }: RingModel): boolean => moves.some((move) => move.isHandedOver)

/** Whether a node has the circle of what is selected: as the one, or as one of several. */
export const isMarked = ({ selected, chosen }: RingModel, id: Id): boolean =>
  selected === id || chosen?.has(id) === true

/** Room that a disc takes along a line: its radius, the halo, and the selection circle where there is one. */
export function clearance(ring: PlacedRing, placed: PlacedNode): number {
  return isMarked(ring.model, placed.node.id) ? placed.r + 6 : placed.r + (placed.r < 4 ? 1 : 2)
}
