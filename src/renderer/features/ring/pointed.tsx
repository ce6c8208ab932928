import { nodeMsBetween } from '../../../shared/model/node-clock'
import { nodeLabel } from '../../../shared/ring/ids'
import { plural } from '../../../shared/util/words'
import { currentNode } from '../../state/model/ownership'
import { useLab } from '../../state/window/lab'
import { stateSummary } from '../../state/text/node-status'
import type { PlacedRing } from '../../picture/figure/ring-model'

const WIDTH = 292
const HEIGHT = 84

/** A two-sentence tooltip for the hovered node, offset towards the centre of the ring. */
export function Pointed({ ring }: { ring: PlacedRing }) {
  const { hovered, selected, lookup } = ring.model
  const placed = selected === null && lookup === null ? ring.byId.get(hovered ?? '') : undefined
  const node = useLab((lab) => (placed === undefined ? undefined : currentNode(lab, placed.node.id)))
  if (placed === undefined || node === undefined) return null
  const { centre } = ring.frame
  const name = nodeLabel(node.id)
  const left = placed.point.x < centre.x ? placed.point.x + 24 : placed.point.x - WIDTH - 24
  const top = placed.point.y < centre.y ? placed.point.y + 8 : placed.point.y - HEIGHT
  return (
    <div className="pointed" style={{ left, top, width: WIDTH }}>
      {placed.live && node.outside !== true ? (
        <>
          <p>
            <b>{`${name} owns ${plural(node.keys, 'key')}`}</b>
            {node.servedFrom === null ? '.' : `, from ${nodeLabel(node.servedFrom)} up to itself.`}
          </p>
          {node.copies ? <p>{`It also holds copies of ${plural(node.copies, 'other')}.`}</p> : null}
        </>
      ) : (
        <p>
          <b>{name}</b>
          {`: ${stateSummary(node, undefined, [], nodeMsBetween(ring.model.nodeClock, node.sinceMs, ring.model.atMs))}.`}
        </p>
      )}
      <p className="hint">Click for more, right-click for actions</p>
    </div>
  )
}
