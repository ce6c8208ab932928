import { ArrowRight, CircleDot } from 'lucide-react'
import { useState } from 'react'
import { shortId } from '../../shared/ids'
import { MAX_GROUP, MIN_GROUP } from '../../shared/limits'
import { LIVE_STATES } from '../../shared/model'
import { promiseOf } from '../../shared/services/raft'
import { NodeGlyph } from '../glyphs/node-glyph'
import { ScrollRegion } from '../inspector/scroll-region'
import { ServiceHead } from '../inspector/service-head'
import { chosenNodes } from '../actions/multi-select'
import { crashNode } from '../actions/lab'
import { shallowEqual, useLab, useReadOnlyReason, useSelection, useWindow } from '../state/lab'
import { orderAll } from '../actions/service'
import { selectNode } from '../actions/window'
import { CommandForm } from './command-form'
import { behindWords, type GroupFigure, groupSummary, memberWords } from './group-figure'
import { LogTable } from './log-table'
import { useGroup } from './use-group'
import './raft.css'

/** Nodes that a group begins with where nobody chose any. */
const USUAL = 5

/** The group of nodes that keeps one log: what can be done to it, its logs and its members. */
export function GroupPanel() {
  const group = useGroup()
  const size = group?.members.length ?? 0
  return (
    <>
      <ServiceHead
        glyph={<CircleDot size={16} strokeWidth={1.75} />}
        title={group === null ? 'Group' : `Group of ${size}`}
        summary={group === null ? 'Nodes that keep one log, and elect who writes it.' : promiseOf(size)}
      />
      <div className="inspector-body">
        {group === null ? <Form /> : <Actions group={group} />}
        {group === null ? null : (
          <ScrollRegion label="Group">
            <LogTable group={group} />
            <section className="section group-members" aria-label="Members">
              <h3 className="padded">Members</h3>
              <p className="padded soft">{groupSummary(group)}</p>
              {group.members.map((member) => (
                <button key={member.id} type="button" className="link" onClick={() => selectNode(member.id)}>
                  <span className="mono">{shortId(member.id)}</span>
                  <span className="cut" data-role={member.raft?.role ?? 'down'}>
                    {memberWords(member, group)}
                  </span>
                  <span className="soft">{behindWords(member, group)}</span>
                </button>
              ))}
            </section>
          </ScrollRegion>
        )}
      </div>
    </>
  )
}

/** The chosen nodes, or some of the ring, become a group. */
function Form() {
  const readOnly = useReadOnlyReason()
  const chosen = useWindow(chosenNodes, shallowEqual)
  const nodes = useLab((lab) => lab.nodes)
  const live = (chosen.length > 0 ? chosen : nodes).filter(({ state }) => LIVE_STATES.includes(state))
  const some = chosen.length > 0 ? live : live.filter((_, i) => (i * USUAL) % live.length < USUAL)
  const ids = some.map(({ id }) => id)
  const isFit = ids.length >= MIN_GROUP && ids.length <= MAX_GROUP
  const why = readOnly ?? (isFit ? null : `A group has ${MIN_GROUP} to ${MAX_GROUP} members`)
  const [first = '', ...others] = ids
  return (
    <>
      <div className="node-actions many" role="group" aria-label="Actions on groups">
        <button
          type="button"
          className="button"
          disabled={why !== null}
          title={why ?? ids.map(shortId).join(', ')}
          onClick={() => void orderAll([first], { raft: { do: 'form', nodes: others } })}
        >
          {`Form a group of ${ids.length}`}
        </button>
      </div>
      <p className="section soft">
        {chosen.length > 0
          ? isFit
            ? promiseOf(ids.length)
            : why
          : `Choose ${MIN_GROUP} to ${MAX_GROUP} nodes on the ring, or take these ${ids.length}: ${ids.map(shortId).join(', ')}.`}
      </p>
    </>
  )
}

function Actions({ group }: { group: GroupFigure }) {
  const readOnly = useReadOnlyReason()
  const selection = useSelection()
  const [isWriting, setWriting] = useState(false)
  const { first, members } = group
  const leader = first?.raft?.role === 'leader' ? first : null
  const meant = selection?.kind === 'node' ? selection.id : null
  const member = members.find(({ id }) => id === meant)
  const voter = member ?? members.find((one) => one !== leader && one.raft?.role === 'follower')
  const ask = leader?.id ?? members.find(({ raft }) => raft !== null)?.id ?? ''
  return (
    <>
      <div className="node-actions many" role="group" aria-label="Actions on the group">
        <button
          type="button"
          className="button"
          disabled={readOnly !== null}
          title={readOnly ?? 'Writes a setting into the log'}
          aria-expanded={isWriting}
          onClick={() => setWriting(!isWriting)}
        >
          <ArrowRight size={13} strokeWidth={1.75} /> Send a command
        </button>
        <button
          type="button"
          className="button"
          disabled={readOnly !== null || leader === null}
          title={readOnly ?? (leader === null ? 'Nobody leads' : `Crashes ${shortId(leader.id)}`)}
          onClick={() => leader !== null && void crashNode(leader.id)}
        >
          <NodeGlyph status="crashed" size={12} /> Stop the leader
        </button>
        {voter === undefined || voter.raft === null ? null : (
          <button
            type="button"
            className="button"
            disabled={readOnly !== null}
            title={readOnly ?? 'It stands for election at once, whoever leads'}
            onClick={() => void orderAll([voter.id], { raft: { do: 'time-out' } })}
          >
            {`Time out ${shortId(voter.id)}`}
          </button>
        )}
        {meant === null || (member === undefined && members.length >= MAX_GROUP) ? null : (
          <button
            type="button"
            className="button"
            disabled={readOnly !== null}
            title={readOnly ?? 'One member after the other'}
            onClick={() =>
              void orderAll([ask], { raft: { do: member === undefined ? 'add' : 'remove', nodes: [meant] } })
            }
          >
            {`${member === undefined ? 'Add' : 'Remove'} ${shortId(meant)}`}
          </button>
        )}
      </div>
      {isWriting ? <CommandForm at={ask} onDone={() => setWriting(false)} /> : null}
    </>
  )
}
