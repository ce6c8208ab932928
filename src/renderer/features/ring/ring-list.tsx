import { type KeyboardEvent, memo, useEffect, useRef } from 'react'
import { entryLabel } from '../../../shared/model/padding'
import { nodeLabel, type Id } from '../../../shared/ring/ids'
import { useNow } from '../../state/window/use-now'
import { isPadding, shownLab, windowStore } from '../../state/window/lab'
import { choose, clickNode } from '../../actions/multi-select'
import { NO_CHOICE, extended } from '../../state/model/multi-select'
import { openContextMenu } from '../../actions/window'
import type { BehindView } from '../../../shared/model/types'
import { count } from '../../../shared/util/words'
import { isForeign, type RingMember, membersOf } from '../../state/model/members'
import { stateWord } from '../../state/text/node-status'
import { isMarked, type PlacedNode, type PlacedRing } from '../../picture/figure/ring-model'
import { isProgramNode, predecessorOf } from '../../state/model/program-node'

const STEPS: Record<string, number | undefined> = { ArrowDown: 1, ArrowRight: 1, ArrowUp: -1, ArrowLeft: -1 }

/** The ring as a list, for screen readers and keyboard navigation in ring order. The picture shows the focus. */
export const RingList = memo(function RingList(props: {
  ring: PlacedRing
  active: Id | null
  onActive: (id: Id | null) => void
  /** A node's screen position, for its context menu. */
  pointOf: (id: Id) => { x: number; y: number }
}) {
  const { ring, active, onActive, pointOf } = props
  const { nodes, model } = ring
  const at = Math.max(
    0,
    nodes.findIndex(({ node }) => node.id === (active ?? model.selected))
  )
  const list = useRef<HTMLUListElement>(null)
  const current = nodes[at]
  // Key counts change faster than the user can read, so refresh them once a second.
  useNow(1000)
  const keys = keysByNode()
  // A node that went away must not keep the focus.
  useEffect(() => {
    if (active !== null && !ring.byId.has(active)) onActive(null)
  }, [active, ring, onActive])
  if (current === undefined) return null

  return (
    <ul
      ref={list}
      className="unseen"
      role="listbox"
      aria-multiselectable
      tabIndex={0}
      aria-label="Nodes in ring order"
      aria-activedescendant={`ring-${current.node.id}`}
      onKeyDown={(event) => onKey(event, { ring, current, at, onActive, pointOf })}
      onFocus={() => list.current?.matches(':focus-visible') === true && onActive(current.node.id)}
      onBlur={() => onActive(null)}
      data-testid="ring-list"
    >
      {nodes.map((placed) => (
        <Item
          key={placed.node.id}
          {...itemOf(placed, model.behind.get(placed.node.id), keys.get(placed.node.id) ?? '–')}
          selected={isMarked(model, placed.node.id)}
        />
      ))}
    </ul>
  )
})

interface ListContext {
  ring: PlacedRing
  current: PlacedNode
  at: number
  onActive: (id: Id | null) => void
  pointOf: (id: Id) => { x: number; y: number }
}

/** Arrows move the focus, and with Shift extend the selection. Enter and Space select. */
function onKey(event: KeyboardEvent, list: ListContext): void {
  const { ring, current, at, onActive, pointOf } = list
  const { nodes, model } = ring
  const step = STEPS[event.key]
  const next =
    step !== undefined
      ? nodes[(at + step + nodes.length) % nodes.length]
      : event.key === 'Home'
        ? nodes[0]
        : event.key === 'End'
          ? nodes.at(-1)
          : undefined
  if (next !== undefined) {
    onActive(next.node.id)
    if (event.shiftKey)
      choose(
        extended(
          nodes.map(({ node }) => node.id),
          model.chosen ?? NO_CHOICE,
          current.node.id,
          next.node.id
        )
      )
  } else if (event.key === 'Enter' || event.key === ' ') clickNode(current.node.id, event, 'ring')
  else if (event.key === 'ContextMenu' || (event.shiftKey && event.key === 'F10'))
    openContextMenu({ kind: 'node', id: current.node.id }, pointOf(current.node.id))
  else return
  event.preventDefault()
  event.stopPropagation()
}

const keysByNode = (): ReadonlyMap<Id, string> =>
  new Map(membersOf(shownLab(windowStore.get())).map((node) => [node.id, keyWords(node)]))

const keyWords = ({ state, keys, outside }: RingMember): string =>
  state === 'crashed' || state === 'left' || isForeign(state) ? '–' : outside === true ? '?' : count(keys)

/** "8fb0, port 50060, running, keys 6, successor 9521, predecessor 82fb". */
function itemOf({ node }: PlacedNode, behind: BehindView | undefined, keys: string): { id: Id; words: string } {
  const { id, address, successors } = node
  const predecessor = predecessorOf(node)
  const port = isProgramNode(node) ? '' : `, port ${address.slice(address.lastIndexOf(':') + 1)}`
  const next = successors[0] === undefined ? 'none' : entryLabel(successors[0], isPadding)
  const words = `${nodeLabel(id)}${port}, ${stateWord(node, behind)}, keys ${keys}, successor ${next}, predecessor ${predecessor === null ? 'none' : nodeLabel(predecessor)}`
  return { id, words }
}

const Item = memo(function Item({ id, words, selected }: { id: Id; words: string; selected: boolean }) {
  return (
    <li id={`ring-${id}`} role="option" aria-selected={selected}>
      {words}
    </li>
  )
})
