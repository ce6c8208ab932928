import { Check } from 'lucide-react'
import { useEffect, useState } from 'react'
import type { Responses } from '../../shared/api/contract'
import { keyText } from '../../shared/key-text'
import { command } from '../commands/commands'
import { runCommand } from '../commands/command'
import { Kbd } from '../controls/kbd'
import { NodeLink } from '../inspector/node-link'
import { sendRequest } from '../state/session'
import { isPast, useLab, useWindow } from '../state/lab'
import { selectKey } from '../actions/window'
import { clockTime } from '../text/format'
import { lossLines, unnamedLosses } from '../text/losses'
import { stateName } from '../text/node-status'

/** Lost keys that are named; the others are counted. */
const NAMED_KEYS = 6

/** What is lost, by what happened, with the newest keys; nothing where nothing is. */
export function Losses() {
  const health = useLab((lab) => lab.health)
  const past = useWindow(isPast)
  const { rows, total } = useNewest(health.lostKeys, past)
  if (health.lostKeys === 0) return null
  const unnamed = unnamedLosses(total - rows.length, past)
  const [head, ...causes] = lossLines(health)
  return (
    <section className="losses" aria-label="Lost keys">
      <p className="losses-head">
        <strong className="tone-bad">{head}</strong>
        <span className="cut soft">{causes.join(' · ')}</span>
        <AcknowledgeButton />
      </p>
      <ul>
        {rows.map((row) => (
          <li key={`${row.id} ${row.key}`}>
            <button type="button" className="link mono cut" onClick={() => selectKey(row.key, row.id)}>
              {keyText(row.key)}
            </button>
            <span className="cut soft">
              {stateName(row.cause)} with <NodeLink id={row.node} />
            </span>
            <span className="mono hint">{clockTime(row.atMs)}</span>
          </li>
        ))}
      </ul>
      {unnamed === null ? null : <p className="hint">{unnamed}</p>}
    </section>
  )
}

/** Says that the loss is known: the sentence goes back to the ring as it is now. Not there once nothing is news. */
export function AcknowledgeButton() {
  const isNews = useLab((lab) => lab.health.level === 'lost')
  const acknowledge = command('losses.acknowledge')
  const off = useWindow((state) => acknowledge.blocked?.(state) ?? null)
  if (!isNews || off !== null) return null
  return (
    <button
      type="button"
      className="button small acknowledge"
      aria-keyshortcuts="K"
      title="Acknowledge the loss (K): the counters and the log keep it"
      onClick={() => runCommand(acknowledge)}
    >
      <Check size={14} strokeWidth={2} aria-hidden="true" />
      <span className="acknowledge-word">Acknowledge</span> <Kbd>K</Kbd>
    </button>
  )
}

const NONE: Responses['losses.list'] = { total: 0, rows: [] }

/** The newest losses, asked for again when their number changes; of the past only how many there were is known. */
function useNewest(lostKeys: number, past: boolean): Responses['losses.list'] {
  const [page, setPage] = useState(NONE)
  useEffect(() => {
    if (lostKeys === 0 || past) return setPage(NONE)
    let current = true
    void sendRequest('losses.list', { limit: NAMED_KEYS }).then((answer) => {
      if (current && answer.ok) setPage(answer.value)
    })
    return () => {
      current = false
    }
  }, [lostKeys, past])
  // The present's keys must not stand beside the number of then, not even until the effect has run.
  return past ? NONE : page
}
