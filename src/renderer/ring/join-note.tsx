import { useLab } from '../state/lab'
import { shortId } from '../../shared/ids'
import { plural } from '../../shared/util/words'
import { percent } from '../text/format'
import { clockwise } from './geometry/polar'
import type { PlacedRing } from './figure/ring-model'

/** Inside the ring while a node joins and its keys fly: what is its own, and how that compares with a fair share. */
export function JoinNote({ ring }: { ring: PlacedRing }) {
  const live = useLab((lab) => lab.health.live)
  const { frame, model } = ring
  const move = model.moves.find(({ isNarrated: told, cause, ended }) => told && cause === 'join' && !ended)
  if (move === undefined || move.keys === 0 || frame.zoom > 1 || frame.small || (model.sides ?? []).length > 0)
    return null
  const isIn = ring.byId.get(move.to)?.node.state === 'running'
  const share = percent(clockwise(move.start, move.end))
  return (
    <div className="join-note" style={{ left: frame.centre.x, top: frame.centre.y }}>
      <b className="tone-move">{`${shortId(move.to)} ${isIn ? 'answers' : 'will answer'} for ${move.keys === 1 ? 'this key' : `these ${plural(move.keys, 'key')}`}.`}</b>
      <span>{`${move.keys === 1 ? 'It lies' : 'They lie'} on ${share} of the ring; a fair share is ${percent(1 / live)}.`}</span>
    </div>
  )
}
