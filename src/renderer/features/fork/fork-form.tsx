/** The form that configures a fork: settings, one extra event, duration and seed. */
import { useId, useRef, useState } from 'react'
import type { Request } from '../../../shared/api/contract'
import { type Fault, presetFaults, steadyDelay } from '../../../shared/model/fault'
import type { ForkAct } from '../../../shared/api/fork'
import { nodeLabel, type Id, addToId, distance, idSpace, type IdSpace } from '../../../shared/ring/ids'
import {
  MAX_FORK_MS,
  MAX_PERIOD_MS,
  MAX_REPLICAS,
  MAX_SUCCESSORS,
  MIN_FORK_MS,
  MIN_PERIOD_MS
} from '../../../shared/ring/limits'
import type { LabState, NodeView } from '../../../shared/model/types'
import { useFormFocus } from '../../ui/focus'
import { Select } from '../../ui/select'
import { numberProblem, type NumberBounds } from '../../ui/number-row'

type Act = 'nothing' | 'join' | 'crash' | 'hang' | 'leave' | 'cut-off' | 'late' | 'lossy'

const ACTS: readonly { value: Act; label: string }[] = [
  { value: 'nothing', label: 'Nothing else' },
  { value: 'join', label: 'A node joins' },
  { value: 'crash', label: 'A node crashes' },
  { value: 'hang', label: 'A node hangs' },
  { value: 'leave', label: 'A node leaves' },
  { value: 'cut-off', label: 'A node is cut off' },
  { value: 'late', label: 'Messages take 100 ms longer' },
  { value: 'lossy', label: 'One message in ten is lost' }
]

/** The options that are sent as faults rather than as acts. */
const FAULTS: Partial<Record<Act, (node: Id) => Fault[]>> = {
  'cut-off': (node) => presetFaults('isolated', [node], null),
  late: () => [steadyDelay(null, null, 100)],
  lossy: () => [{ kind: 'drop', from: null, to: null, percent: 10 }]
}

/** Options that do not target a single node. */
const OF_ALL: ReadonlySet<Act> = new Set(['nothing', 'late', 'lossy'])

const FIELDS = [
  { name: 'successors', label: 'Successor list, r', unit: '', bounds: { least: 1, most: MAX_SUCCESSORS } },
  { name: 'replicas', label: 'Copies, n', unit: '', bounds: { least: 1, most: MAX_REPLICAS } },
  { name: 'period', label: 'Period', unit: 'ms', bounds: { least: MIN_PERIOD_MS, most: MAX_PERIOD_MS } },
  { name: 'forMs', label: 'Runs for', unit: 'ms', bounds: { least: MIN_FORK_MS, most: MAX_FORK_MS } },
  { name: 'seed', label: 'Seed', unit: '', bounds: { least: 0, most: 2 ** 31 } }
] as const satisfies readonly { name: string; label: string; unit: string; bounds: NumberBounds }[]

type Numbers = Record<(typeof FIELDS)[number]['name'], string>

/** The clockwise midpoint of two ids, where a new node takes half of the second one's range. */
function halfway(space: IdSpace, first: Id, second: Id): Id {
  return addToId(space, first, (distance(space, first, second) || space.size) / 2n)
}

interface Filled {
  atMs: number
  numbers: Numbers
  act: Act
  node: Id
  again: boolean
}

/** Builds the request. `up` lists the running nodes in ring order. */
function requestOf({ atMs, numbers, act, node, again }: Filled, up: readonly Id[], bits: number): Request<'fork.run'> {
  const next = up[(up.indexOf(node) + 1) % up.length] ?? node
  const target = act === 'join' && node !== '' ? halfway(idSpace(bits), node, next) : node
  const faults = FAULTS[act]?.(node) ?? []
  const isAct = !OF_ALL.has(act) && faults.length === 0 && node !== ''
  return {
    atMs,
    forMs: Number(numbers.forMs),
    seed: Number(numbers.seed),
    settings: {
      successors: Number(numbers.successors),
      stabilizeIntervalMs: Number(numbers.period),
      replicas: Number(numbers.replicas)
    },
    acts: isAct ? [{ afterMs: 0, do: act as ForkAct['do'], node: target }] : [],
    faults,
    again
  }
}

/** The form. `onRun` receives the request. */
export function ForkForm(props: {
  atMs: number
  state: LabState
  isRunning: boolean
  onRun: (request: Request<'fork.run'>) => void
}) {
  const { atMs, state, isRunning, onRun } = props
  const [numbers, setNumbers] = useState<Numbers>({
    successors: String(state.settings.successors),
    replicas: String(state.settings.replicas ?? 1),
    period: String(state.settings.stabilizeIntervalMs),
    forMs: '10000',
    seed: '1'
  })
  const [act, setAct] = useState<Act>('nothing')
  const up = state.nodes.filter((node) => node.state === 'running')
  const [node, setNode] = useState<Id>(up[0]?.id ?? '')
  const [again, setAgain] = useState(true)
  const form = useRef<HTMLFormElement>(null)
  useFormFocus(form)
  const problems = FIELDS.map(({ name, label, bounds }) => numberProblem(numbers[name], label, bounds))
  const problem = problems.find((one) => one !== null) ?? null
  return (
    <form
      ref={form}
      className="fork-form"
      aria-label="What if"
      onSubmit={(event) => {
        event.preventDefault()
        if (problem === null)
          onRun(
            requestOf(
              { atMs, numbers, act, node, again },
              up.map(({ id }) => id),
              state.settings.bits
            )
          )
      }}
    >
      {FIELDS.map(({ name, label, unit }, i) => (
        <NumberField
          key={name}
          label={label}
          unit={unit}
          value={numbers[name]}
          isWrong={problems[i] !== null}
          onChange={(value) => setNumbers({ ...numbers, [name]: value })}
        />
      ))}
      <ActField act={act} node={node} up={up} onAct={setAct} onNode={setNode} />
      <label className="check">
        <input type="checkbox" checked={again} onChange={(event) => setAgain(event.target.checked)} />
        Replay the original events
      </label>
      <button type="submit" className="button primary" disabled={isRunning || problem !== null}>
        {isRunning ? 'Running' : 'Run'}
      </button>
      {problem === null ? null : (
        <p className="tone-bad" role="alert">
          {problem}
        </p>
      )}
    </form>
  )
}

function ActField(props: {
  act: Act
  node: Id
  up: readonly NodeView[]
  onAct: (act: Act) => void
  onNode: (node: Id) => void
}) {
  const { act, node, up, onAct, onNode } = props
  return (
    <>
      <Select label="Extra event" value={act} options={ACTS} onChange={(value) => onAct(value as Act)} />
      {OF_ALL.has(act) ? null : (
        <Select
          label={act === 'join' ? 'After which node' : 'Which node'}
          value={node}
          options={up.map(({ id }) => ({ value: id, label: nodeLabel(id) }))}
          onChange={onNode}
        />
      )}
    </>
  )
}

function NumberField(props: {
  label: string
  unit: string
  value: string
  isWrong: boolean
  onChange: (value: string) => void
}) {
  const id = useId()
  return (
    <div className="fork-field">
      <label htmlFor={id}>{props.label}</label>
      <span className="field">
        <input
          id={id}
          inputMode="numeric"
          autoComplete="off"
          value={props.value}
          aria-invalid={props.isWrong}
          onChange={(event) => props.onChange(event.target.value)}
        />
        {props.unit === '' ? null : <span>{props.unit}</span>}
      </span>
    </div>
  )
}
