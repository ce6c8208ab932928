/** Fixed lab states with injected faults, for screenshots. */
import { type Fault, faultWords, type LinkView, type FaultView } from '../../src/shared/model/fault'
import type { HeldView } from '../../src/shared/model/held-messages'
import type { LabState } from '../../src/shared/model/types'
import { RING_8 } from './ring'

const [a = '', b = '', c = '', d = '', e = ''] = RING_8.ids

const FAULTS: readonly Fault[] = [
  { kind: 'drop', from: a, to: c, percent: 20 },
  { kind: 'delay', from: b, to: null, ms: 120, jitterMs: 40, distribution: 'normal' },
  { kind: 'cut', from: d, to: e },
  { kind: 'hold', from: [a, c], to: null, method: 'notify', what: 'requests', freeze: true }
]

const fault = (what: Fault, i: number): FaultView => ({
  fault: `f${i + 1}`,
  group: `g${i + 1}`,
  title: faultWords(what, (node) => node.slice(0, 4)),
  what,
  state: 'on',
  setAtMs: 20_000,
  sinceMs: 20_000,
  startsAtMs: null,
  endsAtMs: null,
  when: null,
  flap: null
})

const notify = (from: string, to: string, i: number): HeldView => ({
  held: `h${i + 1}`,
  from,
  to,
  method: 'notify',
  isAnswer: false,
  trace: { trace: 40 + i, kind: 'maintenance' },
  fields: { node: { id: from, address: `127.0.0.1:5000${i + 1}` }, life: '', granting: '', absent: [] },
  sinceMs: 30_000,
  frozen: true,
  caughtBy: null,
  deliverAtMs: null
})

/** Active faults, held messages, a breakpoint and a failed scenario. */
export const BROKEN: Pick<LabState, 'faults' | 'held' | 'breaks' | 'scenario'> = {
  faults: FAULTS.map(fault),
  held: [notify(a, b, 0), notify(c, d, 1)],
  breaks: [{ name: 'b1', when: { message: 'leaving' }, hold: true, state: 'armed', hitAtMs: null, text: null }],
  scenario: {
    name: 'A hung owner comes back',
    seed: 1,
    state: 'failed',
    step: 2,
    steps: 4,
    caption: 'It comes back.',
    failures: ['step 3: 5 live nodes expected: 6 (within 10000 ms)'],
    startedAtMs: 40_000,
    tookMs: 12_000
  }
}

/** A ring of sixteen, partitioned into two contiguous sides. */
export function splitOf({ nodes, health }: LabState): Pick<LabState, 'faults' | 'health'> {
  const ids = nodes.map(({ id }) => id)
  const [few, many] = [ids.slice(8, 15), [...ids.slice(15), ...ids.slice(0, 8)]]
  const cuts: Fault[] = [
    { kind: 'cut', from: few, to: many },
    { kind: 'cut', from: many, to: few }
  ]
  return {
    faults: cuts.map((what, i) => ({ ...fault(what, i), title: 'Partition the network' })),
    health: {
      ...health,
      level: 'healing',
      sentence: 'Partition: 7 nodes cannot reach 9',
      short: 'Partition: 7 | 9',
      sides: [
        { nodes: many, writes: 121 },
        { nodes: few, writes: 79 }
      ]
    }
  }
}

/** Round-trip times for every pair of nodes, growing with their distance. */
export const MEASURED: LinkView[] = RING_8.ids.flatMap((from, i) =>
  RING_8.ids.flatMap((to, j) =>
    i === j ? [] : [{ from, to, roundTripMs: 0.2 * 2 ** Math.abs(i - j), loss: 0, calls: 20, atMs: 89_000 }]
  )
)
