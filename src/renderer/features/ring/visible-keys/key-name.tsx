import { keyText } from '../../../../shared/ring/key-text'
import { plural } from '../../../../shared/util/words'
import { useLab, useSelection } from '../../../state/window/lab'
import type { PlacedRing } from '../../../picture/figure/ring-model'
import { keyMarks, type KeyMark } from '../../../picture/sight'
import type { Sight } from '../../../picture/sight-key'
import { hasUnknownCounts } from '../../../../shared/model/key-counts'

const WORDS = { held: '', waiting: ' · waiting', arrived: ' · arrived', astray: ' · not at its owner' } as const

/** Labels the hovered key and circles the selected one. */
export function KeyName({ ring, hovered }: { ring: PlacedRing; hovered: KeyMark | null }) {
  const selection = useSelection()
  if (ring.model.sight?.keys == null) return null
  const selected = selection?.kind === 'key' ? keyMarks(ring).find((mark) => mark.key === selection.key) : undefined
  return (
    <g className="ring-key-name">
      {selected === undefined ? null : <circle cx={selected.point.x} cy={selected.point.y} r={7} />}
      {hovered === null ? null : <Name ring={ring} mark={hovered} />}
    </g>
  )
}

function Name({ ring, mark }: { ring: PlacedRing; mark: KeyMark }) {
  const name = keyText(mark.key)
  const text = `${name.length > 40 ? `${name.slice(0, 40)}…` : name}${WORDS[mark.state]}`
  const width = text.length * 7.3 + 12
  const { x, y } = mark.point
  const left = Math.min(Math.max(4, x - width / 2), Math.max(4, ring.frame.width - width - 4))
  const top = y < 44 ? y + 14 : y - 34
  return (
    <>
      <rect x={left} y={top} width={width} height={22} rx={4} />
      <text className="ring-mono" x={left + 6} y={top + 15}>
        {text}
      </text>
    </>
  )
}

/** How many keys are in view, and whether they are drawn individually. */
export function SightNote({ sight }: { sight: Sight | null }) {
  const isPartial = useLab((lab) => hasUnknownCounts(lab.nodes))
  if (sight === null) return null
  const keys = plural(sight.total, isPartial ? 'known key' : 'key')
  return (
    <span className="traffic-note" data-testid="sight-note">
      {`${keys} in view${sight.keys === null ? ', as bars' : ''}`}
    </span>
  )
}
