import { useEffect, useRef, useState } from 'react'
import { nodeLabel } from '../../../shared/ring/ids'
import type { LookupView } from '../../../shared/model/types'
import { plural } from '../../../shared/util/words'
import { useLab, useReadOnlyReason } from '../../state/window/lab'
import { type Averages, manyKeys } from '../../actions/kademlia'

/** Measures, on request, how many nodes each protocol contacts per key on average. */
export function ManyKeys({ lookup }: { lookup: LookupView }) {
  const readOnly = useReadOnlyReason()
  const keys = useLab((lab) => lab.keys)
  const [averages, setAverages] = useState<Averages | null>(null)
  const [isBusy, setBusy] = useState(false)
  const run = useRef<AbortController>(null)
  // A run that outlived its panel would keep the caption busy, close a fork, and open the panel again.
  useEffect(() => () => run.current?.abort(), [])
  const measure = async (): Promise<void> => {
    run.current = new AbortController()
    setBusy(true)
    setAverages(await manyKeys(lookup, run.current.signal))
    setBusy(false)
  }
  if (averages === null)
    return (
      <div className="node-actions">
        <button
          type="button"
          className="button"
          disabled={readOnly !== null || keys === 0 || isBusy}
          title={readOnly ?? 'Looks up as many as 200 keys with both protocols, one at a time'}
          onClick={() => void measure()}
        >
          {isBusy ? 'Looking up keys' : 'Many keys'}
        </button>
      </div>
    )
  const most = Math.max(averages.chord, averages.kademlia, 1)
  return (
    <section className="section many-keys" aria-label="Many keys">
      <h3 className="row-head strong">
        {plural(averages.keys, 'key')} <span className="soft">from {nodeLabel(lookup.origin)}</span>
      </h3>
      {(['chord', 'kademlia'] as const).map((protocol) => (
        <div key={protocol} className={protocol}>
          <span>{protocol === 'chord' ? 'Chord' : 'Kademlia'}</span>
          <span className="track">
            <span style={{ width: `${(averages[protocol] / most) * 100}%` }} />
          </span>
          <span className="end">{averages[protocol].toFixed(1)} asked</span>
        </div>
      ))}
    </section>
  )
}
