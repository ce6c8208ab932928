import { Check } from 'lucide-react'
import { useEffect, useState } from 'react'
import type { Responses } from '../../../shared/api/contract'
import type { HealthView } from '../../../shared/model/types'
import { plural } from '../../../shared/util/words'
import { keyText } from '../../../shared/ring/key-text'
import { command } from '../../actions/commands/commands'
import { runCommand } from '../../actions/commands/command'
import { Kbd } from '../../ui/kbd'
import { NodeLink } from '../../widgets/node-link'
import { RestartButton } from '../../widgets/restart-button'
import { sendRequest } from '../../state/queries/session'
import { isPast, useLab, useWindow } from '../../state/window/lab'
import { selectKey } from '../../actions/window'
import { clockTime } from '../../state/text/format'
import { lossLines, unnamedLosses } from '../../state/text/losses'

/** How many lost keys are listed; the rest are shown as a count. */
const NAMED_KEYS = 6

/** The losses by cause, with the most recently lost keys. Renders nothing if no key is lost. */
export function Losses() {
  const health = useLab((lab) => lab.health)
  const past = useWindow(isPast)
  const { rows, total } = useNewest(health, past)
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
      {health.lostOnDisk?.slice(0, NAMED_KEYS).map(({ node, keys }) => (
        <p key={node} className="on-disk">
          <span>
            {plural(keys, 'key')} still on the disk of <NodeLink id={node} />
          </span>
          <RestartButton node={node} />
        </p>
      ))}
      <ul>
        {rows.map((row) => (
          <li key={`${row.id} ${row.key}`}>
            <button type="button" className="link mono cut" onClick={() => selectKey(row.key, row.id)}>
              {keyText(row.key)}
            </button>
            <span className="cut soft">
              {row.isOnDisk ? 'on the disk of' : `${row.cause} with`} <NodeLink id={row.node} />
            </span>
            <span className="mono hint">{clockTime(row.atMs)}</span>
          </li>
        ))}
      </ul>
      {unnamed === null ? null : <p className="hint">{unnamed}</p>}
    </section>
  )
}

/** Acknowledges the loss, so that the summary shows the ring's current health again. Hidden if there is no new loss. */
export function AcknowledgeButton() {
  const isNew = useLab((lab) => lab.health.level === 'lost')
  const acknowledge = command('losses.acknowledge')
  const off = useWindow((state) => acknowledge.blocked?.(state) ?? null)
  if (!isNew || off !== null) return null
  return (
    <button
      type="button"
      className="button small acknowledge presenter-only"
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

/** The latest losses, fetched again when their counts change. For a past moment only the count is known. */
function useNewest({ lostKeys, lostOnDisk }: HealthView, past: boolean): Responses['losses.list'] {
  const [page, setPage] = useState(NONE)
  const onDisk = JSON.stringify(lostOnDisk)
  useEffect(() => {
    if (lostKeys === 0 || past) return setPage(NONE)
    let current = true
    void sendRequest('losses.list', { limit: NAMED_KEYS }).then((answer) => {
      if (current && answer.ok) setPage(answer.value)
    })
    return () => {
      current = false
    }
  }, [lostKeys, onDisk, past])
  // Never show the present's keys next to a past count, even before the effect has run.
  return past ? NONE : page
}
