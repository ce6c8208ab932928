/** The figures next to a lesson's text, drawn from the current state of the ring. */
import { useMemo } from 'react'
import type { KeyRow } from '../../../shared/api/responses'
import { entryLabel } from '../../../shared/model/padding'
import { arcShare, idSpace, nodeLabel } from '../../../shared/ring/ids'
import type { Figure as FigureName } from '../../../shared/formats/lesson'
import { isKeyAct, remainder } from '../../../shared/lessons/run'
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'
import { plural, count } from '../../../shared/util/words'
import { LevelGlyph } from '../../widgets/glyphs/level-glyph'
import { NodeGlyph } from '../../widgets/glyphs/node-glyph'
import { isPadding, shallowEqual, useLab, useShownLookup } from '../../state/window/lab'
import { keyPage } from '../../state/queries/sources'
import { useKeyQuery } from '../../state/queries/use-key-query'
import { behindById, statusOf } from '../../state/text/node-status'
import { requirement } from '../../../shared/wording/predicates'
import type { LessonRun } from './lesson-store'

/** The figure of a frame. */
export function Figure({ figure, run }: { figure: FigureName; run: LessonRun }) {
  switch (figure) {
    case 'modulo':
      return <Modulo run={run} />
    case 'halving':
      return <Halving run={run} />
    case 'lists':
      return <Lists />
    case 'copies':
      return <Replicas />
    case 'invariants':
      return <Invariants />
    case 'sides':
      return <Sides />
  }
}

const MAX_CELLS = 1000

function useRows(): readonly KeyRow[] {
  const answer = useKeyQuery({ limit: MAX_CELLS, sort: 'id' } as const, keyPage)?.result
  return answer?.ok === true ? answer.value.rows : []
}

const live = (nodes: readonly NodeView[]): NodeView[] => nodes.filter(({ state }) => LIVE_STATES.includes(state))

/**
 * Shows the keys twice, in id order: those that mod N hashing would move, and those that moved on the ring. The lesson
 * asks for the count, so it stays hidden until the question is answered.
 */
function Modulo({ run }: { run: LessonRun }) {
  const rows = useRows()
  const servers = useLab((lab) => live(lab.nodes).length)
  const { opened, measured, phase, lesson, at } = run
  // The rows arrive later, and must not push the step's button away from a tap.
  const keys = Math.min((measured ?? opened)?.numbers['keys'] ?? 0, MAX_CELLS)
  const isRevealed = phase === 'revealed'
  const from = opened?.numbers['live'] ?? servers
  const after = measured?.numbers['live'] ?? from
  const hasChanged = after !== from
  const shrinks = lesson.frames[at]?.act.some((one) => one.do === 'leave' || one.do === 'crash') === true
  const to = hasChanged ? after : from + (shrinks ? -1 : 1)
  const moves = (row: KeyRow): boolean => isRevealed && remainder(row.id, from) !== remainder(row.id, to)
  const moved = new Set(hasChanged ? measured?.movedKeys : [])
  return (
    <figure className="lesson-figure" aria-label="Keys that move">
      <figcaption>
        <span>{`mod ${from} → mod ${to}`}</span>
        <span className="num">
          {isRevealed ? `${rows.filter(moves).length} of ${plural(keys, 'key')} would move` : plural(keys, 'key')}
        </span>
      </figcaption>
      <Cells length={keys} rows={rows} isLit={moves} />
      <figcaption>
        <span>on the ring</span>
        <span className="num">{hasChanged ? `${moved.size} of ${keys} moved` : 'one arc moves'}</span>
      </figcaption>
      <Cells length={keys} rows={rows} isLit={({ key }) => moved.has(key)} />
    </figure>
  )
}

const Cells = ({
  length,
  rows,
  isLit
}: {
  length: number
  rows: readonly KeyRow[]
  isLit: (row: KeyRow) => boolean
}) => (
  <div className="lesson-cells" aria-hidden="true">
    {Array.from({ length }, (_, i) => rows[i]).map((row, i) => (
      <i key={i} data-lit={(row !== undefined && isLit(row)) || undefined} title={row?.key} />
    ))}
  </div>
)

