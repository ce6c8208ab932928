/** The SVG layers of a non-empty ring. Each is rebuilt only when its inputs change. */
import { memo, useLayoutEffect, useMemo, useRef } from 'react'
import type { Id } from '../../../../shared/ids'
import { setCanvasMarkup } from '../../../picture/export/svg-of-element'
import { axisFigure, emptyAxisFigure } from '../../../picture/figure/axis'
import { barsFigure, ringBars } from '../../../picture/figure/bars'
import { ownedFigure, pointersFigure } from '../../../picture/figure/focus'
import { linkFigure } from '../../../picture/figure/links'
import { movesFigure } from '../../../picture/figure/moves'
import { ringLabels } from '../../../picture/figure/ring-labels'
import { sidesFigure } from '../../../picture/figure/sides'
import type { PlacedRing } from '../../../picture/figure/ring-model'
import { type Palette, shapesMarkup } from '../../../picture/figure/standalone'
import { overlayBoxes } from '../../../picture/geometry/obstacles'
import { keyMarks } from '../../../picture/sight'
import { usePixelRatio } from '../../../state/use-media'
import { cleared, drawBars, drawKeys, marksFigure } from '../../../picture/canvas'
import { LabelLayer, LeaderLayer } from './label-layer'
import { LookupLayer } from '../../../widgets/lookup-layer'
import { NodeLayer } from './node-layer'
import { Shapes } from '../../../picture/shapes'

/** Memoizes `make` on `parts`, the parts of the ring that it reads. */
function useMade<T>(make: () => T, parts: readonly unknown[]): T {
  const cached = useRef<{ parts: readonly unknown[]; made: T } | null>(null)
  if (cached.current === null || parts.some((part, index) => part !== cached.current?.parts[index]))
    cached.current = { parts, made: make() }
  return cached.current.made
}

/** Layers of a ring with nodes, back to front. */
export const RingLayers = memo(function RingLayers(props: { ring: PlacedRing; focused: Id | null }) {
  const { ring, focused } = props
  const { frame, model } = ring
  const { nodes, behind, selected, chosen, hovered, lookup, moves, layers, spacing, bits, atMs } = model
  const axis = useMemo(() => axisFigure(frame, spacing, bits), [frame, spacing, bits])
  const layout = [nodes, behind, spacing, frame] as const
  const split = useMade(() => sidesFigure(ring), [...layout, model.sides])
  const links = useMade(() => linkFigure(ring), [...layout, layers, model.sides])
  const owned = useMade(() => ownedFigure(ring), [...layout, layers, selected ?? hovered, lookup, moves, model.sides])
  const lit = useMade(() => movesFigure(ring), [...layout, moves, selected])
  const pointers = useMade(
    () => pointersFigure(ring),
    [...layout, layers, selected, chosen, lookup, moves, model.sides]
  )
  const labels = useMade(
    () => ringLabels(ring, overlayBoxes(frame)),
    [...layout, model.labels, model.keyIds, selected, hovered, lookup, moves, model.sides, atMs]
  )
  return (
    <>
      <Shapes shapes={split} />
      <Shapes shapes={owned.sector} />
      <Shapes shapes={lit.sector} />
      <Shapes shapes={axis} />
      <LeaderLayer labels={labels} />
      <Shapes shapes={links} />
      <Shapes shapes={owned.line} />
      <Shapes shapes={lit.line} />
      <Shapes shapes={pointers} />
      <LookupLayer ring={ring} />
      <NodeLayer ring={ring} focused={focused} />
      <LabelLayer labels={labels} />
    </>
  )
})

/** The dashed ring before the first node. */
export function EmptyRing({ ring }: { ring: PlacedRing }) {
  const shapes = useMemo(() => emptyAxisFigure(ring.frame), [ring.frame])
  return <Shapes shapes={shapes} />
}

/** Key bars on a separate canvas, redrawn only when keys, arcs, theme or size change. */
export function KeysCanvas({ ring, palette }: { ring: PlacedRing; palette: Palette }) {
  const canvas = useRef<HTMLCanvasElement>(null)
  const { frame, model } = ring
  const { nodes, density, layers, selected, lookup, moves, spacing } = model
  const { sight } = model
  const ratio = usePixelRatio()
  const bars = useMade(
    () => ringBars(ring),
    [...[frame, nodes, density, layers, selected ?? model.hovered, lookup, moves, spacing, sight]]
  )
  const marks = useMade(() => keyMarks(ring), [frame, layers, spacing, sight])
  useLayoutEffect(() => {
    const context = canvas.current === null ? null : cleared(canvas.current, frame.width, frame.height)
    if (context === null) return
    drawBars(context, frame, bars, palette)
    drawKeys(context, marks, palette)
  }, [bars, marks, frame, palette, ratio])
  useLayoutEffect(() => {
    if (canvas.current !== null)
      setCanvasMarkup(canvas.current, () => shapesMarkup([...barsFigure(ring), ...marksFigure(marks)], palette))
  }, [ring, marks, palette])
  return (
    <canvas
      ref={canvas}
      className="ring-canvas"
      data-testid="ring-keys"
      data-single={sight?.keys?.length}
      aria-hidden="true"
    />
  )
}
