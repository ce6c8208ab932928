/**
 * Seeds with view changes in quick succession, on a small ring whose tombstones have been collected. Firewalls fork the
 * views into lineages, and the other faults make them meet in any order.
 */
import type { Fault } from '../../../shared/model/fault'
import type { Id } from '../../../shared/ring/ids'
import type { FaultableMessage } from '../../faults/message'
import { SimRandom } from '../../sim/random'
import type { PlannedFault, PlannedKind } from './planned-fault'

const KINDS: readonly PlannedKind[] = [
  'firewall',
  'firewall',
  'firewall',
  'false-refusal',
  'join',
  'leave',
  'fault-in-handoff',
  'fault-in-handoff',
  'one-way-cut',
  'pause',
  'duplicates',
  'lost-answers'
]

/** For the steps of a view change and of a copy: the share of nodes that are slow at it, and by what factor. */
const STEPS: Readonly<Record<string, readonly [share: number, factor: number]>> = {
  prepare: [0.8, 1],
  accept: [0.3, 1],
  install: [0.1, 1],
  branches: [0.4, 3],
  push: [0.5, 3]
}

/** Draws the size of the ring and its fault schedule. */
export function planViewChurn(seed: number, events: number): { size: number; faults: PlannedFault[] } {
  const random = new SimRandom(`${seed}/churn`)
  // With no spare node to add, two lineages stay in the same epoch.
  const size = random.pick([3, 3, 3, 3, 4, 6])
  const kinds: PlannedKind[] = ['firewall', ...KINDS.filter(() => random.chance(0.5))]
  const faults = Array.from({ length: Math.ceil(random.magnitude(8, 40)) }, (): PlannedFault => ({
    atEvent: Math.floor(events * (0.25 + 0.75 * random.next())),
    kind: random.pick(kinds),
    a: random.next(),
    b: random.next(),
    c: random.next(),
    ms: random.magnitude(100, 2000)
  }))
  faults.push({ atEvent: 0, kind: 'slow-steps', a: 0, b: 0, c: 0, ms: random.magnitude(50, 150) })
  // A lossy view has no horizon, so the first fork matters most. It lasts until even idle nodes have noticed it.
  faults.push({ atEvent: 0, kind: 'firewall', a: random.next(), b: 0, c: 0, ms: random.magnitude(2500, 5000) })
  return { size, faults: faults.sort((a, b) => a.atEvent - b.atEvent) }
}

/** Two sides of the ring refuse each other's connections, so each considers the other dead. Some nodes reach both. */
export function firewallFaults(seed: number, nodes: readonly Id[], { a, b }: PlannedFault): Fault[] {
  const random = new SimRandom(`${seed}/firewall/${a}`)
  const ids = nodes.filter(() => !random.chance(b / 2))
  if (ids.length < 2) return []
  const left = [random.pick(ids)]
  const right = ids.filter((id) => !left.includes(id))
  while (right.length > 1 && random.chance(0.25)) left.push(...right.splice(random.int(right.length), 1))
  // A refusal affects only new connections, so the open ones are reset.
  return (['refuse', 'reset'] as const).flatMap((kind) => [
    { kind, from: left, to: right, percent: 100 },
    { kind, from: right, to: left, percent: 100 }
  ])
}

/** Each node is slow to send the requests of some methods, so that its concurrent tasks finish in an unusual order. */
export function slowSteps(seed: number, { ms }: PlannedFault): (message: FaultableMessage) => number {
  const lags = new Map<string, number>()
  return ({ from, method, isAnswer }) => {
    const [share, factor] = STEPS[method] ?? [0, 0]
    if (isAnswer || share === 0) return 0
    const step = `${from} ${method}`
    if (!lags.has(step)) lags.set(step, new SimRandom(`${seed}/step/${step}`).chance(share) ? factor * ms : 0)
    return lags.get(step) ?? 0
  }
}