/** The remaining distance to the key after each hop of the frame's lookup. A frame without one shows the student's. */
function Halving({ run: { lesson, at, opened, measured } }: { run: LessonRun }) {
  const shown = useShownLookup()
  const { before = [], act = [] } = lesson.frames[at] ?? {}
  const lookup = [...before, ...act].some(isKeyAct) ? (measured?.lookup ?? opened?.lookup ?? null) : shown
  const bits = useLab((lab) => lab.settings.bits)
  const steps = useMemo(() => {
    if (lookup === null) return []
    const space = idSpace(bits)
    const route = [lookup.origin, ...lookup.path.filter(({ ok }) => ok).map(({ to }) => to)]
    return route.slice(0, lookup.hops + 1).map((id) => ({ id, share: arcShare(space, id, lookup.target) }))
  }, [lookup, bits])
  if (steps.length === 0) return <p className="hint">The bars appear after the lookup.</p>
  return (
    <figure className="lesson-figure" aria-label="Distance left after each hop">
      <ol className="lesson-bars">
        {steps.map(({ id, share }, i) => (
          <li key={`${i} ${id}`}>
            <span className="mono">{nodeLabel(id)}</span>
            <span className="track">
              <span style={{ width: `${Math.max(0.5, share * 100)}%` }} />
            </span>
            <span className="num">{`${(share * 100).toFixed(1)} %`}</span>
          </li>
        ))}
      </ol>
    </figure>
  )
}

const SHOWN_ENTRIES = 4

/** Each node's successor list, with dead entries struck through. */
function Lists() {
  const nodes = useLab((lab) => lab.nodes)
  const behindList = useLab((lab) => lab.health.behind)
  const behind = behindById(behindList)
  return (
    <figure className="lesson-figure" aria-label="Successor lists">
      <ul className="lesson-lists">
        {live(nodes).map((node) => (
          <li key={node.id}>
            <NodeGlyph status={statusOf(node, behind)} size={10} />
            <span className="mono">{nodeLabel(node.id)}</span>
            <span className="mono soft">
              {node.successors.slice(0, SHOWN_ENTRIES).map((id) =>
                behind.get(node.id)?.stale.includes(id) === true ? (
                  <s key={id} className="tone-warn">
                    {entryLabel(id, isPadding)}{' '}
                  </s>
                ) : (
                  `${nodeLabel(id)} `
                )
              )}
              {node.successors.length > SHOWN_ENTRIES ? '…' : ''}
            </span>
          </li>
        ))}
      </ul>
    </figure>
  )
}

/** How many keys each node holds. */
function Replicas() {
  const nodes = useLab((lab) => lab.nodes)
  const most = nodes.reduce((max, node) => Math.max(max, node.keys), 1)
  return (
    <figure className="lesson-figure" aria-label="Keys held by each node">
      <ul className="lesson-bars">
        {nodes.map((node) => (
          <li key={node.id}>
            <span className="mono">{nodeLabel(node.id)}</span>
            <span className="track">
              <span
                data-out={!LIVE_STATES.includes(node.state) || undefined}
                style={{ width: `${(node.keys / most) * 100}%` }}
              />
            </span>
            <span className="num">{LIVE_STATES.includes(node.state) ? count(node.keys) : node.state}</span>
          </li>
        ))}
      </ul>
    </figure>
  )
}

/** The ten predicates with their levels. */
function Invariants() {
  const predicates = useLab((lab) => lab.health.predicates)
  return (
    <figure className="lesson-figure" aria-label="Predicates">
      <ul className="lesson-lists">
        {predicates.map(({ name, level }) => (
          <li key={name} data-level={level}>
            <LevelGlyph level={level} />
            <span className="strong">{name}</span>
            <span className="soft">{requirement(name)}</span>
          </li>
        ))}
      </ul>
    </figure>
  )
}

/** Each node's successor, in two columns by half of the ring. If the ring has split, each side forms its own cycle. */
function Sides() {
  const nodes = useLab((lab) => live(lab.nodes), shallowEqual)
  const cuts = useLab((lab) => lab.faults.filter(({ what }) => what.kind === 'cut').length)
  return (
    <figure className="lesson-figure" aria-label="Successors">
      <figcaption>
        <span>each node and its successor</span>
        <span className={cuts > 0 ? 'tone-bad' : 'hint'}>{cuts > 0 ? 'partitioned' : 'no partition'}</span>
      </figcaption>
      <ul className="lesson-lists two">
        {nodes.map((node) => (
          <li key={node.id}>
            <span className="mono">{`${nodeLabel(node.id)} → ${entryLabel(node.successors[0] ?? node.id, isPadding)}`}</span>
          </li>
        ))}
      </ul>
    </figure>
  )
}
