import { useLab } from '../../state/window/lab'
import { nodeLabel } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import { percent } from '../../state/text/format'
import { useIsCentreTaken } from '../../widgets/centre'
import { clockwise } from '../../picture/geometry/polar'
import type { PlacedRing } from '../../picture/figure/ring-model'

/** A note inside the ring while a joining node receives keys: its range, compared with a fair share. */
export function JoinNote({ ring }: { ring: PlacedRing }) {
  const live = useLab((lab) => lab.health.live)
  const isTaken = useIsCentreTaken(ring)
  const { frame, model } = ring
  const move = model.moves.find(({ isNarrated, cause, ended }) => isNarrated && cause === 'join' && !ended)
  if (move === undefined || move.keys === 0 || frame.zoom > 1 || frame.small || isTaken) return null
  const isIn = ring.byId.get(move.to)?.node.state === 'running'
  const share = percent(clockwise(move.start, move.end))
  return (
    <div className="join-note" style={{ left: frame.centre.x, top: frame.centre.y }}>
      <b className="tone-move">{`${nodeLabel(move.to)} ${isIn ? 'serves' : 'will serve'} ${move.keys === 1 ? 'this key' : `these ${plural(move.keys, 'key')}`}.`}</b>
      <span>{`Its range is ${share} of the ring; a fair share is ${percent(1 / live)}.`}</span>
    </div>
  )
}
