import * as Ariakit from '@ariakit/react'
import { X } from 'lucide-react'
import { memo, type ReactNode } from 'react'
import type { Recorded } from '../../../shared/model/events'
import type { PredicateView } from '../../../shared/model/types'
import { count } from '../../../shared/util/words'
import { Term } from '../../ui/term'
import { LevelGlyph } from '../../widgets/glyphs/level-glyph'
import { NodeLink } from '../../widgets/node-link'
import { isPadding, useLab, useWindow } from '../../state/window/lab'
import { openSheet, selectEvent } from '../../actions/window'
import { eventWords } from '../../../shared/wording/events'
import { clockTime } from '../../state/text/format'
import { guarantee, LEVEL_TONES, requirement, verdict, VIOLATIONS } from '../../../shared/wording/predicates'
import { Losses } from './losses'
import { SilentNodes } from './silent-nodes'

/** How many nodes a row lists; the rest are shown as a count. */
const NAMED_NODES = 8

/** Makes its children the anchor of the invariants popover. */
export function InvariantsAnchor({ children }: { children: ReactNode }) {
  const open = useWindow((state) => state.sheet === 'invariants')
  return (
    <Ariakit.PopoverProvider
      open={open}
      setOpen={(next) => openSheet(next ? 'invariants' : null)}
      placement="bottom-start"
    >
      {children}
      <Ariakit.Popover className="invariants" gutter={8} overflowPadding={12} fixed unmountOnHide>
        <Invariants />
      </Ariakit.Popover>
    </Ariakit.PopoverProvider>
  )
}

function Invariants() {
  const predicates = useLab((lab) => lab.health.predicates)
  const regime = useLab((lab) => lab.health.regime)
  return (
    <>
      <div className="invariants-head">
        <Ariakit.PopoverHeading className="dialog-title" render={<h2 />}>
          Invariants
        </Ariakit.PopoverHeading>
        <Ariakit.PopoverDismiss className="button bare icon small" aria-label="Close">
          <X size={16} strokeWidth={1.75} />
        </Ariakit.PopoverDismiss>
      </div>
      <SilentNodes />
      {regime === 'empty' ? (
        <p className="invariants-note soft">No node is live: there is no ring to check.</p>
      ) : predicates.length === 0 ? (
        <RecordedViolations />
      ) : (
        <>
          <p className="invariants-note soft">{`${verdict(predicates)}. ${guarantee({ regime, predicates })}.`}</p>
          <ul className="invariants-list" aria-label="Predicates">
            {predicates.map((predicate) => (
              <Row key={predicate.name} predicate={predicate} />
            ))}
          </ul>
        </>
      )}
      <Losses />
      <p className="invariants-note invariants-foot hint">
        Checked by the lab’s observer, which sees all nodes; no single node knows this.
      </p>
    </>
  )
}

/** An older snapshot names the violated predicates, but not their levels, times or nodes. */
function RecordedViolations() {
  const broken = useLab((lab) => lab.health.broken)
  const violated = Object.entries(VIOLATIONS).filter(([name]) => broken.includes(name))
  return (
    <div className="invariants-note">
      <p className="soft">{`This file records only which predicates were violated: ${broken.join(', ') || 'none'}.`}</p>
      {violated.map(([name, text]) => (
        <p key={name}>{`${name}: ${text}.`}</p>
      ))}
    </div>
  )
}

const Row = memo(function Row({ predicate }: { predicate: PredicateView }) {
  const { name, title, level, sinceMs, seq, nodes } = predicate
  const cause = useLab((lab) => (seq === null ? undefined : lab.events.findLast((one) => one.seq === seq)))
  return (
    <li data-predicate={name} data-level={level}>
      <LevelGlyph level={level} />
      <span className="cut">
        <span className="invariant-name mono">
          <Term name={name} />
        </span>{' '}
        {title}
      </span>
      <span className={`tone-${LEVEL_TONES[level]}`}>{level}</span>
      <span className="hint">
        since <CauseLink event={cause}>{clockTime(sinceMs)}</CauseLink>
      </span>
      <span className="invariant-meaning soft">{requirement(name)}</span>
      {level === 'holds' || cause === undefined ? null : (
        <span className="invariant-cause">{`Why: ${eventWords(cause, isPadding).text}`}</span>
      )}
      {nodes.length === 0 ? null : <Nodes nodes={nodes} />}
    </li>
  )
})

function Nodes({ nodes }: { nodes: readonly string[] }) {
  const more = nodes.length - NAMED_NODES
  return (
    <span className="invariant-nodes">
      {nodes.slice(0, NAMED_NODES).map((id) => (
        <NodeLink key={id} id={id} />
      ))}
      {more > 0 ? <span className="hint">{`and ${count(more)} more`}</span> : null}
    </span>
  )
}

/** Links to the event that last changed a predicate's level, while the log still has it. */
function CauseLink({ event, children }: { event: Recorded | undefined; children: string }) {
  if (event === undefined) return <span className="mono">{children}</span>
  const { text } = eventWords(event, isPadding)
  return (
    <button
      type="button"
      className="link mono"
      title={text}
      aria-label={`${children}: ${text}`}
      onClick={() => selectEvent(event)}
    >
      {children}
    </button>
  )
}
