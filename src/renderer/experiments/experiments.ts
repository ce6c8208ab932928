/** Experiments that teach with one click: each a plain sentence, with whom it touches as the ring is now. Pure. */
import type { FaultInput } from '../../shared/api/fault'
import type { Id } from '../../shared/ids'
import { shortId } from '../../shared/ids'
import { LIVE_STATES, type NodeView } from '../../shared/model'
import type { Preview } from '../state/preview'

export interface Experiment {
  /** Also the title of its faults, by which it is found again. */
  summary: string
  /** What it does as the ring is now. */
  detail: string
  faults: FaultInput[]
  preview: Preview
}

export interface ExperimentGroup {
  name: string
  experiments: readonly Experiment[]
}

/** The experiments for a ring; none without enough nodes. A selected node is the one that is meant. */
export function experimentsFor(nodes: readonly NodeView[], selected: Id | null): readonly ExperimentGroup[] {
  const live = nodes.filter(({ state }) => LIVE_STATES.includes(state)).map(({ id }) => id)
  if (live.length < 2) return []
  const meant = selected !== null && live.includes(selected) ? selected : null
  const at = (share: number): Id => meant ?? live[Math.floor(share * live.length)] ?? ''
  return [
    { name: 'The network', experiments: network(live, at(0.5)) },
    { name: 'The nodes', experiments: ofNodes(at(0.35), meant ?? fullest(nodes), at(0.2)) }
  ]
}

const fullest = (nodes: readonly NodeView[]): Id =>
  nodes
    .filter(({ state }) => LIVE_STATES.includes(state))
    .reduce<NodeView | null>((most, node) => (most === null || node.keys > most.keys ? node : most), null)?.id ?? ''

/** The smaller side is one arc, so that the cut is one line through the ring. */
function network(live: readonly Id[], slow: Id): Experiment[] {
  const few = Math.max(1, Math.floor(live.length * 0.45))
  const start = Math.floor(live.length / 2)
  const side = Array.from({ length: few }, (_, i) => live[(start + i) % live.length] ?? '')
  const others = live.filter((id) => !side.includes(id))
  return [
    {
      summary: 'Cut the network in two',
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
      detail: `${shortId(slow)} answers 100 ms late`,
      faults: [{ kind: 'delay', from: slow, to: null, ms: 100 }],
      preview: { nodes: [slow], words: 'would be slow' }
    },
    {
      summary: 'Hold the messages of requests',
      detail: 'you say whether they arrive',
      faults: [{ kind: 'hold', from: null, to: null, trace: 'request' }],
      preview: { nodes: [], words: '' }
    }
  ]
}

function ofNodes(frozen: Id, owner: Id, early: Id): Experiment[] {
  return [
    {
      summary: 'Freeze a node',
      detail: `${shortId(frozen)} never answers`,
      faults: [{ kind: 'hang', nodes: frozen }],
      preview: { nodes: [frozen], words: 'would freeze' }
    },
    {
      summary: 'Crash an owner',
      detail: `the node that holds the most keys, ${shortId(owner)}`,
      faults: [{ kind: 'crash', nodes: owner }],
      preview: { nodes: [owner], words: 'would crash' }
    },
    {
      summary: 'Turn a clock',
      detail: `${shortId(early)} runs 5 s ahead`,
      faults: [{ kind: 'clock', nodes: early, offsetMs: 5000 }],
      preview: { nodes: [early], words: 'would run ahead' }
    }
  ]
}
