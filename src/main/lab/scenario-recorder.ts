/** Records the user's commands as the steps of a scenario. */
import type { Accepted, CommandName } from '../../shared/api/contract'
import type { Id } from '../../shared/ring/ids'
import type { FaultView } from '../../shared/model/fault'
import type { LabSettings, LabState } from '../../shared/model/types'
import type { Scenario, ScenarioStep } from '../../shared/formats/scenario'
import { virtualNodeCount } from './virtual-nodes'

type Step = Partial<ScenarioStep>
/** State that a command refers to and that is gone once it has run. */
type Seen = Pick<LabState, 'faults' | 'held' | 'clock'>
type Writers = { [C in CommandName]?: (request: Accepted<C>, seen: Seen) => Step | Step[] | null }

/** Maximum number of steps in a recorded scenario. */
const MAX_STEPS = 500

export class ScenarioRecorder {
  readonly #startMs: number
  readonly #settings: LabSettings
  readonly #nodes: readonly Id[]
  readonly #steps: Step[] = []

  constructor(nowMs: number, settings: LabSettings, nodes: readonly Id[]) {
    this.#startMs = nowMs
    this.#settings = settings
    this.#nodes = nodes
  }

  /** The steps for a command. Call it before the command runs. */
  stepsOf<C extends CommandName>(command: C, request: Accepted<C>, seen: Seen): readonly Step[] {
    const write = WRITERS[command] as ((request: Accepted<C>, seen: Seen) => Step | Step[] | null) | undefined
    const steps = write?.(request, seen) ?? []
    return Array.isArray(steps) ? steps : [steps]
  }

  /** Appends the steps of a command that succeeded. */
  add(steps: readonly Step[], nowMs: number): void {
    const at = Math.round(nowMs - this.#startMs)
    for (const step of steps) if (this.#steps.length < MAX_STEPS) this.#steps.push({ at, ...step })
  }

  /** Records a delayed or conditional fault at the time when it actually started. */
  began({ what, flap, sinceMs, endsAtMs }: FaultView, nowMs: number): void {
    const forMs = endsAtMs === null ? {} : { forMs: endsAtMs - (sinceMs ?? nowMs) }
    this.add([{ faults: [what], ...forMs, ...(flap === null ? {} : { flap }) }], nowMs)
  }

  /** The scenario file. Its last step expects an ideal ring. */
  text(): string {
    const { bits, successors, stabilizeIntervalMs, replicas = 1 } = this.#settings
    const scenario: Partial<Scenario> = {
      name: 'Recorded by hand',
      settings: { bits, successors, stabilizeIntervalMs, replicas },
      nodes: [...this.#nodes],
      steps: [...(this.#steps as ScenarioStep[]), { expect: { ring: 'ideal', withinMs: 30_000 } }]
    }
    return `// Recorded by hand; docs/teach/scenarios.md describes the format.\n${JSON.stringify(scenario, null, 2)}\n`
  }
}

const WRITERS: Writers = {
  'node.add': ({ id }) => ({ add: id === undefined ? 1 : [id] }),
  'node.addMany': (machines) => {
    const places = virtualNodeCount(machines)
    return { add: machines.count, ...(places === 1 ? {} : { places }) }
  },
  'node.crash': ({ node }) => ({ crash: node }),
  'node.leave': ({ node }) => ({ leave: node }),
  'node.restart': ({ node }) => ({ restart: node }),
  'node.hang': ({ node }) => ({ hang: node }),
  'node.resume': ({ node }) => ({ resume: node }),
  'node.order': ({ node, order }) => ({ order: { nodes: node, order } }),
  'node.bulk': ({ act, nodes }) => (act === 'cut' ? { preset: { preset: 'split-brain', nodes } } : { [act]: nodes }),
  // Scenarios can only write text values.
  'key.put': ({ key, value, ttlSeconds }) =>
    value.encoding !== 'utf8'
      ? null
      : { put: { [key]: value.data }, ...(ttlSeconds === undefined ? {} : { ttlSeconds }) },
  'key.delete': ({ key }) => ({ delete: [key] }),
  'key.generate': ({ count }) => ({ generate: count }),
  // Delayed and conditional faults are recorded when they start (`began`).
  'fault.set': ({ faults, forMs, flap, when, afterMs }) =>
    when !== undefined || afterMs !== undefined ? null : { faults, ...timingOf(forMs, flap) },
  'fault.preset': ({ preset, nodes, others, forMs, flap, when, afterMs }) =>
    when !== undefined || afterMs !== undefined
      ? null
      : {
          preset: { preset, nodes, ...(others === undefined ? {} : { others }) },
          ...timingOf(forMs, flap)
        },
  'fault.clear': ({ faults, group }, seen) => {
    if (faults === undefined && group === undefined) return { clear: true }
    const meant = seen.faults.filter((one) => one.group === group || faults?.includes(one.fault))
    const on = meant.flatMap(({ what, state }) => (state === 'on' ? [what] : []))
    return on.length === 0 ? null : { clear: on }
  },
  'load.start': (load) => ({ load }),
  'held.decide': ({ decision, held, ms }, seen) => {
    const order = { decision, ...(ms === undefined ? {} : { ms }) }
    if (held === undefined) return { held: order }
    // One step per message preserves their order.
    return held.flatMap((name) => {
      const { method, from, to, isAnswer } = seen.held.find((one) => one.held === name) ?? {}
      if (method === undefined) return []
      return [{ held: { ...order, method, from, to, answers: isAnswer, count: 1 } }]
    })
  },
  // Slow motion is not recorded, but its start ends a pause or a lower rate.
  'clock.slow': (_, { clock }) =>
    clock.slow === undefined && (clock.paused || clock.rate !== 1) ? { clock: 1 } : null,
  'clock.set': ({ rate, paused }, { clock }) =>
    clock.slow !== undefined && !(paused ?? clock.paused) && (rate ?? 1) === 1
      ? null
      : { clock: paused === true ? 'pause' : (rate ?? 'run') },
  'clock.step': () => ({ clock: 'step' })
}

const timingOf = (forMs: number | undefined, flap: ScenarioStep['flap']): Step => ({
  ...(forMs === undefined ? {} : { forMs }),
  ...(flap === undefined ? {} : { flap })
})
