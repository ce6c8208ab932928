import type { ForeignNodeView } from '../../shared/model'
import { arcShare, idSpace, shortId } from '../../shared/ids'
import { STATUS_TONE, NodeGlyph } from '../glyphs/node-glyph'
import { useLab } from '../state/lab'
import { groupId, percent } from '../text/format'
import { FOREIGN_KINDS, foreignNodeSummary } from '../text/foreign-node'
import { Fact } from './fact'
import { InspectorHead } from './inspector-head'
import { NodeLink } from './node-link'
import { ScrollRegion } from './scroll-region'

/** A member of the ring that is no node of ours: what it says of itself, does wrong and cannot do. */
export function ForeignNodeInspector({ foreignNode: stranger }: { foreignNode: ForeignNodeView }) {
  const { id, address, kind, flaws } = stranger
  const look = flaws.length > 0 ? 'flawed' : 'stranger'
  const { cannot, broken } = FOREIGN_KINDS[kind]
  return (
    <>
      <InspectorHead
        glyph={<NodeGlyph status={look} size={14} />}
        title={shortId(id)}
        summary={foreignNodeSummary(stranger)}
        tone={STATUS_TONE[look]}
      />
      <div className="inspector-body">
        <ScrollRegion label="Node">
          <dl className="facts section">
            <Fact name="Id" copy={id} className="id">
              {groupId(id)}
            </Fact>
            <Fact name="Address" copy={address}>
              <span className="mono">{address}</span>
            </Fact>
            <Neighbours foreignNode={stranger} />
          </dl>
          <Flaws flaws={flaws} />
          <Points title="What it cannot do" points={cannot} />
          <Points title="Does not hold for its keys" points={broken} />
          <p className="section hint">Among our own nodes every promise holds as before.</p>
        </ScrollRegion>
      </div>
    </>
  )
}

/** By its own word. */
function Neighbours({ foreignNode: { id, predecessor, successors } }: { foreignNode: ForeignNodeView }) {
  const bits = useLab((lab) => lab.settings.bits)
  if (predecessor === null) return <Fact name="Place">it has not answered yet</Fact>
  const [next] = successors
  return (
    <>
      <Fact name="Owns">
        <span className="mono">{`(${shortId(predecessor)}, ${shortId(id)}]`}</span>
        {` · ${percent(arcShare(idSpace(bits), predecessor, id))}`}
      </Fact>
      <Fact name="Before it">
        <NodeLink id={predecessor} />
      </Fact>
      <Fact name="After it">{next === undefined ? 'nobody' : <NodeLink id={next} />}</Fact>
    </>
  )
}

function Flaws({ flaws }: Pick<ForeignNodeView, 'flaws'>) {
  if (flaws.length === 0) return null
  return (
    <section className="section points" aria-label="What it does wrong">
      <h3>What it does wrong</h3>
      <ul>
        {flaws.map(({ method, field, expected, got, says }) => (
          <li key={`${method} ${field} ${says}`}>
            <p className="tone-warn">{`${method}: ${says}`}</p>
            <dl className="flaw">
              <dt>{field}</dt>
              <dd>
                expected <Value text={expected} />, got <Value text={got} />
              </dd>
            </dl>
          </li>
        ))}
      </ul>
    </section>
  )
}

/** An id is named as everywhere; the whole of it is in the title. */
const Value = ({ text }: { text: string }) => (
  <span className="mono" title={text}>
    {/^[0-9a-f]{40}$/.test(text) ? shortId(text) : text}
  </span>
)

const Points = ({ title, points }: { title: string; points: readonly string[] }) => (
  <section className="section points" aria-label={title}>
    <h3>{title}</h3>
    <ul>
      {points.map((point) => (
        <li key={point}>{point}</li>
      ))}
    </ul>
  </section>
)
