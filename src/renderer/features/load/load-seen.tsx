import { useMemo } from 'react'
import { NO_PUTS_WARNING, type WorkloadView } from '../../../shared/model/load'
import { count, millis } from '../../../shared/util/words'
import { Card } from '../statistics/statistics-tab'
import { secondsCard } from '../statistics/use-cards'
import { useLab } from '../../state/window/lab'
import { seconds } from '../../state/text/format'
import { LoadLanes } from './load-lanes'
import { LoadVerdict } from './load-verdict'

const SHOWN_SECONDS = 60

const STATE_WORDS: Record<WorkloadView['state'], string> = {
  running: 'Running',
  judging: 'Checking the histories',
  done: 'Done',
  stopped: 'Stopped'
}

/** What the clients observe: throughput, latency, errors, stale reads, and whether their histories are linearizable. */
export function LoadResults({ workload }: { workload: WorkloadView | null }) {
  if (workload === null)
    return (
      <div className="load-seen" role="group" aria-label="What clients see">
        <p className="hint load-none">
          Clients put, get and delete their own keys. Their histories are checked for linearizability at the end.
        </p>
      </div>
    )
  const violation = workload.verdict?.violation
  return (
    <div className="load-seen scroll" tabIndex={0} role="group" aria-label="What clients see">
      <Figures workload={workload} />
      {violation === undefined ? null : <LoadLanes violation={violation} />}
      <RateChart workload={workload} />
    </div>
  )
}

function Figures({ workload }: { workload: WorkloadView }) {
  const { state, tookMs, perSecond, answered, failed, errors, staleReads, p50Ms, p95Ms, p99Ms } = workload
  const time = (ms: number | null): string => (ms === null ? '–' : millis(ms))
  const codes = Object.entries(errors).map(([code, times]) => `${count(times)} ${code}`)
  const rows: [string, string, boolean?][] = [
    ['requests/s', count(perSecond)],
    ['p50', time(p50Ms)],
    ['p95', time(p95Ms)],
    ['p99', time(p99Ms)],
    ['answered', count(answered)],
    ['errors', codes.length > 0 ? codes.join(', ') : count(failed), failed > 0],
    ['stale reads', count(staleReads), staleReads > 0]
  ]
  return (
    <section className="card" aria-label="Load" data-state={state}>
      <h3>
        <span className="strong" role="status">
          {STATE_WORDS[state]}
        </span>
        <span className="hint">{seconds(tookMs)}</span>
      </h3>
      <dl className="figures load-figures">
        {rows.map(([name, value, isBad]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd className={isBad === true ? 'tone-bad' : undefined}>{value}</dd>
          </div>
        ))}
      </dl>
      <LoadVerdict workload={workload} />
      {workload.withoutPuts === true ? <p className="load-verdict hint">{NO_PUTS_WARNING}</p> : null}
    </section>
  )
}

/** The requests that the ring received in each whole second of the load. */
function RateChart({ workload: { startedAtMs, tookMs } }: { workload: WorkloadView }) {
  const sampled = useLab((lab) => lab.seconds)
  const card = useMemo(() => {
    const samples = sampled
      .filter(({ atMs }) => atMs >= startedAtMs && atMs + 1000 <= startedAtMs + tookMs)
      .slice(-SHOWN_SECONDS)
    return {
      ...secondsCard(['Requests per second', 'requests'], samples, (sample) => sample.requests, count),
      // The load's own figure is the only mean: these samples cover another span, and count other clients too.
      note: samples.length === 0 ? '' : `last ${samples.length} s`,
      empty: 'The load has not covered a whole second.'
    }
  }, [sampled, startedAtMs, tookMs])
  return <Card card={card} form="chart" />
}
