import type { KeyHistoryView } from '../../../shared/api/responses'
import { type Id, arcLabel } from '../../../shared/ring/ids'
import { Term, WithTerms } from '../../ui/term'
import { useLab } from '../../state/window/lab'
import { holdersOf, viewOf } from '../../state/model/key-view'
import { roleOfCopy } from '../../state/model/ownership'
import { clockTime } from '../../state/text/format'
import { NodeLink } from '../../widgets/node-link'

type Replica = NonNullable<KeyHistoryView['copies']>[number]

/** The replicas of a key, the version that each holds, and their view. Renders nothing without replication. */
export function KeyReplicas({ id, replicas }: { id: Id; replicas: readonly Replica[] }) {
  const nodes = useLab((lab) => lab.nodes)
  const startedAt = useLab((lab) => lab.startedAt)
  const view = viewOf(nodes, id)
  if (view === null) return null
  const order = holdersOf({ id, holders: replicas.map(({ node }) => node) })
  const sorted = [...replicas].sort((a, b) => order.indexOf(a.node) - order.indexOf(b.node))
  const missing = view.members.filter((member) => !replicas.some((copy) => copy.node === member.id))
  return (
    <section className="section" aria-label="Copies">
      <h3 className="row-head">
        <span className="strong">
          <Term name="copy">Copies</Term>
        </span>
        <span className="hint">
          <span className="mono">
            <Term name="(a, b]">{arcLabel(view.start, view.end)}</Term>
          </span>
          {' · '}
          <Term name="view">{`epoch ${view.epoch}`}</Term>
        </span>
      </h3>
      <ul className="replicas">
        {sorted.map((copy) => (
          <li key={copy.node} data-stale={copy.stale || undefined}>
            <NodeLink id={copy.node} />
            <Role keyId={id} node={copy.node} />
            <span className={copy.stale ? 'tone-warn' : 'soft'}>{wordsOf(copy, startedAt)}</span>
          </li>
        ))}
        {missing.map(({ id: member }) => (
          <li key={member}>
            <NodeLink id={member} />
            <Role keyId={id} node={member} />
            {nodes.some((node) => node.id === member && node.outside === true) ? (
              <span className="soft">unknown</span>
            ) : (
              <span className="tone-warn">no copy yet</span>
            )}
          </li>
        ))}
      </ul>
      {view.state === 'serving' ? null : (
        <p className="why tone-warn">
          <WithTerms
            text={
              view.state === 'changing'
                ? 'The next view is being decided; requests wait for it.'
                : 'Too few copies answer: quorum reads and writes fail here.'
            }
          />
        </p>
      )}
    </section>
  )
}

function Role({ keyId, node }: { keyId: Id; node: Id }) {
  const role = useLab((lab) => roleOfCopy(lab, keyId, node))
  return <span className="soft">{role}</span>
}

/** When the replica's value was written. A version starts with the wall-clock time. */
function wordsOf({ version, deleted, stale }: Replica, startedAt: number): string {
  const atMs = Number(version.slice(0, version.indexOf('.'))) - startedAt
  const made = atMs < 0 ? 'written in an earlier run' : `${deleted ? 'deleted' : 'written'} ${clockTime(atMs)}`
  return stale ? `stale: ${made}` : made
}
