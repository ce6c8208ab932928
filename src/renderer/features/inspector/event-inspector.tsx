import { useMemo } from 'react'
import { nodeMsBetween } from '../../../shared/model/node-clock'
import { useNodeClock } from '../../state/window/use-now'
import type { PointerCause, Recorded } from '../../../shared/model/events'
import { arcLabel, nodeLabel, type Id } from '../../../shared/ring/ids'
import type { PredicateName } from '../../../shared/model/types'
import { keyText } from '../../../shared/ring/key-text'
import { count, millis, plural } from '../../../shared/util/words'
import { Term, WithTerms } from '../../ui/term'
import { useNow } from '../../state/window/use-now'
import { shownLab, shownWords, windowStore } from '../../state/window/lab'
import { selectEvent } from '../../actions/window'
import { causesOf, effectsOf } from '../../state/text/causes'
import { seconds } from '../../state/text/format'
import { eventWords } from '../../../shared/wording/events'
import { LOSS_REASONS } from '../../state/text/losses'
import { requirement, VIOLATIONS } from '../../../shared/wording/predicates'
import { Fact } from './fact'
import { InspectorHead } from './inspector-head'
import { BeliefColumns } from './belief-columns'
import { MomentLink } from '../../widgets/moment-link'
import { NodeLink, SuccessorLink } from '../../widgets/node-link'
import { ScrollRegion } from '../../ui/scroll-region'
import { RepairTree, useOtherEnd } from './explain/repair-tree'
import { ReplayButton } from '../../widgets/replay-button'

/** Inspects an event: the nodes involved, its cause, what it changed, and its effects. */
export function EventInspector({ event }: { event: Recorded }) {
  const words = shownWords(event)
  const tone = words.tone === 'plain' ? 'soft' : `tone-${words.tone}`
  const second = useNow(REFRESH_MS)
  const { cause, effects } = useCauses(event, second)
  const other = useOtherEnd(event, second)
  return (
    <>
      <InspectorHead
        glyph={
          <svg width={14} height={14} viewBox="-7 -7 14 14" aria-hidden="true" className={tone}>
            <path d="M0 -5L5 0L0 5L-5 0Z" fill="none" stroke="currentColor" strokeWidth={1.5} />
          </svg>
        }
        title={words.kind}
        summary={words.text}
        tone={tone}
      />
      <div className="inspector-body head-line">
        <ScrollRegion label="Event">
          <dl className="facts section">
            <Fact name="At">
              <MomentLink atMs={event.atMs} seq={event.seq} /> <ReplayButton seq={event.seq} />
            </Fact>
            <Fact name="Number">{event.seq}</Fact>
            <Fact name="Who">
              <Who event={event} nodes={words.nodes} />
            </Fact>
            <Fact name="Why">
              <WithTerms text={reasonOf(event) ?? ''} />
              {cause === undefined ? null : <EventLink event={cause} />}
              {cause === undefined && reasonOf(event) === null ? '–' : null}
            </Fact>
            <More event={event} />
            {other === undefined ? null : <OtherEnd event={event} other={other} />}
          </dl>
          {event.type === 'keys-lost' || event.type === 'keys-found' ? <Keys event={event} /> : null}
          <Change event={event} />
          <Effects effects={effects} />
          <RepairTree event={event} second={second} />
        </ScrollRegion>
      </div>
    </>
  )
}

/** How often the event's effects are recomputed, ms. */
const REFRESH_MS = 1_000

/** The event's cause and effects, as far as the log shows them so far. */
function useCauses(event: Recorded, second: number): { cause: Recorded | undefined; effects: readonly Recorded[] } {
  return useMemo(() => {
    const { events } = shownLab(windowStore.get())
    const causes = causesOf(events)
    const seq = causes.get(event.seq)
    return { cause: events.find((one) => one.seq === seq), effects: effectsOf(event.seq, events, causes) }
    // oxlint-disable-next-line react/exhaustive-deps -- the second stands for the log, which changes far more often
  }, [event, second])
}

/** The nodes that the event names, plus the user if it is a user event. */
function Who({ event, nodes }: { event: Recorded; nodes: readonly Id[] }) {
  const others = [...new Set(nodes)].map((id) => <NodeLink key={id} id={id} className="spaced" />)
  if (event.type !== 'user') return others.length > 0 ? others : 'the ring'
  return (
    <>
      {others.length === 0 ? 'you or a program' : 'you or a program, on '}
      {others}
    </>
  )
}

function EventLink({ event }: { event: Recorded }) {
  const words = shownWords(event)
  return (
    <button
      type="button"
      className="link event-link"
      aria-label={`Event ${event.seq}: ${words.text}`}
      onClick={() => selectEvent(event)}
    >
      {words.text}
    </button>
  )
}

/** The event that ended or began a predicate's violation, with its cause. */
function OtherEnd({ event, other }: { event: Recorded; other: Recorded }) {
  const { cause } = useCauses(other, 0)
  const took = seconds(
    nodeMsBetween(useNodeClock(), Math.min(other.atMs, event.atMs), Math.max(other.atMs, event.atMs))
  )
  return (
    <Fact name={event.type === 'invariant-broken' ? 'Healed' : 'Broke'}>
      {event.type === 'invariant-broken' ? `after ${took}, ` : `${took} earlier, `}
      <EventLink event={other} />
      {cause === undefined ? null : (
        <>
          {' by '}
          <EventLink event={cause} />
        </>
      )}
    </Fact>
  )
}

