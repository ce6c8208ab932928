import * as Ariakit from '@ariakit/react'
import { Info } from 'lucide-react'
import { NodeGlyph } from '../glyphs/node-glyph'
import { nodeLabel } from '../../shared/ids'
import { useLab, usePreference } from '../state/lab'
import { virtualNodesShown } from '../state/machines'
import { unwritableArcs } from '../state/writers'
import type { NodeStatus } from '../text/node-status'
import type { KeyState } from './visible-keys/sight-key'
import { litArc } from './figure/focus'
import { isHandingOver, type PlacedRing } from './figure/ring-model'

/** The name and meaning of each glyph, in legend order. */
const STATUSES: readonly (readonly [NodeStatus, word: string, meaning: string])[] = [
  ['crashed', 'Crashed', 'It stopped without warning'],
  ['hung', 'Hung', 'It accepts requests but never answers'],
  ['joining', 'Joining', 'It is taking over the keys in its range'],
  ['leaving', 'Leaving', 'It hands over its keys, then stops'],
  ['left', 'Left', 'It handed over its keys and stopped'],
  ['behind', 'Behind', 'Its neighbour pointers are out of date'],
  ['settling', 'Fingers settling', 'Its fingers are out of date, so lookups take longer'],
  ['flawed', 'Faulty foreign node', 'Another program’s node that violates the protocol'],
  ['stranger', 'Foreign node', 'Another program’s node'],
  ['running', 'Node', 'A running server that knows its neighbours']
]

type Mark =
  | 'owned'
  | 'finger'
  | 'neighbour'
  | 'stale'
  | 'hop'
  | 'key'
  | 'arc'
  | 'flight'
  | 'bars'
  | 'single'
  | 'waiting'
  | 'arrived'
  | 'astray'
  | 'dark'
  | 'kept'
  | 'split'
  | 'machine'

type Explained = readonly [Mark, word: string, meaning: string]

const BARS: Explained = ['bars', 'Keys', 'A longer bar means more keys']

/** The legend entries for individual keys, by state. */
const KEYS: readonly (readonly [KeyState, Explained])[] = [
  ['held', ['single', 'Key', 'A key stored at its owner']],
  ['waiting', ['waiting', 'Key waiting to move', 'It will move to another node']],
  ['arrived', ['arrived', 'Key that arrived', 'It is on its new node']],
  ['astray', ['astray', 'Key not at its owner', 'It is stored on the wrong node']]
]

/** The legend entries for everything except nodes. */
function marksOf(ring: PlacedRing, isDark: boolean, showsCopies: boolean, hasMachine: boolean): readonly Explained[] {
  const { model } = ring
  const marks: Explained[] = []
  if (hasMachine) marks.push(['machine', 'Virtual nodes', 'They share a machine, and start and stop together'])
  if (isDark) marks.push(['dark', 'Cannot be written', 'Too few copies of these keys are reachable'])
  if (model.sight?.keys != null) {
    const states = new Set(model.sight.keys.map(({ state }) => state))
    return [...marks, ...KEYS.filter(([state]) => states.has(state)).map(([, mark]) => mark)]
  }
  if (model.sides !== undefined && model.sides.length > 0)
    return [...marks, ['split', 'Partition', 'No messages pass between the sides'], BARS]
  if (isHandingOver(model))
    marks.push(
      ['arc', 'Changing owner', 'Another node will serve these keys'],
      ['flight', 'Key in transit', 'From its old node to its new one']
    )
  else if (model.lookup !== null)
    marks.push(
      ['hop', 'Hop, in order', 'The nodes that were asked, in order'],
      ['key', 'The key', 'And the arc to its owner']
    )
  else marks.push(...marksOfArc(ring), ...marksOfPointers(ring))
  if (model.moves.length > 0 && !isHandingOver(model))
    marks.push(['flight', 'Copy in transit', 'To a node that stores it for the owner'])
  if (showsCopies && model.selected !== null) marks.push(['kept', 'Copies it holds', 'Ranges that it holds copies of'])
  return model.layers.keys ? [...marks, BARS] : marks
}

function marksOfArc(ring: PlacedRing): readonly Explained[] {
  const lit = litArc(ring)
  if (lit === null) return []
  const { live, node } = lit.end
  return live
    ? [['owned', `Owned by ${nodeLabel(node.id)}`, 'It serves the keys in this range']]
    : [['owned', 'Served by the next node', `It took over from ${nodeLabel(node.id)}`]]
}

/** The legend entries for the selected node's visible pointers. */
function marksOfPointers({ model, byId }: PlacedRing): readonly Explained[] {
  const placed = byId.get(model.selected ?? '')
  if (placed?.live !== true) return []
  const { layers } = model
  const { predecessor, successors, fingers } = placed.node
  const known = [
    ...(layers.predecessors ? [predecessor] : []),
    ...(layers.successors ? successors : []),
    ...(layers.fingers ? fingers.map(({ node }) => node) : [])
  ]
  const marks: Explained[] = []
  if (layers.fingers && fingers.some(({ node }) => node !== successors[0]))
    marks.push(['finger', 'Finger', 'A shortcut across the ring'])
  if (layers.successors || layers.predecessors) marks.push(['neighbour', 'Neighbour', 'Its successor or predecessor'])
  if (known.some((id) => byId.get(id)?.live === false))
    marks.push(['stale', 'Stale pointer', 'It points to a node that is gone'])
  return marks
}

