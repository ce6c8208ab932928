import { type CSSProperties, useMemo, useState } from 'react'
import { hopFigures, keyFigure, type LookupInput } from '../picture/figure/lookup'
import type { PlacedRing } from '../picture/figure/ring-model'
import { HOP_MS, PATH_MS, STEPPED_HOP_MS } from '../picture/ease'
import { Shapes } from '../picture/shapes'

/** The path of the displayed lookup. Each arrow animates once, when it appears. */
export function LookupLayer({ ring }: { ring: PlacedRing<LookupInput> }) {
  const { lookup } = ring.model
  // The answer to a request in slow motion has the trace of the route that was drawn so far.
  return lookup === null ? null : <Path key={lookup.trace ?? lookup.lookup} ring={ring} name={lookup.lookup} />
}

function Path({ ring, name }: { ring: PlacedRing<LookupInput>; name: string }) {
  const [wasStepped, setWasStepped] = useState(false)
  const isStepped = wasStepped || ring.model.routeStep !== null
  if (isStepped !== wasStepped) setWasStepped(true)
  const hops = useMemo(() => hopFigures(ring), [ring])
  const mark = useMemo(() => keyFigure(ring), [ring])
  // A route that is drawn in steps gains one arrow at a time, which need not wait for the others.
  const hopMs = isStepped ? STEPPED_HOP_MS : Math.min(HOP_MS, PATH_MS / Math.max(1, hops.length))
  const timing = (index: number, part = 0): CSSProperties => ({
    animationDuration: `${hopMs}ms`,
    animationDelay: `${((isStepped ? 0 : index) + part) * hopMs}ms`
  })
  return (
    <g className="ring-lookup" data-lookup={name}>
      {hops.map((hop, index) => (
        <g key={hop.number} className={hop.ok ? 'hop' : 'hop hop-lost'} data-hop={hop.number}>
          <path className="hop-line" d={hop.line} pathLength={hop.ok ? 1 : undefined} style={timing(index)} />
          <path className="hop-head" d={hop.head} style={timing(index, 0.8)} />
        </g>
      ))}
      <g className="hop-late" style={timing(hops.length)}>
        <Shapes shapes={mark} />
      </g>
      {hops.map((hop, index) => (
        <g key={hop.number} className="hop-late" style={timing(index, 0.6)}>
          <Shapes shapes={hop.pill} />
        </g>
      ))}
    </g>
  )
}