/** The keys that an event lists, and a count of the rest. */
function Keys({ event }: { event: Extract<Recorded, { type: 'keys-lost' | 'keys-found' }> }) {
  const { keys, sample } = event
  return (
    <section className="section" aria-label="Keys">
      <h3 className="event-head">{event.type === 'keys-lost' ? 'Lost' : 'Found'}</h3>
      <ul className="event-keys mono">
        {sample.map((key) => (
          <li key={key} className="cut">
            {keyText(key)}
          </li>
        ))}
      </ul>
      {keys > sample.length ? <p className="hint">{`and ${plural(keys - sample.length, 'more key')}`}</p> : null}
    </section>
  )
}

function byKind(events: readonly Recorded[]): ReadonlyMap<string, readonly Recorded[]> {
  return Map.groupBy(events, (event) => eventWords(event).kind)
}

/** The effects grouped by kind, with a link to the first of each. */
function Effects({ effects }: { effects: readonly Recorded[] }) {
  const kinds = byKind(effects)
  return (
    <section className="section" aria-label="Effects">
      <h3 className="event-head">Effects</h3>
      {kinds.size === 0 ? <p className="hint">None in the log.</p> : null}
      <ul>
        {[...kinds].map(([kind, events]) => (
          <li key={kind} className="set-off">
            <span className="num">{count(events.length)} ×</span>
            <span>{kind}</span>
            {events.slice(0, 1).map((first) => (
              <EventLink key={first.seq} event={first} />
            ))}
          </li>
        ))}
      </ul>
    </section>
  )
}

const POINTER_REASONS: Readonly<Record<PointerCause, string>> = {
  bootstrap: 'it is the first node of the ring',
  join: 'a node joins',
  stabilize: 'a maintenance round queried its neighbours',
  notify: 'a neighbour notified it',
  dead: 'a neighbour does not answer',
  leave: 'a neighbour leaves',
  restore: 'the lab sets the pointers with which a ring starts',
  program: 'its program handled a message'
}

/** The cause stated in the event itself, or null if it can only be inferred from the log. */
function reasonOf(event: Recorded): string | null {
  switch (event.type) {
    case 'predecessor-changed':
    case 'successors-changed':
      return POINTER_REASONS[event.cause]
    case 'fingers-changed':
      return 'a finger lookup returned a different node'
    case 'served-changed':
      return event.cause === 'view changed' ? 'a view change moved the range to or from this node' : event.cause
    case 'keys-lost':
      return event.cause === undefined ? null : LOSS_REASONS[event.cause]
    case 'keys-found':
      return 'a reachable node holds them again'
    case 'peer-dead':
      return EVIDENCE[event.evidence]
    case 'node-state':
    case 'transfer':
      return event.reason ?? null
    case 'node-error':
      return 'a bug in the program, not caused by a peer or the network'
    case 'lookup':
      return `a request that ${nodeLabel(event.lookup.origin)} received`
    default:
      return null
  }
}

const EVIDENCE = {
  refused: 'its port refuses connections',
  timeout: 'it did not answer in time',
  told: 'it says that it is not on the ring'
} as const

/** A broken predicate in words. A newer file may name one that is unknown here. */
const violation = (name: string): string =>
  name in VIOLATIONS ? `${VIOLATIONS[name as PredicateName].toLowerCase()} (${name})` : name

function More({ event }: { event: Recorded }) {
  switch (event.type) {
    case 'transfer':
      return (
        <>
          <Fact name="Arc">
            <span className="mono">{arcLabel(event.start, event.end)}</span>
          </Fact>
          <Fact name="Keys">{`${event.moved} of ${plural(event.total, 'key')}`}</Fact>
          <Fact name="Took">{millis(event.tookMs)}</Fact>
        </>
      )
    case 'health-changed':
      return event.broken.length === 0 ? null : (
        <Fact name="Broken">
          <WithTerms text={event.broken.map(violation).join('; ')} />
        </Fact>
      )
    case 'invariant-broken':
    case 'invariant-restored':
      return (
        <>
          <Fact name="Predicate">
            <Term name={event.name} />
            {`: ${requirement(event.name).toLowerCase()}`}
          </Fact>
          <Fact name={event.type === 'invariant-broken' ? 'Since' : 'Broken since'}>
            <MomentLink atMs={event.since} />
          </Fact>
          <Fact name="Seen by">the lab’s observer</Fact>
        </>
      )
    case 'node-state':
      return <Fact name="Address">{event.address}</Fact>
    default:
      return null
  }
}

/** For an event that changed pointers, their values before and after. */
function Change({ event }: { event: Recorded }) {
  if (event.type === 'predecessor-changed')
    return <Changed Link={NodeLink} rows={[['predecessor', event.before, event.after]]} />
  if (event.type !== 'successors-changed') return null
  const length = Math.max(event.before.length, event.after.length)
  const rows = Array.from({ length }, (_, i): [string, Id | null, Id | null] => [
    `successor ${i + 1}`,
    event.before[i] ?? null,
    event.after[i] ?? null
  ])
  return <Changed Link={SuccessorLink} rows={rows} />
}

interface ChangedProps {
  rows: readonly (readonly [string, Id | null, Id | null])[]
  Link: typeof NodeLink
}

function Changed({ rows, Link }: ChangedProps) {
  return (
    <table className="beliefs section" aria-label="What it changed">
      <BeliefColumns />
      <thead>
        <tr>
          <th scope="col" className="head">
            Changed
          </th>
          <th scope="col">before</th>
          <th scope="col">after</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(([label, before, after]) => (
          <tr key={label} data-verdict={before === after ? 'right' : 'changed'}>
            <th scope="row">{label}</th>
            <td>
              {before === null ? (
                '–'
              ) : before === after ? (
                <Link id={before} className="soft" />
              ) : (
                <s>
                  <Link id={before} />
                </s>
              )}
            </td>
            <td className="truth">
              {after === null ? '–' : <Link id={after} className={before === after ? 'soft' : 'strong'} />}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  )
}
