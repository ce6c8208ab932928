import { nodeLabel } from '../../../shared/ring/ids'
import { plural, count } from '../../../shared/util/words'
import { useLab } from '../../state/window/lab'
import { useBridgeWords } from './bridges'

/** How many sides are listed individually. */
const MOST = 4

/** The sides of a partition, and how many keys each can still write. */
export function Sides() {
  const sides = useLab((lab) => lab.health.sides)
  const keys = useLab((lab) => lab.keys)
  const bridge = useBridgeWords()
  if (sides === undefined) return bridge === null ? null : <p className="tone-warn">{bridge}</p>
  return (
    <ul className="sides" aria-label="Sides of the partition">
      {sides.slice(0, MOST).map(({ nodes, writes }) => (
        <li key={nodes[0]}>
          <span>
            <span className="mono">{nodeLabel(nodes[0] ?? '')}</span>
            {nodes.length === 1 ? ' alone' : ` and ${plural(nodes.length - 1, 'other')}`}
          </span>
          {writes === undefined ? null : (
            <span className={writes === 0 ? 'tone-bad' : 'soft'}>
              {writes === 0 ? 'cannot write' : `can write ${count(writes)} of ${plural(keys, 'key')}`}
            </span>
          )}
        </li>
      ))}
      {sides.length > MOST ? <li className="hint">{`and ${plural(sides.length - MOST, 'more side')}`}</li> : null}
    </ul>
  )
}
