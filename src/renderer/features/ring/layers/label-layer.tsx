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

const Leader = memo(function Leader({ label }: { label: RingLabel }) {
  return <Shapes shapes={[leaderFigure(label)]} />
})

const Label = memo(function Label({ label }: { label: RingLabel }) {
  return (
    <g data-label={label.id}>
      <Shapes shapes={labelFigure(label)} />
    </g>
  )
})

/** Leader lines are drawn below the nodes. */
export function LeaderLayer({ ring }: { ring: PlacedRing<LabelInput> }) {
  return (
    <g>
      {ringLabels(ring).map((label) => (
        <Leader key={label.id} label={label} />
      ))}
    </g>
  )
}

/** Label text is drawn above everything else. */
export function LabelLayer({ ring }: { ring: PlacedRing<LabelInput> }) {
  return (
    <g className="ring-labels">
      {ringLabels(ring).map((label) => (
        <Label key={label.id} label={label} />
      ))}
    </g>
  )
}
