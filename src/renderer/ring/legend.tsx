import * as Ariakit from '@ariakit/react'
import { Info } from 'lucide-react'
import { NodeGlyph } from '../glyphs/node-glyph'
import { shortId } from '../../shared/ids'
import { useLab, usePreference } from '../state/lab'
import { virtualNodesShown } from '../state/machines'
import { unwritableArcs } from '../state/writers'
import type { NodeStatus } from '../text/node-status'
import type { KeyState } from './visible-keys/sight-key'
import { litArc } from './figure/focus'
import { isHandingOver, type PlacedRing } from './figure/ring-model'

/** What a glyph is called, and what it means; in the order in which they are explained. */
const LOOKS: readonly (readonly [NodeStatus, word: string, meaning: string])[] = [
  ['crashed', 'Crashed', 'It stopped at once, and told nobody'],
  ['hung', 'Frozen', 'It accepts requests and never answers'],
  ['joining', 'Joining', 'It takes over the keys of its arc'],
  ['leaving', 'Leaving', 'It hands its keys over, then stops'],
  ['left', 'Left', 'It handed its keys over and stopped'],
  ['behind', 'Behind', 'Its neighbours are other ones than it believes'],
  ['settling', 'Fingers settling', 'Its shortcuts are not up to date yet; lookups take longer'],
  ['flawed', 'Flawed stranger', 'No node of ours, and it does something wrong'],
  ['stranger', 'Stranger', 'No node of ours'],
  ['running', 'Node', 'A server that runs and knows its neighbours']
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

const BARS: Explained = ['bars', 'Keys', 'The longer the bar, the more keys lie there']

/** Single keys, by where they are. */
const KEYS: readonly (readonly [KeyState, Explained])[] = [
  ['held', ['single', 'Key', 'A key at its place']],
  ['waiting', ['waiting', 'Key that waits to move', 'It will lie on another node']],
  ['arrived', ['arrived', 'Key that arrived', 'It lies on its new node']],
  ['astray', ['astray', 'Key not at its owner', 'It lies where it does not belong']]
]

/** What is drawn besides the nodes. */
function marksOf(ring: PlacedRing, isDark: boolean, isKept: boolean, hasMachine: boolean): readonly Explained[] {
  const { model } = ring
  const marks: Explained[] = []
  if (hasMachine) marks.push(['machine', 'Places of one machine', 'They come and go together'])
  if (isDark) marks.push(['dark', 'Nobody can write here', 'Too few copies of these keys are within reach'])
  if (model.sight?.keys != null) {
    const states = new Set(model.sight.keys.map(({ state }) => state))
    return [...marks, ...KEYS.filter(([state]) => states.has(state)).map(([, mark]) => mark)]
  }
  if (model.sides !== undefined && model.sides.length > 0)
    return [...marks, ['split', 'Nothing gets across', 'No message of one side reaches the other'], BARS]
  if (isHandingOver(model))
    marks.push(
      ['arc', 'Changes hands', 'Another node will answer for these keys'],
      ['flight', 'Key on its way', 'From the node that has it to the one that will']
    )
  else if (model.lookup !== null)
    marks.push(
      ['hop', 'Step, in order', 'Who was asked, one after the other'],
      ['key', 'The key', 'And its way to its owner']
    )
  else marks.push(...marksOfArc(ring), ...marksOfPointers(ring))
  if (model.moves.length > 0 && !isHandingOver(model))
    marks.push(['flight', 'Copy on its way', 'To a node that keeps it for its owner'])
  if (isKept && model.selected !== null) marks.push(['kept', 'Copies it keeps', 'Arcs of which it has a copy'])
  return model.layers.keys ? [...marks, BARS] : marks
}

function marksOfArc(ring: PlacedRing): readonly Explained[] {
  const lit = litArc(ring)
  if (lit === null) return []
  const { live, node } = lit.end
  return live
    ? [['owned', `Owned by ${shortId(node.id)}`, 'It answers for the keys that lie here']]
    : [['owned', 'Served by the next node', `It answers in the place of ${shortId(node.id)}`]]
}

/** What the selected node knows, as far as it is drawn. */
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
    marks.push(['finger', 'Finger', 'A shortcut that it knows'])
  if (layers.successors || layers.predecessors)
    marks.push(['neighbour', 'Neighbour', 'The next node, or the one before'])
  if (known.some((id) => byId.get(id)?.live === false))
    marks.push(['stale', 'Stale pointer', 'It names a node that is gone'])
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

const NOBODY: ReadonlySet<string> = new Set()
const ROW_PX = 20
const WIDTH_PX = 150

/** What the picture is made of, as far as it is there; behind a button where the ring leaves no room. */
export function Legend({ ring }: { ring: PlacedRing }) {
  const isDark = useLab((lab) => unwritableArcs(lab.nodes).length > 0)
  const isKept = usePreference('layers').copies
  const { selected, chosen = NOBODY, lookup, moves } = ring.model
  const hasMachine = useLab((lab) => virtualNodesShown(lab.nodes, selected, chosen).length > 0)
  const marks = marksOf(ring, isDark, isKept, hasMachine && lookup === null && moves.length === 0)
  const glyphs = new Set(ring.nodes.map(({ glyph }) => glyph))
  const isSplit = (ring.model.sides ?? []).length > 0
  // On the sides of a split everybody is behind, and has the colour of its side instead.
  const looks = LOOKS.filter(([look]) => glyphs.has(look) && !(isSplit && look === 'behind'))
  const list = (
    <ul className="legend-list">
      {looks.map(([look, word, meaning]) => (
        <li key={look} title={meaning}>
          <span className="legend-mark">
            <NodeGlyph status={look} size={11} />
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
  if (hasRoom(ring, looks.length + marks.length)) return <div className="legend">{list}</div>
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

/** Whether the upper right corner of so many rows stays clear of the ring's labels. */
function hasRoom({ frame }: PlacedRing, rows: number): boolean {
  const corner = { x: frame.from + 12 + WIDTH_PX, y: frame.height - 12 - rows * ROW_PX }
  const away = Math.hypot(corner.x - frame.centre.x, corner.y - frame.centre.y)
  return corner.y > frame.height / 2 && (away > frame.labelLine || frame.zoom > 1)
}
