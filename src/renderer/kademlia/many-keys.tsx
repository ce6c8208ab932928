import { useState } from 'react'
import { shortId } from '../../shared/ids'
import type { LookupView } from '../../shared/model'
import { plural } from '../../shared/util/words'
import { useLab, useReadOnlyReason } from '../state/lab'
import { type Averages, manyKeys } from './compare'

/** How many nodes both ways ask for a key on average, once somebody wants to know. */
export function ManyKeys({ lookup }: { lookup: LookupView }) {
  const readOnly = useReadOnlyReason()
  const keys = useLab((lab) => lab.keys)
  const [averages, setAverages] = useState<Averages | null>(null)
  const [isBusy, setBusy] = useState(false)
  const measure = async (): Promise<void> => {
    setBusy(true)
    setAverages(await manyKeys(lookup))
    setBusy(false)
  }
  if (averages === null)
    return (
      <div className="node-actions">
        <button
          type="button"
          className="button"
          disabled={readOnly !== null || keys === 0 || isBusy}
          title={readOnly ?? 'Looks for up to 200 keys in both ways, one after the other'}
          onClick={() => void measure()}
        >
          {isBusy ? 'Looking for many keys' : 'Many keys'}
        </button>
      </div>
    )
  const most = Math.max(averages.chord, averages.kademlia, 1)
  return (
    <section className="section many-keys" aria-label="Many keys">
      <h3 className="row-head strong">
        {plural(averages.keys, 'key')} <span className="soft">from {shortId(lookup.origin)}</span>
      </h3>
      {(['chord', 'kademlia'] as const).map((way) => (
        <div key={way} className={way}>
          <span>{way === 'chord' ? 'Chord' : 'Kademlia'}</span>
          <span className="track">
            <span style={{ width: `${(averages[way] / most) * 100}%` }} />
          </span>
          <span className="end">{averages[way].toFixed(1)} asked</span>
        </div>
      ))}
    </section>
  )
}
