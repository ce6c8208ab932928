/** The close-up of the lab's narration, with the parts that move between two of its moments. */
import { type SyntheticEvent, useMemo, useRef } from 'react'
import type { Narration } from '../../../shared/model/schemas/narration'
import type { Id } from '../../../shared/ring/ids'
import { FLIGHT_MS } from '../../../shared/model/slow-motion'
import { stalePointers } from '../../../shared/narration/frame'
import type { CloseUp } from '../../../shared/narration/close-up-types'
import { clickNode } from '../../actions/multi-select'
import { openContextMenu } from '../../actions/window'
import type { Entering } from '../../picture/figure/close-up'
import type { Space } from '../../picture/figure/close-up-layout'
import type { PlacedRing } from '../../picture/figure/ring-model'
import { narrationFigure } from '../../picture/figure/narration-figure'
import type { NarrationLayout } from '../../picture/figure/narration-layout'
import { px } from '../../picture/geometry/polar'
import { Shapes } from '../../picture/shapes'
import { useLab } from '../../state/window/lab'
import { useReducedMotion } from '../../state/window/use-media'
import { useAnimation } from './animator'
import { narrationBackdrop } from './narration-stage'

export interface StagedNarration {
  readonly narration: Narration
  readonly closeUp: CloseUp
  readonly space: Space
  readonly layout: NarrationLayout
}

/** Keeps an event from the ring's own handlers, which would clear the selection. */
export const keep = (event: SyntheticEvent): void => event.stopPropagation()

export function LiveCloseUp({ ring, staged }: { ring: PlacedRing; staged: StagedNarration }) {
  const { narration, closeUp, space, layout } = staged
  const backdrop = useMemo(() => narrationBackdrop(ring, narration, space), [ring, narration, space])
  const { still, entering } = useMemo(() => narrationFigure(closeUp, layout), [closeUp, layout])
  const waiting = stalePointers(narration).map(({ node, kind, ideal }) => (kind === 'successor' ? node : ideal))
  return (
    <g data-testid="live-close-up" data-beat={narration.beat.kind}>
      <g pointerEvents="none">
        <Shapes shapes={backdrop} />
        <Shapes shapes={still} />
        <Shapes shapes={entering.flatMap(({ shapes, isKey }) => (isKey === true ? [] : shapes))} />
        {narration.push === null ? null : (
          <ArrivingKeys chips={entering.filter(({ isKey }) => isKey)} sentMs={narration.push.sentMs} />
        )}
      </g>
      {narration.nodes.map(({ id }, i) => (
        <g key={id} transform={`translate(${px(layout.xs[i] ?? 0)},${px(layout.y)})`}>
          {waiting.includes(id) ? <Countdown node={id} r={layout.r - 3} /> : null}
          <circle
            className="slow-target"
            data-close-up={id}
            data-selected={ring.model.selected === id || undefined}
            r={layout.r + 1}
            onClick={(event) => {
              keep(event)
              clickNode(id, event, 'ring')
            }}
            onContextMenu={(event) => {
              keep(event)
              event.preventDefault()
              openContextMenu({ kind: 'node', id }, { x: event.clientX, y: event.clientY })
            }}
          />
        </g>
      ))}
    </g>
  )
}

/** The named keys appear at their new holder as the push that carries them draws near. */
function ArrivingKeys({ chips, sentMs }: { chips: readonly Entering[]; sentMs: number }) {
  const group = useRef<SVGGElement>(null)
  const isStill = useReducedMotion()
  useAnimation((slowMs) => {
    const share = isStill ? 1 : Math.min(1, Math.max(0, (slowMs - sentMs) / FLIGHT_MS))
    group.current?.setAttribute('opacity', (share ** 3).toFixed(2))
  })
  return (
    <g ref={group} data-testid="arriving-keys">
      <Shapes shapes={chips.flatMap(({ shapes }) => shapes)} />
    </g>
  )
}

/** An arc that runs out when the node stabilizes. */
function Countdown({ node, r }: { node: Id; r: number }) {
  const dueMs = useLab((lab) => lab.stabilizeAt?.[node])
  const periodMs = useLab((lab) => lab.settings.stabilizeIntervalMs)
  const arc = useRef<SVGCircleElement>(null)
  useAnimation((slowMs) => {
    const dashes = `${Math.min(1, Math.max(0, (dueMs ?? 0) - slowMs) / periodMs).toFixed(2)} 1`
    if (arc.current?.getAttribute('stroke-dasharray') !== dashes) arc.current?.setAttribute('stroke-dasharray', dashes)
  })
  return dueMs === undefined ? null : (
    <circle ref={arc} className="slow-countdown" r={r} pathLength={1} transform="rotate(-90)" />
  )
}
