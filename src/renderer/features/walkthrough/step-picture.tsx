/** The picture of a walkthrough's step, as one drawing or, on a phone, as two. */
import { type ReactNode, useMemo, useRef } from 'react'
import type { Step, Walkthrough } from '../../../shared/walkthrough/types'
import { closeWalkthrough } from '../../actions/player'
import { openContextMenu, selectNode } from '../../actions/window'
import type { PlacedRing } from '../../picture/figure/ring-model'
import { CAPTION_PX, type RingFrame, ringFrame } from '../../picture/geometry/frame'
import { Entrances } from '../../picture/entrances'
import { Shapes } from '../../picture/shapes'
import { usePreference } from '../../state/window/lab'
import { useKeyIds } from '../../state/queries/use-key-ids'
import { type Size, useSize } from '../../state/window/use-media'
import type { Figure } from '../../picture/figure/close-up'
import { hasCloseUp, type LiveStyle, stepCloseUpFigure, stepFigure, stepRingFigure } from './step-figure'

interface StepProps {
  walkthrough: Walkthrough
  step: Step
}

function useLiveStyle(): LiveStyle {
  const keyIds = useKeyIds()
  const spacing = usePreference('spacing')
  return useMemo(() => ({ keyIds, spacing }), [keyIds, spacing])
}

/** The ring with the close-up inside it. `height` is the space above the caption. */
export function WholePicture(props: StepProps & { frame: RingFrame; size: Size; height: number }) {
  const { walkthrough, step, frame, size, height } = props
  const style = useLiveStyle()
  const figure = useMemo(
    () => stepFigure(walkthrough, step, frame, height, style),
    [walkthrough, step, frame, height, style]
  )
  return (
    <Drawing walkthrough={walkthrough} step={step} figure={figure} size={size} testId="close-up">
      {figure.ring === null ? null : <Targets ring={figure.ring} />}
    </Drawing>
  )
}

/** The ring and the close-up in boxes of their own, which the style sheet arranges. */
export function SplitPicture(props: StepProps) {
  return (
    <>
      <RingBox {...props} />
      {hasCloseUp(props.step.scene) ? <CloseUpBox {...props} /> : null}
    </>
  )
}

function RingBox({ walkthrough, step }: StepProps) {
  const box = useRef<HTMLDivElement>(null)
  const size = useSize(box)
  const style = useLiveStyle()
  const figure = useMemo(() => {
    if (size === null || size.height === 0) return null
    const frame = ringFrame(size.width, size.height + CAPTION_PX, step.nodes.length)
    return stepRingFigure(walkthrough, step, frame, style)
  }, [walkthrough, step, size, style])
  return (
    <div ref={box} className="step-ring">
      {size === null || figure === null ? null : (
        <Drawing walkthrough={walkthrough} step={step} figure={figure} size={size} testId="step-ring">
          <Targets ring={figure.ring} />
        </Drawing>
      )}
    </div>
  )
}

function CloseUpBox({ walkthrough, step }: StepProps) {
  const box = useRef<HTMLDivElement>(null)
  const size = useSize(box)
  const figure = useMemo(() => (size === null ? null : stepCloseUpFigure(step, size.width, size.height)), [step, size])
  return (
    <div ref={box} className="step-close-up">
      {size === null || figure === null ? null : (
        <Drawing walkthrough={walkthrough} step={step} figure={figure} size={size} testId="close-up" />
      )}
    </div>
  )
}

function Drawing(props: StepProps & { figure: Figure; size: Size; testId: string; children?: ReactNode }) {
  const { walkthrough, step, figure, size, testId, children } = props
  return (
    <svg className="ring-svg" data-testid={testId} width={size.width} height={size.height} aria-hidden="true">
      <Shapes shapes={figure.still} />
      <Entrances entering={figure.entering} scene={`${walkthrough.fromMs} ${step.id}`} />
      {children}
    </svg>
  )
}

/** A click on a node returns to the live ring, as if the walkthrough had not been there. */
function Targets({ ring }: { ring: PlacedRing }) {
  return ring.nodes.map(({ node: { id }, point }) => (
    <circle
      key={id}
      className="target"
      data-target={id}
      cx={point.x}
      cy={point.y}
      r={10}
      onClick={() => {
        closeWalkthrough()
        selectNode(id)
      }}
      onContextMenu={(event) => {
        event.preventDefault()
        closeWalkthrough()
        openContextMenu({ kind: 'node', id }, { x: event.clientX, y: event.clientY })
      }}
    />
  ))
}
