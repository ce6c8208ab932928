import { Clock, RefreshCw } from 'lucide-react'
import type { CSSProperties } from 'react'
import { type Id, shortId } from '../../shared/ids'
import { MAX_AGREEING } from '../../shared/limits'
import { ServiceHead } from '../inspector/service-head'
import { ScrollRegion } from '../inspector/scroll-region'
import { setFaults } from '../actions/fault'
import { useReadOnlyReason, useSelection } from '../state/lab'
import { orderAll } from '../actions/service'
import { selectNode } from '../actions/window'
import { type ClockRow, clocksSummary, endOf, rangeOf, signed } from './clock-rows'
import { useClocks } from './use-clocks'
import './clocks.css'

/** How far a clock is turned by the button, ms. */
const TURNED_MS = 5000

/** All clocks on one scale, and what can be done to them. */
export function ClocksPanel() {
  const rows = useClocks()
  const range = rangeOf(rows)
  return (
    <>
      <ServiceHead
        glyph={<Clock size={16} strokeWidth={1.75} />}
        title="Clocks"
        summary="No node has the true time; each knows how wrong it may be."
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
                  <span>right</span>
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
            <span className="strong">{clocksSummary(rows)}. </span>
            <span className="soft">
              A key that lives 60 s is gone at once where the clock of its owner is 90 s ahead. Once the clocks agree it
              lives 60 s.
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
  const meant = selection?.kind === 'node' && ids.includes(selection.id) ? selection.id : (ids[0] ?? '')
  const comparing = rows.filter(({ withinMs }) => withinMs !== null).map(({ id }) => id)
  const turn = (id: Id) =>
    setFaults([{ kind: 'clock', nodes: id, offsetMs: TURNED_MS }], { title: `Clock of ${shortId(id)} ahead` })
  const others = ids.filter((id) => id !== meant)
  const follow = async (): Promise<void> => {
    // Nobody can follow a clock that follows another one.
    if (comparing.includes(meant)) await orderAll([meant], { time: { do: 'stop' } })
    await orderAll(others, { time: { do: 'follow', nodes: [meant] } })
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
            'Each asks those that it keeps to',
            () => void orderAll(comparing, { time: { do: 'compare' } })
          )
        : button(
            'Let all agree',
            ids.length > MAX_AGREEING ? `At most ${MAX_AGREEING} clocks agree` : 'Each keeps to the mean of all',
            () => void orderAll(ids, { time: { do: 'agree', nodes: ids } }),
            ids.length < 2 || ids.length > MAX_AGREEING
          )}
      {button(
        `Follow ${shortId(meant)}`,
        'All others keep to the clock of this one',
        () => void follow(),
        others.length === 0
      )}
      {button(`Turn ${shortId(meant)}`, 'Puts its clock 5 s ahead', () => void turn(meant), ids.length === 0)}
      {comparing.length > 0
        ? button('Stop', 'Each clock runs by itself again', () => void orderAll(comparing, { time: { do: 'stop' } }))
        : null}
    </div>
  )
}

function Row({ row, range }: { row: ClockRow; range: number }) {
  const { id, offMs, withinMs } = row
  const selection = useSelection()
  const isSelected = selection?.kind === 'node' && selection.id === id
  const at = (ms: number): number => 50 + (50 * Math.max(-range, Math.min(range, ms))) / range
  const style = { '--off': `${at(offMs)}%`, '--from': `${at(-(withinMs ?? 0))}%`, '--to': `${at(withinMs ?? 0)}%` }
  return (
    <tr data-selected={isSelected || undefined}>
      <th scope="row">
        <button type="button" className="link mono" onClick={() => selectNode(id)}>
          {shortId(id)}
        </button>
      </th>
      <td>
        <span className="clock-scale" style={style as CSSProperties} aria-hidden="true">
          {withinMs === null ? null : <i className="may" />}
          <i className="is" />
        </span>
        <span className="unseen">
          {withinMs === null ? 'compared with nobody' : `may be off by ${signed(withinMs)}`}
        </span>
      </td>
      <td className="num">{signed(offMs)}</td>
    </tr>
  )
}
