/** Defines the one-click experiments: a summary, the faults to inject, and the nodes that they would affect. Pure. */
import type { FaultInput } from '../../../shared/model/fault'
import type { Id } from '../../../shared/ring/ids'
import { nodeLabel } from '../../../shared/ring/ids'
import { LIVE_STATES, type NodeView } from '../../../shared/model/types'
import type { Preview } from '../../state/stage/preview'

export interface Experiment {
  /** Also the title of its faults, which identifies them later. */
  summary: string
  /** What it would do to the current ring. */
  detail: string
  faults: FaultInput[]
  preview: Preview
}

export interface ExperimentGroup {
  name: string
  experiments: readonly Experiment[]
}

/**
 * The experiments for a ring. Those that need any one node take the selected node, if there is one. With fewer than two
 * live nodes only the `active` experiments remain, so that they can be undone.
 */
export function experimentsFor(
  nodes: readonly NodeView[],
  selected: Id | null,
  active: readonly string[] = []
): readonly ExperimentGroup[] {
  const live = nodes.filter(({ state }) => LIVE_STATES.includes(state)).map(({ id }) => id)
  const target = selected !== null && live.includes(selected) ? selected : null
  const at = (share: number): Id => target ?? live[Math.floor(share * live.length)] ?? ''
  const groups = [
    { name: 'Network', experiments: network(live, at(0.5)) },
    { name: 'Nodes', experiments: ofNodes(at(0.35), fullest(nodes), at(0.2)) }
  ]
  if (live.length >= 2) return groups
  return groups
    .map(({ name, experiments }) => ({
      name,
      experiments: experiments.filter(({ summary }) => active.includes(summary))
    }))
    .filter(({ experiments }) => experiments.length > 0)
}

const fullest = (nodes: readonly NodeView[]): Id =>
  nodes
    .filter(({ state }) => LIVE_STATES.includes(state))
    .reduce<NodeView | null>((most, node) => (most === null || node.keys > most.keys ? node : most), null)?.id ?? ''

/** The smaller side is one contiguous arc, so that the partition is drawn as a single line through the ring. */
function network(live: readonly Id[], slow: Id): Experiment[] {
  const few = Math.max(1, Math.floor(live.length * 0.45))
  const start = Math.floor(live.length / 2)
  const side = Array.from({ length: few }, (_, i) => live[(start + i) % live.length] ?? '')
  const others = live.filter((id) => !side.includes(id))
  return [
    {
      summary: 'Partition the network',
      detail: `${few} ${few === 1 ? 'node' : 'nodes'} on one side, ${others.length} on the other`,
      faults: [
        { kind: 'cut', from: side, to: others },
        { kind: 'cut', from: others, to: side }
      ],
      preview: { nodes: side, words: 'would be cut off' }
    },
    {
      summary: 'Lose one message in twenty',
      detail: 'on every link',
      faults: [{ kind: 'drop', from: null, to: null, percent: 5 }],
      preview: { nodes: live, words: '' }
    },
    {
      summary: 'Make one node slow',
      detail: `${nodeLabel(slow)} answers 100 ms late`,
      faults: [{ kind: 'delay', from: slow, to: null, ms: 100 }],
      preview: { nodes: [slow], words: 'would be slow' }
    },
    {
      summary: 'Hold request messages',
      detail: 'you decide whether they arrive',
      faults: [{ kind: 'hold', from: null, to: null, trace: 'request' }],
      preview: { nodes: [], words: '' }
    }
  ]
}

function ofNodes(hung: Id, owner: Id, skewed: Id): Experiment[] {
  return [
    {
      summary: 'Hang a node',
      detail: `${nodeLabel(hung)} never answers`,
      faults: [{ kind: 'hang', nodes: hung }],
      preview: { nodes: [hung], words: 'would hang' }
    },
    {
      summary: 'Crash an owner',
      detail: `the node that owns the most keys, ${nodeLabel(owner)}`,
      faults: [{ kind: 'crash', nodes: owner }],
      preview: { nodes: [owner], words: 'would crash' }
    },
    {
      summary: 'Skew a clock',
      detail: `${nodeLabel(skewed)} runs 5 s ahead`,
      faults: [{ kind: 'clock', nodes: skewed, offsetMs: 5000 }],
      preview: { nodes: [skewed], words: 'would run ahead' }
    }
  ]
}
