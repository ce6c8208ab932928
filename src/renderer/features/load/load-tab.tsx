import { CircleStop, Play } from 'lucide-react'
import type { SubmitEvent } from 'react'
import type { WorkloadView } from '../../../shared/model/load'
import { Select } from '../../ui/select'
import { EndSelect, usePickedEnd } from '../../widgets/end-select'
import { useGroup } from '../raft/use-group'
import { useLab, useReadOnlyReason } from '../../state/window/lab'
import { changeLoadDraft, startLoad, stopLoad, useLoadDraft } from '../../actions/load'
import { type LoadTexts, loadProblems, loadRequest, DEFAULT_LOAD } from './load-figures'
import { LoadResults } from './load-seen'
import { ringLoad } from './ring-load'
import { useIsProgram } from '../../state/window/offered'
import './load.css'

/** The load generator: the request mix, rate and origin nodes, next to the results. */
export function LoadTab() {
  const state = useLab((lab) => lab.workload?.state)
  const workload = useLab(ringLoad)
  return (
    <div className="tab load">
      <LoadForm isRunning={state === 'running' || state === 'judging'} state={state} />
      <LoadResults workload={workload} />
    </div>
  )
}

const TARGETS = [
  { value: 'keys', label: 'keys of the ring' },
  { value: 'group', label: 'Raft group settings' }
]

const DISTRIBUTIONS = [
  { value: 'uniform', label: 'uniform' },
  { value: 'zipf', label: 'Zipf' },
  { value: 'hot', label: 'one hot key' }
]

function LoadForm({ isRunning, state }: { isRunning: boolean; state: WorkloadView['state'] | undefined }) {
  const draft = useLoadDraft()
  const entered = { ...DEFAULT_LOAD, ...draft.texts }
  // A program's nodes cannot delete.
  const texts = useIsProgram() ? { ...entered, delete: '0' } : entered
  const from = usePickedEnd(draft.node, (node) => changeLoadDraft({ node }))
  const live = useLab((lab) => lab.health.live)
  const [problem] = Object.values(loadProblems(texts))
  const readOnly = useReadOnlyReason()
  const off = readOnly ?? (live === 0 ? 'Add a node first.' : (problem ?? null))
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    if (off === null && !isRunning) void startLoad(loadRequest(texts, from.end))
  }
  return (
    <form className="load-form" onSubmit={submit} noValidate aria-label="Load">
      <Fields texts={texts} onChange={(changed) => changeLoadDraft({ texts: { ...texts, ...changed } })} />
      <span className="soft">From</span>
      <EndSelect label="From" picked={from} />
      {isRunning ? (
        <button
          type="button"
          className="button"
          disabled={readOnly !== null || state === 'judging'}
          onClick={() => void stopLoad()}
        >
          <CircleStop size={14} strokeWidth={1.75} aria-hidden="true" />
          Stop
        </button>
      ) : (
        <button type="submit" className="button primary" disabled={off !== null} title={off ?? undefined}>
          <Play size={14} strokeWidth={1.75} aria-hidden="true" />
          Start
        </button>
      )}
      {problem === undefined ? null : <p className="tone-bad load-problem">{problem}</p>}
    </form>
  )
}

function Fields({ texts, onChange }: { texts: LoadTexts; onChange: (changed: Partial<LoadTexts>) => void }) {
  const problems = loadProblems(texts)
  const hasGroup = useGroup().group !== null
  const isProgram = useIsProgram()
  const field = (name: Exclude<keyof LoadTexts, 'asks' | 'distribution'>, label: string, placeholder?: string) => (
    <input
      className="input"
      aria-label={label}
      inputMode="decimal"
      autoComplete="off"
      placeholder={placeholder}
      value={texts[name]}
      aria-invalid={problems[name] !== undefined}
      onChange={(event) => onChange({ [name]: event.target.value })}
    />
  )
  return (
    <>
      {hasGroup || texts.asks === 'group' ? (
        <>
          <span className="soft">Target</span>
          <Select
            label="Target of the requests"
            value={texts.asks}
            options={TARGETS}
            onChange={(value) => onChange({ asks: value as LoadTexts['asks'] })}
          />
        </>
      ) : null}
      <span className="soft load-row">Mix</span>
      <span className="load-mix">
        <label>get{field('get', 'Share of gets')}</label>
        <label>put{field('put', 'Share of puts')}</label>
        {isProgram ? null : <label>delete{field('delete', 'Share of deletes')}</label>}
      </span>
      <span className="soft">Keys</span>
      {field('keys', 'Number of keys')}
      <span className="soft">Spread</span>
      <Select
        label="Spread of requests over keys"
        value={texts.distribution}
        options={DISTRIBUTIONS}
        onChange={(value) => onChange({ distribution: value as LoadTexts['distribution'] })}
      />
      <span className="soft">Value, B</span>
      {field('valueBytes', 'Size of values, bytes')}
      <span className="soft">In flight</span>
      {field('inFlight', 'Requests in flight')}
      <span className="soft">Rate, /s</span>
      {field('rate', 'Requests per second', 'unlimited')}
      <span className="soft">For, s</span>
      {field('forSeconds', 'For, s')}
    </>
  )
}
