import { useMemo, useRef, useState } from 'react'
import { hopCount } from '../../../shared/model/hops'
import { count, millis, plural } from '../../../shared/util/words'
import { Shapes } from '../../picture/shapes'
import { useSize } from '../../state/window/use-media'
import { useLab, useReadOnlyReason } from '../../state/window/lab'
import { selectLookup } from '../../actions/window'
import { whyHopsDiffer } from '../../state/model/statistics'
import { useRingLookups } from '../../state/queries/use-ring-lookups'
import { lookupTitle } from '../../../shared/wording/lookups'
import { hopsFigure, hopsOf } from './hops-figure'
import { LOOKUPS, lookUpMany } from './look-up-many'

const LEAST_HEIGHT = 150

/** The hops of recent lookups against ½·log₂ N, with links to the longest lookups. */
export function HopsPanel() {
  const lookups = useRingLookups()
  const live = useLab((lab) => lab.health.live)
  const settings = useLab((lab) => lab.settings)
  const readOnly = useReadOnlyReason()
  const box = useRef<HTMLDivElement>(null)
  const size = useSize(box)
  const [done, setDone] = useState<number | null>(null)
  const view = useMemo(() => hopsOf(lookups, live), [lookups, live])
  const width = Math.max(320, size?.width ?? 0)
  const height = Math.max(LEAST_HEIGHT, (size?.height ?? 0) - 4)
  const shapes = useMemo(() => hopsFigure(view, width, height), [view, width, height])
  const run = async () => {
    setDone(0)
    await lookUpMany(setDone)
    setDone(null)
  }
  return (
    <div className="hops">
      <div ref={box} className="hops-figure">
        <svg
          width={width}
          height={height}
          role="img"
          aria-label={`Hops of ${plural(view.total, 'lookup')}: mean ${view.mean.toFixed(2)}, expected ${view.expected.toFixed(2)}`}
        >
          <Shapes shapes={shapes} />
        </svg>
      </div>
      <div className="hops-side scroll" tabIndex={0} role="region" aria-label="Outliers">
        <button
          type="button"
          className="button small"
          disabled={readOnly !== null || live === 0 || done !== null}
          title={readOnly ?? undefined}
          onClick={() => void run()}
        >
          {done === null ? `Look up ${count(LOOKUPS)} ids` : `${count(done)} of ${count(LOOKUPS)}`}
        </button>
        <p className="hint">{whyHopsDiffer(lookups, settings)}</p>
        <h3 className="strong">Most hops</h3>
        <ul aria-label="Lookups with the most hops">
          {view.outliers.map((lookup) => (
            <li key={lookup.lookup}>
              <button type="button" className="link" onClick={() => selectLookup(lookup)}>
                {`${lookupTitle(lookup)} · ${plural(hopCount(lookup), 'hop')} · ${millis(lookup.tookMs)}`}
              </button>
            </li>
          ))}
        </ul>
      </div>
    </div>
  )
}
