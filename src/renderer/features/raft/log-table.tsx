import { useState } from 'react'
import { nodeLabel } from '../../../shared/ring/ids'
import { entryAt, entryWords, type GroupFigure, type GroupMember } from './group-figure'

/** How many colours the terms cycle through. Each cell also shows its term. */
const COLOURS = 4

/** The tail of each member's log, one row per member and one column per entry, with details of the selected entry. */
export function LogTable({ group }: { group: GroupFigure }) {
  const { members, indexes, commit } = group
  const [chosen, setChosen] = useState<number | null>(null)
  const last = indexes.at(-1) ?? 0
  const shown = chosen !== null && indexes.includes(chosen) ? chosen : last
  return (
    <>
      <section className="section group-log" aria-label="Log">
        <h3 className="padded">
          Log <span className="soft">numbered by term, dashed until committed</span>
        </h3>
        <table aria-label="Logs of the members">
          <thead>
            <tr>
              <th scope="col">
                <span className="unseen">member</span>
              </th>
              {indexes.map((index) => (
                <th key={index} scope="col">
                  <button type="button" aria-pressed={index === shown} onClick={() => setChosen(index)}>
                    {index}
                  </button>
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {members.map((member) => (
              <Row key={member.id} member={member} indexes={indexes} />
            ))}
          </tbody>
          <tfoot>
            <tr>
              <td />
              {indexes.map((index) => (
                <td key={index} className={index <= commit ? 'done' : 'open'} />
              ))}
            </tr>
          </tfoot>
        </table>
      </section>
      <section className="section group-entry" aria-label="Entry">
        <h3 className="padded">Entry {shown}</h3>
        <p>{entryWords(group, shown)}</p>
      </section>
    </>
  )
}

function Row({ member, indexes }: { member: GroupMember; indexes: readonly number[] }) {
  const { id, raft, log } = member
  return (
    <tr data-role={raft?.role ?? 'down'}>
      <th scope="row" className="mono">
        {nodeLabel(id)}
      </th>
      {indexes.map((index) => {
        const entry = entryAt(member, index)
        if (entry === undefined) return <td key={index} className="none" />
        const isOpen = index > (log?.commit ?? 0)
        return (
          <td
            key={index}
            data-term={entry.term % COLOURS}
            data-open={isOpen || undefined}
            title={`${entry.text}${isOpen ? '' : ', committed'}`}
          >
            <span>{entry.term}</span>
          </td>
        )
      })}
    </tr>
  )
}
