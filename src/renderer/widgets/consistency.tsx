import { type Consistency, consistencyOf, majorityOf, promise, reach } from '../../shared/ring/consistency'
import type { Consistencies } from '../state/window/window-state'
import { Segmented, type Choice } from '../ui/segmented'
import { Select } from '../ui/select'
import { WithTerms } from '../ui/term'

type Kind = 'one' | 'quorum' | 'all' | 'custom'

const KINDS: readonly Choice<Kind>[] = [
  { value: 'one', label: 'one' },
  { value: 'quorum', label: 'quorum' },
  { value: 'all', label: 'all' },
  { value: 'custom', label: 'W+R' }
]

function kindOf({ writes, reads }: Consistencies): Kind {
  if (writes !== reads) return 'custom'
  return KINDS.find((one) => one.value === writes)?.value ?? 'custom'
}

/** Picks one, quorum, all, or custom W and R. `ConsistencyPromise` shows the resulting guarantee. */
export function ConsistencyField(props: {
  value: Consistencies
  replicas: number
  onChange: (value: Consistencies) => void
}) {
  const { value, replicas, onChange } = props
  const kind = kindOf(value)
  const choose = (next: Kind) => {
    const one = next === 'custom' ? consistencyOf(majorityOf(replicas)) : next
    onChange({ writes: one, reads: one })
  }
  const options = Array.from({ length: replicas }, (_, i) => ({ value: consistencyOf(i + 1), label: `${i + 1}` }))
  const count = (name: 'writes' | 'reads', letter: string) => (
    <label className="replica-count">
      <span aria-hidden="true">{letter}</span>
      <Select
        label={`Copies for ${name}`}
        value={consistencyOf(reach(value[name], replicas))}
        options={options}
        onChange={(next) => onChange({ ...value, [name]: next as Consistency })}
      />
    </label>
  )
  return (
    <div className="consistency">
      <Segmented label="Consistency" choices={KINDS} value={kind} onChange={choose} />
      {kind === 'custom' ? (
        <div className="replica-counts">
          {count('writes', 'W')}
          {count('reads', 'R')}
        </div>
      ) : null}
    </div>
  )
}

/** The guarantee that the chosen levels give, updated as they change. */
export function ConsistencyPromise({ value, replicas }: { value: Consistencies; replicas: number }) {
  return (
    <p className="promise hint" role="status" data-testid="promise">
      <WithTerms text={promise(value.writes, value.reads, replicas)} />
    </p>
  )
}
