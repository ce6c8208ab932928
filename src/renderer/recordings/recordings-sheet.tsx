import { useEffect, useState } from 'react'
import type { SavedRuns } from '../../shared/recording/types'
import { plural, count } from '../../shared/util/words'
import { Dialog } from '../controls/dialog'
import { Select } from '../controls/select'
import { Tasks } from '../drawer/tasks'
import { sendRequest } from '../state/session'
import { openSavedRun } from '../actions/file'
import { recordShown, useWindow } from '../state/lab'
import { openSheet } from '../actions/window'
import { bytes, clockTime } from '../text/format'
import { ComparePanel } from './compare-panel'
import { type EvidenceFormat, exportSpan, type Reach, type SpanMs } from './recording-actions'
import './recordings.css'

const close = () => openSheet(null)

/** The record that is shown, spans of it for others, those of earlier runs, and two of them beside each other. */
export function Records() {
  const open = useWindow((state) => state.sheet === 'records')
  return (
    <Dialog open={open} onClose={close} title="Records" size="wide">
      <ReachLine />
      <Export />
      <ComparePanel />
      <Kept />
    </Dialog>
  )
}

/** How far back one can go, and what that costs. */
function ReachLine() {
  const file = useWindow((state) => state.snapshot?.fileName ?? null)
  const [reach, setReach] = useState<Reach | null>(null)
  useEffect(() => {
    void sendRequest('record.info', recordShown()).then((answer) => answer.ok && setReach(answer.value))
  }, [file])
  if (reach === null) return <p className="dialog-text hint">The lab has not answered yet.</p>
  const whole = reach.stretches.find(({ detail }) => detail === 'whole')
  const parts = [
    `${file === null ? 'This run is recorded' : `The record of ${file} reaches`} from ${clockTime(reach.fromMs)} to ${clockTime(reach.toMs)}`,
    whole === undefined || whole.fromMs <= reach.fromMs ? '' : `, with every call from ${clockTime(whole.fromMs)} on`,
    `: ${plural(reach.rpcs, 'call')} in ${bytes(reach.bytes)} of memory.`
  ]
  return <p className="dialog-text soft">{parts.join('')}</p>
}

const FORMATS: readonly { value: EvidenceFormat; label: string }[] = [
  { value: 'snapshot', label: 'Snapshot with its record' },
  { value: 'html', label: 'Report (HTML)' },
  { value: 'film', label: 'Film of the ring (WebM)' },
  { value: 'otlp', label: 'Traces (OTLP, for Jaeger)' },
  { value: 'shiviz', label: 'Log for ShiViz' },
  { value: 'csv', label: 'Calls (CSV)' }
]
const SPANS: readonly { value: string; label: string; ms: SpanMs }[] = [
  { value: 'all', label: 'all of it', ms: null },
  { value: '5s', label: 'the last 5 s', ms: 5000 },
  { value: '60s', label: 'the last minute', ms: 60_000 },
  { value: '10min', label: 'the last 10 minutes', ms: 600_000 }
]

function Export() {
  const [format, setFormat] = useState<EvidenceFormat>('snapshot')
  const [span, setSpan] = useState('60s')
  const [isBusy, setBusy] = useState(false)
  const [problem, setProblem] = useState<string | null>(null)
  const isRewound = useWindow((state) => state.rewound !== null)
  const isFile = useWindow((state) => state.snapshot !== null)
  const end =
    isRewound && span !== 'all'
      ? 'with the moment that is shown'
      : isRewound || isFile
        ? 'where the record ends'
        : 'now'
  const run = async (): Promise<void> => {
    setBusy(true)
    setProblem(null)
    const wrong = await exportSpan(format, SPANS.find(({ value }) => value === span)?.ms ?? null).catch(String)
    setBusy(false)
    setProblem(wrong)
  }
  return (
    <section aria-label="Export a span">
      <h3 className="dialog-sub">Export a span</h3>
      <div className="record-row">
        <Select
          label="Written as"
          value={format}
          options={FORMATS}
          onChange={(value) => setFormat(value as EvidenceFormat)}
        />
        <Select label="Span" value={span} options={SPANS} onChange={setSpan} />
        <button type="button" className="button primary" disabled={isBusy} onClick={() => void run()}>
          {isBusy ? (format === 'film' ? 'Filming…' : 'Writing…') : 'Export'}
        </button>
      </div>
      {isBusy ? <Tasks /> : null}
      <p className={problem === null ? 'dialog-note hint' : 'dialog-note tone-bad'} role="status">
        {problem ?? `A span ends ${end}. Longer films play faster.`}
      </p>
    </section>
  )
}

/** Records of earlier runs on disk. */
function Kept() {
  const [kept, setKept] = useState<SavedRuns | null>(null)
  const [problem, setProblem] = useState<string | null>(null)
  const isOn = useWindow((state) => state.settings?.kept.keepRecord === true)
  useEffect(() => {
    void sendRequest('record.kept', {}).then((answer) => {
      if (answer.ok) setKept(answer.value)
      else setProblem(answer.error.message)
    })
  }, [])
  if (problem !== null) return <p className="dialog-note tone-bad">{problem}</p>
  if (kept === null || kept.folder === null) return null
  return (
    <section aria-label="Earlier runs">
      <h3 className="dialog-sub">Earlier runs</h3>
      <ul className="record-runs">
        {kept.runs.map((run) => {
          const began = new Date(run.startedAt).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' })
          return (
            <li key={run.run}>
              <span className="strong">{began}</span>
              <span className="hint">
                {`${clockTime(run.endedAt - run.startedAt)} long, ${bytes(run.bytes)}${run.isOpen ? ', did not end in order' : ''}`}
              </span>
              <button
                type="button"
                className="button"
                aria-label={`Open the run of ${began}`}
                onClick={() => {
                  close()
                  void openSavedRun(run.run, `Run of ${began}`)
                }}
              >
                Open
              </button>
            </li>
          )
        })}
      </ul>
      <p className="dialog-note hint">
        {kept.runs.length === 0 ? 'None is on disk. ' : ''}
        {isOn ? 'This run is kept' : 'Settings can keep the record of each run'}
        {` in ${kept.folder}: ${count(kept.mostBytes / 2 ** 20)} MiB for all of them, the oldest make room.`}
      </p>
    </section>
  )
}
