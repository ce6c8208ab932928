import { idSpace, idLabel, turnOf, type Id } from '../../../../shared/ring/ids'
import { useAnswering } from '../../../state/stage/quiz-pick'
import type { PlacedRing } from '../../../picture/figure/ring-model'
import { diamondPath } from '../../../picture/geometry/arcs'
import { pointAt } from '../../../picture/geometry/polar'
import { shownTurn } from '../../../picture/geometry/spacing'

/** Marks the user's answer to a lesson question and the correct answer. */
export function AnswerMarks({ ring }: { ring: PlacedRing }) {
  const { guess, truth } = useAnswering()
  if (guess === null && truth === null) return null
  return (
    <g className="ring-answers" data-testid="answers">
      {guess === null ? null : <Mark ring={ring} id={guess} kind="guess" />}
      {truth === null ? null : <Mark ring={ring} id={truth} kind="truth" />}
    </g>
  )
}

function Mark({ ring, id, kind }: { ring: PlacedRing; id: Id; kind: 'guess' | 'truth' }) {
  const { frame, model } = ring
  const turn = shownTurn(model.spacing, turnOf(idSpace(model.bits), id))
  const spot = pointAt(frame.centre, frame.radius, turn)
  const words = pointAt(frame.centre, frame.radius - 34, turn)
  return (
    <g className={`answer-${kind}`} data-answer={kind} data-id={id}>
      {kind === 'guess' ? <circle cx={spot.x} cy={spot.y} r={frame.disc + 7} /> : <path d={diamondPath(spot, 14)} />}
      <text className="ring-mono" x={words.x} y={words.y + 4}>
        {kind === 'guess' ? `you ${idLabel(id)}` : idLabel(id)}
      </text>
    </g>
  )
}