const MARKS: Record<Mark, { className: string; d?: string; fill?: string; circle?: boolean }> = {
  owned: { className: 'mark-owned', d: 'M0 7H22' },
  finger: { className: 'mark-finger', d: 'M0 10Q11 0 22 10' },
  neighbour: { className: 'mark-neighbour', d: 'M0 7H21M17 3.5L21 7L17 10.5' },
  stale: { className: 'mark-stale', d: 'M0 7H22' },
  hop: { className: 'mark-hop', d: 'M0 7H14', fill: 'M22 7L13 2.5V11.5Z' },
  key: { className: 'mark-key', d: 'M4 7H22', fill: 'M5 2L10 7L5 12L0 7Z' },
  arc: { className: 'mark-arc', d: 'M0 7H22' },
  flight: { className: 'mark-flight', d: 'M0 7H22', circle: true },
  single: { className: 'mark-single', fill: 'M11 3L15 7L11 11L7 7Z' },
  waiting: { className: 'mark-waiting', d: 'M11 3L15 7L11 11L7 7Z' },
  arrived: { className: 'mark-arrived', fill: 'M11 3L15 7L11 11L7 7Z' },
  astray: { className: 'mark-astray', d: 'M11 3L15 7L11 11L7 7Z' },
  dark: { className: 'mark-dark', d: 'M0 7H22' },
  kept: { className: 'mark-kept', d: 'M0 7H22' },
  split: { className: 'mark-split', d: 'M0 7H22' },
  machine: { className: 'mark-machine', d: 'M0 7H14', circle: true },
  bars: { className: 'mark-bars', fill: 'M1 13V10H5V13ZM7 13V4H11V13ZM13 13V8H17V13ZM19 13V11H22V13Z' }
}

function MarkIcon({ mark }: { mark: Mark }) {
  const { className, d, fill, circle } = MARKS[mark]
  return (
    <svg className={`legend-mark ${className}`} width="22" height="14" aria-hidden="true">
      {d === undefined ? null : <path className="stroke" d={d} />}
      {fill === undefined ? null : <path className="fill" d={fill} />}
      {circle ? <circle className="fill" cx="11" cy="7" r="4" /> : null}
    </svg>
  )
}

const NO_NODES: ReadonlySet<string> = new Set()
const ROW_PX = 20
const WIDTH_PX = 150

/** Explains the marks that are currently drawn. It collapses into a button when space is short. */
export function Legend({ ring }: { ring: PlacedRing }) {
  const isDark = useLab((lab) => unwritableArcs(lab.nodes).length > 0)
  const showsCopies = usePreference('layers').copies
  const { selected, chosen = NO_NODES, lookup, moves } = ring.model
  const hasMachine = useLab((lab) => virtualNodesShown(lab.nodes, selected, chosen).length > 0)
  const marks = marksOf(ring, isDark, showsCopies, hasMachine && lookup === null && moves.length === 0)
  const glyphs = new Set(ring.nodes.map(({ glyph }) => glyph))
  const isSplit = (ring.model.sides ?? []).length > 0
  // In a partition every node is behind, and is drawn in the colour of its side instead.
  const statuses = STATUSES.filter(([status]) => glyphs.has(status) && !(isSplit && status === 'behind'))
  const list = (
    <ul className="legend-list">
      {statuses.map(([status, word, meaning]) => (
        <li key={status} title={meaning}>
          <span className="legend-mark">
            <NodeGlyph status={status} size={11} />
          </span>
          {word}
        </li>
      ))}
      {marks.map(([mark, word, meaning]) => (
        <li key={mark} title={meaning}>
          <MarkIcon mark={mark} />
          {word}
        </li>
      ))}
    </ul>
  )
  if (fits(ring, statuses.length + marks.length)) return <div className="legend">{list}</div>
  return (
    <Ariakit.PopoverProvider placement="top-start">
      <Ariakit.PopoverDisclosure className="button over legend">
        <Info size={14} strokeWidth={2} aria-hidden="true" />
        Legend
      </Ariakit.PopoverDisclosure>
      <Ariakit.Popover className="menu legend-popover" gutter={4} portal unmountOnHide aria-label="Legend">
        {list}
      </Ariakit.Popover>
    </Ariakit.PopoverProvider>
  )
}

/** Whether the top right corner of a legend with this many rows clears the ring's labels. */
function fits({ frame }: PlacedRing, rows: number): boolean {
  const corner = { x: frame.from + 12 + WIDTH_PX, y: frame.height - 12 - rows * ROW_PX }
  const away = Math.hypot(corner.x - frame.centre.x, corner.y - frame.centre.y)
  return corner.y > frame.height / 2 && (away > frame.labelLine || frame.zoom > 1)
}
