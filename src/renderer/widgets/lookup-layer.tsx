import { type CSSProperties, useMemo } from 'react'
import { hopFigures, keyFigure, type LookupInput } from '../picture/figure/lookup'
import type { PlacedRing } from '../picture/figure/ring-model'
import { HOP_MS, PATH_MS } from '../picture/ease'
import { Shapes } from '../picture/shapes'

/** The path of the displayed lookup. It animates hop by hop once per request, then stays. */
export function LookupLayer({ ring }: { ring: PlacedRing<LookupInput> }) {
  const { lookup } = ring.model
  const hops = useMemo(() => hopFigures(ring), [ring])
  const mark = useMemo(() => keyFigure(ring), [ring])
  if (lookup === null) return null
  const hopMs = Math.min(HOP_MS, PATH_MS / Math.max(1, hops.length))
  const timing = (index: number): CSSProperties => ({
    animationDuration: `${hopMs}ms`,
    animationDelay: `${index * hopMs}ms`
  })
  return (
    <g key={lookup.lookup} className="ring-lookup" data-lookup={lookup.lookup}>
      {hops.map((hop, index) => (
        <g key={hop.number} className={hop.ok ? 'hop' : 'hop hop-lost'} data-hop={hop.number}>
          <path className="hop-line" d={hop.line} pathLength={hop.ok ? 1 : undefined} style={timing(index)} />
          <path className="hop-head" d={hop.head} style={timing(index + 0.8)} />
        </g>
      ))}
      <g className="hop-late" style={timing(hops.length)}>
        <Shapes shapes={mark} />
      </g>
      {hops.map((hop, index) => (
        <g key={hop.number} className="hop-late" style={timing(index + 0.6)}>
          <Shapes shapes={hop.pill} />
        </g>
      ))}
    </g>
  )
}
