/** Pointer handling for the ring: hover, selection, lasso, menus and placing. One listener serves the whole picture. */
import { type MouseEvent, type PointerEvent, type RefObject, useMemo, useRef, useState } from 'react'
import type { Id } from '../../../shared/ring/ids'
import { keysAt } from '../../state/queries/typed-label'
import { readOnlyReason, windowStore } from '../../state/window/lab'
import { addNode } from '../../actions/lab'
import { pickOnRing, wantedOnRing } from '../../state/stage/quiz-pick'
import { choose, clickNode } from '../../actions/multi-select'
import { hover, openContextMenu, select, selectKey, toast } from '../../actions/window'
import type { PlacedRing } from '../../picture/figure/ring-model'
import type { Point } from '../../picture/geometry/polar'
import { fromWindow } from '../../picture/geometry/stage-scale'
import { beginLasso, endLasso, extendLasso, isLassoArmed, nodesInside, useLassoArmed } from '../../actions/lasso'
import { setPlacing, usePlacing } from '../../state/stage/place-mode'
import { idAt, keyLabelAt, nodeAt, onRing } from './ring-pointer'
import { keyMarkAt, keyMarks, type KeyMark } from '../../picture/sight'

export interface PointerHandlers {
  onPointerDown: (event: PointerEvent) => void
  onPointerMove: (event: PointerEvent) => void
  onPointerUp: (event: PointerEvent) => void
  onPointerCancel: () => void
  onPointerLeave: () => void
  onClick: (event: MouseEvent) => void
  onDoubleClick: () => void
  onContextMenu: (event: MouseEvent) => void
}

/** The pointer handlers, what the pointer is over (for the cursor), and the ghost's position. */
export function usePointer(
  svg: RefObject<SVGSVGElement | null>,
  ring: PlacedRing
): {
  handlers: PointerHandlers
  over: 'node' | 'ring' | 'stage' | 'placing' | 'lasso'
  ghost: Point | null
  key: KeyMark | null
} {
  const placing = usePlacing()
  const [over, setOver] = useState<'node' | 'ring' | 'stage'>('stage')
  const [ghost, setGhost] = useState<Point | null>(null)
  const [key, setKey] = useState<KeyMark | null>(null)
  const lassoArmed = useLassoArmed()
  // The click that ends a lasso must not select what is under it.
  const drawn = useRef(false)
  // Where a double click would add a node. Its first click decides, because it may move the ring by opening a panel.
  const freeId = useRef<Id | null>(null)
  const latest = useRef(ring)
  latest.current = ring
  const handlers = useMemo(() => {
    const pointOf = (event: MouseEvent): Point => fromWindow(svg.current, { x: event.clientX, y: event.clientY })
    return {
      ...lassoHandlers({ pointOf, latest, drawn, placing }),
      onPointerMove: (event: PointerEvent) => {
        const point = pointOf(event)
        if (extendLasso(point)) return
        const node = nodeAt(latest.current, point)
        hover(node?.node.id ?? null)
        const mark = node === null ? keyAt(latest.current, point) : null
        setKey((before) => (before?.key === mark?.key && before?.state === mark?.state ? before : mark))
        const isOnTarget = (node ?? mark ?? keyLabelAt(latest.current, point)) !== null
        setOver(isOnTarget ? 'node' : onRing(latest.current, point) ? 'ring' : 'stage')
        setGhost(placing ? point : null)
      },
      onPointerLeave: () => {
        hover(null)
        setKey(null)
        setGhost(null)
      },
      onClick: (event: MouseEvent) => {
        if (event.detail > 1) return
        freeId.current = null
        if (drawn.current) return void (drawn.current = false)
        const point = pointOf(event)
        const id = idAt(latest.current, point)
        if (wantedOnRing() === 'place') return pickOnRing(id)
        if (placing) return place(id)
        if (wantedOnRing() === null && nodeAt(latest.current, point) === null && onRing(latest.current, point))
          freeId.current = id
        selectAt(latest.current, point, event)
      },
      onDoubleClick: () => {
        if (freeId.current !== null) place(freeId.current)
      },
      onContextMenu: (event: MouseEvent) => {
        event.preventDefault()
        const point = pointOf(event)
        const at = { x: event.clientX, y: event.clientY }
        const node = nodeAt(latest.current, point)
        const mark = node === null ? keyAt(latest.current, point) : null
        if (node !== null) openContextMenu({ kind: 'node', id: node.node.id }, at)
        else if (mark !== null) openContextMenu({ kind: 'key', key: mark.key }, at)
        else if (onRing(latest.current, point)) openContextMenu({ kind: 'arc', id: idAt(latest.current, point) }, at)
      }
    }
  }, [svg, placing])
  return { handlers, over: placing ? 'placing' : lassoArmed ? 'lasso' : over, ghost: placing ? ghost : null, key }
}

/** Dragging with Shift or an armed lasso draws a line. Releasing selects the nodes inside. */
function lassoHandlers(on: {
  pointOf: (event: MouseEvent) => Point
  latest: RefObject<PlacedRing>
  drawn: RefObject<boolean>
  placing: boolean
}): Pick<PointerHandlers, 'onPointerDown' | 'onPointerUp' | 'onPointerCancel'> {
  return {
    onPointerDown: (event) => {
      on.drawn.current = false
      if (on.placing || event.button !== 0 || !(event.shiftKey || isLassoArmed())) return
      event.currentTarget.setPointerCapture(event.pointerId)
      beginLasso(on.pointOf(event))
    },
    onPointerUp: () => {
      const line = endLasso()
      if (line === null) return
      on.drawn.current = true
      choose(nodesInside(on.latest.current, line))
    },
    onPointerCancel: () => void endLasso()
  }
}

const keyAt = (ring: PlacedRing, point: Point): KeyMark | null =>
  ring.model.sight?.keys == null ? null : keyMarkAt(keyMarks(ring), point)

/** Selects the node or key at the point, or else clears the selection. */
function selectAt(ring: PlacedRing, point: Point, event: MouseEvent): void {
  const node = nodeAt(ring, point)
  const mark = node === null ? keyAt(ring, point) : null
  const labelled = keyLabelAt(ring, point)
  if (node !== null) clickNode(node.node.id, event, 'ring')
  else if (labelled !== null) void selectKeyAt(labelled)
  else if (mark !== null) selectKey(mark.key, mark.id)
  else if (windowStore.get().selection !== null || windowStore.get().chosen.size > 0) select(null)
}

/** Selects the key that a label names: the key of the displayed request, a followed key, or else the first stored key with that id. */
async function selectKeyAt(id: Id): Promise<void> {
  const { shownLookup, live } = windowStore.get()
  const followed = live.followed?.find((one) => one.id === id)?.key
  const key = (shownLookup?.target === id ? shownLookup.key : null) ?? followed ?? (await keysAt(id))[0]
  if (key !== undefined) selectKey(key, id)
}

function place(id: Id): void {
  setPlacing(false)
  const reason = readOnlyReason(windowStore.get())
  if (reason !== null) return toast('warn', reason)
  void addNode({ id })
}
