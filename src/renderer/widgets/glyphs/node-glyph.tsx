/** Glyphs for node states, distinguished by shape first and colour second. The ring, lists and timeline share them. */
import type { NodeStatus } from '../../state/text/node-status'

/** The glyph centred on 0,0 for use inside an SVG; `r` is the radius of the disc. */
export function NodeGlyphShape({ status, r }: { status: NodeStatus; r: number }) {
  const stroke = Math.max(1.25, r * 0.28)
  const common = { fill: 'none', stroke: 'currentColor', strokeWidth: stroke }
  switch (status) {
    case 'running':
      return <circle r={r} fill="currentColor" />
    case 'settling':
      return (
        <>
          <circle r={r - stroke / 2} {...common} />
          <path d={`M0 0V${-r}A${r} ${r} 0 1 0 ${r} 0Z`} fill="currentColor" />
        </>
      )
    case 'behind':
      return (
        <>
          <circle r={r - stroke / 2} {...common} />
          <path d={`M0 ${-r}A${r} ${r} 0 0 0 0 ${r}Z`} fill="currentColor" />
        </>
      )
    case 'joining':
      return (
        <>
          <circle r={r - stroke / 2} {...common} strokeDasharray={`${(r * Math.PI) / 6} ${(r * Math.PI) / 9}`} />
          <circle r={r * 0.3} fill="currentColor" />
        </>
      )
    case 'leaving':
      return (
        <>
          <circle r={r - stroke / 2} {...common} />
          <path d={`M${-r * 0.45} 0H${r * 0.45}`} {...common} />
        </>
      )
    case 'left':
      return <circle r={r - stroke / 2} {...common} />
    case 'hung':
      return (
        <>
          <rect
            x={-r + stroke / 2}
            y={-r + stroke / 2}
            width={2 * r - stroke}
            height={2 * r - stroke}
            rx={r * 0.4}
            {...common}
          />
          <path d={`M${-r * 0.28} ${-r * 0.42}V${r * 0.42}M${r * 0.28} ${-r * 0.42}V${r * 0.42}`} {...common} />
        </>
      )
    case 'foreign':
    case 'faulty':
      return <SquareShape r={r * 0.85} stroke={stroke} half={status === 'faulty'} />
    case 'crashed': {
      const arm = r * 0.38
      return (
        <>
          <circle r={r - stroke / 2} {...common} />
          <path d={`M${-arm} ${-arm}L${arm} ${arm}M${arm} ${-arm}L${-arm} ${arm}`} {...common} />
        </>
      )
    }
  }
}

/** Foreign nodes are squares. `half` fills only half of the square, to mark a rule violation. */
const SquareShape = ({ r, stroke, half }: { r: number; stroke: number; half: boolean }) => (
  <>
    <rect x={-r} y={-r} width={half ? r : 2 * r} height={2 * r} fill="currentColor" />
    {half ? (
      <path
        d={`M0 ${-r + stroke / 2}H${r - stroke / 2}V${r - stroke / 2}H0`}
        fill="none"
        stroke="currentColor"
        strokeWidth={stroke}
      />
    ) : null}
  </>
)

/** The colour class for each status. */
export const STATUS_TONE: Record<NodeStatus, string> = {
  running: 'soft',
  settling: 'soft',
  behind: 'tone-warn',
  joining: 'tone-move',
  leaving: 'soft',
  left: 'tone-muted',
  hung: 'tone-bad',
  crashed: 'tone-bad',
  foreign: 'soft',
  faulty: 'tone-warn'
}

/** A standalone glyph. Screen readers skip it because the adjacent text carries the meaning. */
export function NodeGlyph({ status, size = 12, tone }: { status: NodeStatus; size?: number; tone?: string }) {
  const r = size / 2
  return (
    <svg
      className={tone ?? STATUS_TONE[status]}
      width={size}
      height={size}
      viewBox={`${-r} ${-r} ${size} ${size}`}
      aria-hidden="true"
    >
      <NodeGlyphShape status={status} r={r} />
    </svg>
  )
}
