import { memo } from 'react'
import {
  labelFigure,
  type LabelInput,
  leaderFigure,
  type RingLabel,
  ringLabels
} from '../../../picture/figure/ring-labels'
import type { PlacedRing } from '../../../picture/figure/ring-model'
import { Shapes } from '../../../picture/shapes'
import { shallowEqual } from '../../../ui/store'

interface LabelProps {
  label: RingLabel
}

/** The fields that decide what a label and its leader look like. */
function drawnFields({
  place: { box, middle, side, leader },
  name,
  role,
  note,
  tone,
  noteTone,
  bold,
  litLeader
}: RingLabel) {
  const points = [box, middle, ...leader].flatMap(({ x, y }) => [x, y])
  return [name, role, note, tone, noteTone, bold, litLeader, side, box.width, ...points]
}

const drawsSame = (a: LabelProps, b: LabelProps): boolean => shallowEqual(drawnFields(a.label), drawnFields(b.label))

const Leader = memo(function Leader({ label }: LabelProps) {
  return <Shapes shapes={[leaderFigure(label)]} />
}, drawsSame)

const Label = memo(function Label({ label }: LabelProps) {
  return (
    <g data-label={label.id}>
      <Shapes shapes={labelFigure(label)} />
    </g>
  )
}, drawsSame)

/** `ringLabels` orders by interest, in which a selection would move every element. */
const inStableOrder = (ring: PlacedRing<LabelInput>): RingLabel[] =>
  ringLabels(ring).toSorted((a, b) => (a.id < b.id ? -1 : 1))

/** Leader lines are drawn below the nodes. */
export function LeaderLayer({ ring }: { ring: PlacedRing<LabelInput> }) {
  return (
    <g>
      {inStableOrder(ring).map((label) => (
        <Leader key={label.id} label={label} />
      ))}
    </g>
  )
}

/** Label text is drawn above everything else. */
export function LabelLayer({ ring }: { ring: PlacedRing<LabelInput> }) {
  return (
    <g className="ring-labels">
      {inStableOrder(ring).map((label) => (
        <Label key={label.id} label={label} />
      ))}
    </g>
  )
}
