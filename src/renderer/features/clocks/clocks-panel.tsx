import { Clock, RefreshCw } from 'lucide-react'
import type { CSSProperties } from 'react'
import { type Id, nodeLabel } from '../../../shared/ring/ids'
import { MAX_AGREEING } from '../../../shared/ring/limits'
import { WithTerms } from '../../ui/term'
import { ServiceHead } from '../../widgets/service-head'
import { ScrollRegion } from '../../ui/scroll-region'
import { setFaults } from '../../actions/fault'
import { useReadOnlyReason, useSelection } from '../../state/window/lab'
import { sendToAll } from '../../actions/service'
import { selectNode } from '../../actions/window'
import { type ClockRow, clocksSummary, endOf, rangeOf, signed } from './clock-rows'
import { useClocks } from './use-clocks'
import './clocks.css'

/** How far the Skew button sets a clock ahead, ms. */
const SKEW_MS = 5000

/** All clocks on one scale, with buttons to synchronize and skew them. */
export function ClocksPanel() {
  const rows = useClocks()
  const range = rangeOf(rows)
  return (
    <>
      <ServiceHead
        glyph={<Clock size={16} strokeWidth={1.75} />}
        title="Clocks"
        summary="No node has the true time; each has an error bound."
      />
      <div className="inspector-body">
        <Actions rows={rows} />
        <ScrollRegion label="Clocks">
          <table className="clocks" aria-label="Clocks">
            <thead>
              <tr>
                <th scope="col">node</th>
                <th scope="col" className="scale">
                  <span>{endOf(-range)}</span>
                  <span>0</span>
                  <span>{endOf(range)}</span>
                </th>
                <th scope="col">off by</th>
              </tr>
            </thead>
            <tbody>
              {rows.map((row) => (
                <Row key={row.id} row={row} range={range} />
              ))}
            </tbody>
          </table>
          <p className="section">
            <span className="strong">{clocksSummary(rows)} of each other. </span>
            <span className="soft">
              <WithTerms text="A key with a 60 s TTL expires at once if its owner’s clock is 90 s ahead. Once the clocks agree, it lasts 60 s." />
            </span>
          </p>
        </ScrollRegion>
      </div>
    </>
  )
}

function Actions({ rows }: { rows: readonly ClockRow[] }) {
  const readOnly = useReadOnlyReason()
  const selection = useSelection()
  const ids = rows.map(({ id }) => id)
  const target = selection?.kind === 'node' && ids.includes(selection.id) ? selection.id : (ids[0] ?? '')
  const comparing = rows.filter(({ withinMs }) => withinMs !== null).map(({ id }) => id)
  const skew = (id: Id) =>
    setFaults([{ kind: 'clock', nodes: id, offsetMs: SKEW_MS }], { title: `Clock of ${nodeLabel(id)} ahead` })
  const others = ids.filter((id) => id !== target)
  const follow = async (): Promise<void> => {
    // A clock that follows another one cannot be followed itself.
    if (comparing.includes(target)) await sendToAll([target], { time: { do: 'stop' } })
    await sendToAll(others, { time: { do: 'follow', nodes: [target] } })
  }
  const button = (label: string, title: string, run: () => void, isOff = false) => (
    <button
      type="button"
      className="button"
      disabled={readOnly !== null || isOff}
      title={readOnly ?? title}
      onClick={run}
    >
      {label === 'Compare now' ? <RefreshCw size={13} strokeWidth={1.75} /> : null}
      {label}
    </button>
  )
  return (
    <div className="node-actions many" role="group" aria-label="Actions on clocks">
      {comparing.length > 0
        ? button(
            'Compare now',
            'Each node polls its time sources',
            () => void sendToAll(comparing, { time: { do: 'compare' } })
          )
        : button(
            'Sync all',
            ids.length > MAX_AGREEING
              ? `At most ${MAX_AGREEING} clocks can sync`
              : 'Each clock follows the mean of all',
            () => void sendToAll(ids, { time: { do: 'agree', nodes: ids } }),
            ids.length < 2 || ids.length > MAX_AGREEING
          )}
      {button(
        `Follow ${nodeLabel(target)}`,
        'All other nodes follow this node’s clock',
        () => void follow(),
        others.length === 0
      )}
      {button(`Skew ${nodeLabel(target)}`, 'Sets its clock 5 s ahead', () => void skew(target), ids.length === 0)}
      {comparing.length > 0
        ? button('Stop', 'Stops syncing the clocks', () => void sendToAll(comparing, { time: { do: 'stop' } }))
        : null}
    </div>
  )
}

function Row({ row, range }: { row: ClockRow; range: number }) {
  const { id, offMs, sourceMs, withinMs } = row
  const selection = useSelection()
  const isSelected = selection?.kind === 'node' && selection.id === id
  const at = (ms: number): number => 50 + (50 * Math.max(-range, Math.min(range, ms))) / range
  const [from, to] = [at(sourceMs - (withinMs ?? 0)), at(sourceMs + (withinMs ?? 0))]
  const style = { '--off': `${at(offMs)}%`, '--from': `${from}%`, '--to': `${to}%` }
  return (
    <tr data-selected={isSelected || undefined}>
      <th scope="row">
        <button type="button" className="link mono" onClick={() => selectNode(id)}>
          {nodeLabel(id)}
        </button>
      </th>
      <td>
        <span className="clock-scale" style={style as CSSProperties} aria-hidden="true">
          {withinMs === null ? null : <i className="may" />}
          <i className="is" />
        </span>
        <span className="unseen">{withinMs === null ? 'not synchronized' : `may be off by ${signed(withinMs)}`}</span>
      </td>
      <td className="num">{signed(offMs)}</td>
    </tr>
  )
}
