import { Check, Circle, CircleStop, Play, X } from 'lucide-react'
import { useEffect, useRef, useState, type RefObject } from 'react'
import type { ScenarioIssue, ShippedScenario } from '../../../shared/formats/scenario'
import { plural } from '../../../shared/util/words'
import type { ScenarioView } from '../../../shared/model/types'
import { useLab, useReadOnlyReason, useWindow } from '../../state/window/lab'
import {
  editScenario,
  chooseScenarioFile,
  openScenario,
  runScenario,
  saveScenario,
  shippedScenarios,
  showScenarioText,
  stopScenario,
  toggleRecording,
  useScenarioEditor
} from '../../actions/scenario'
import { seconds } from '../../state/text/format'
import { STATE_WORDS } from './guide'
import './scenarios.css'

/** The built-in scenarios, the chosen one's outline or an editor for its text, and the progress of the run. */
export function ScenariosTab() {
  const editor = useRef<HTMLTextAreaElement>(null)
  const { isEditing, issues } = useScenarioEditor()
  return (
    <div className="tab">
      <Tools />
      <div className="scenarios">
        <Shipped />
        {isEditing || issues.length > 0 ? <Editor editor={editor} /> : <Outline />}
        <Side editor={editor} />
      </div>
    </div>
  )
}

function Tools() {
  const { text, issues, name, outline, isEditing } = useScenarioEditor()
  const isRecording = useWindow(({ live }) => live.recordsActions === true)
  const hasEnded = useWindow(({ live }) => live.hasEndedRecording === true)
  const running = useLab((lab) => lab.scenario?.state === 'running')
  const readOnly = useReadOnlyReason()
  const reason =
    readOnly ??
    (text === '' ? 'Open a scenario first.' : issues.length > 0 || name === null ? 'The scenario has errors.' : null)
  const noGuide = reason ?? (outline?.captions.length === 0 ? 'The scenario has no captions.' : null)
  return (
    <div className="tool-row" role="group" aria-label="Scenario">
      {running ? (
        <button type="button" className="button small" disabled={readOnly !== null} onClick={stopScenario}>
          <CircleStop size={14} strokeWidth={1.75} aria-hidden="true" />
          Stop
        </button>
      ) : (
        <>
          <button
            type="button"
            className="button small primary"
            disabled={noGuide !== null}
            title={noGuide ?? 'Waits for Next before each caption'}
            onClick={() => runScenario({ guided: true })}
          >
            <Play size={14} strokeWidth={1.75} aria-hidden="true" />
            Play
          </button>
          <button
            type="button"
            className="button small"
            disabled={reason !== null}
            title={reason ?? 'Runs all steps without waiting'}
            onClick={() => runScenario({ guided: false })}
          >
            Run
          </button>
        </>
      )}
      <button
        type="button"
        className="button small"
        aria-pressed={isEditing || issues.length > 0}
        onClick={() => showScenarioText(!isEditing)}
      >
        Edit JSON
      </button>
      <button
        type="button"
        className="button small"
        aria-pressed={isRecording}
        disabled={readOnly !== null}
        onClick={toggleRecording}
      >
        <Circle size={12} strokeWidth={2} className={isRecording ? 'tone-bad' : ''} aria-hidden="true" />
        {isRecording ? 'Stop recording' : hasEnded ? 'Open recorded actions' : 'Record my actions'}
      </button>
      <button type="button" className="button small" onClick={chooseScenarioFile}>
        Open…
      </button>
      <button type="button" className="button small" disabled={text === ''} onClick={() => void saveScenario()}>
        Save…
      </button>
    </div>
  )
}

function Shipped() {
  const [scenarios, setScenarios] = useState<readonly ShippedScenario[]>([])
  const { file } = useScenarioEditor()
  useEffect(() => {
    void shippedScenarios().then((found) => setScenarios(found ?? []))
  }, [])
  return (
    <ul className="scenario-list scroll" aria-label="Built-in scenarios">
      {scenarios.map((one) => (
        <li key={one.file}>
          <button type="button" aria-pressed={one.file === file} title={one.about} onClick={() => openScenario(one)}>
            {one.name}
          </button>
        </li>
      ))}
    </ul>
  )
}

function Outline() {
  const { name, outline } = useScenarioEditor()
  return (
    <div className="scenario-outline scroll" tabIndex={0} role="group" aria-label="Outline">
      {outline === null ? (
        <p className="hint">Choose a scenario in the list, open a file, or record what you do.</p>
      ) : (
        <>
          <h3>{name}</h3>
          {outline.about === '' ? null : <p className="soft">{outline.about}</p>}
          <ol>
            {outline.captions.map((caption, i) => (
              <li key={i}>{caption}</li>
            ))}
          </ol>
        </>
      )}
    </div>
  )
}

function Editor({ editor }: { editor: RefObject<HTMLTextAreaElement | null> }) {
  const { text, issues } = useScenarioEditor()
  const gutter = useRef<HTMLPreElement>(null)
  const invalidLines = new Set(issues.map(({ line }) => line))
  const lines = text.split('\n').length
  return (
    <div className="scenario-editor">
      <pre ref={gutter} aria-hidden="true">
        {Array.from({ length: lines }, (_, i) => (
          <span key={i} data-invalid={invalidLines.has(i + 1) || undefined}>{`${i + 1}\n`}</span>
        ))}
      </pre>
      <textarea
        ref={editor}
        aria-label="Scenario text"
        aria-invalid={issues.length > 0}
        aria-describedby="scenario-issues"
        spellCheck={false}
        wrap="off"
        placeholder="Choose a scenario in the list, open a file, or record what you do."
        value={text}
        onChange={(event) => editScenario(event.target.value)}
        onFocus={() => showScenarioText(true)}
        onScroll={(event) => gutter.current?.scrollTo({ top: event.currentTarget.scrollTop })}
      />
    </div>
  )
}

function Side({ editor }: { editor: RefObject<HTMLTextAreaElement | null> }) {
  const { text, issues, name } = useScenarioEditor()
  const run = useLab((lab) => lab.scenario)
  return (
    <div className="scenario-side scroll" tabIndex={0} role="group" aria-label="Errors and run">
      <div id="scenario-issues" role="status">
        {text === '' ? null : issues.length === 0 ? (
          <p className="hint">{name === null ? 'Checking.' : 'No errors found.'}</p>
        ) : (
          <Issues issues={issues} editor={editor} />
        )}
      </div>
      {run === null ? null : <Run run={run} />}
    </div>
  )
}

function Issues({
  issues,
  editor
}: {
  issues: readonly ScenarioIssue[]
  editor: RefObject<HTMLTextAreaElement | null>
}) {
  const go = ({ line, column }: ScenarioIssue) => {
    const box = editor.current
    if (box === null) return
    const start = box.value
      .split('\n')
      .slice(0, line - 1)
      .reduce((sum, one) => sum + one.length + 1, 0)
    box.focus()
    box.setSelectionRange(start + column - 1, start + column - 1)
  }
  return (
    <ul aria-label="Errors">
      {issues.map((issue) => (
        <li key={`${issue.line}:${issue.column} ${issue.message}`}>
          <button type="button" className="link tone-bad" onClick={() => go(issue)}>
            {`line ${issue.line}, column ${issue.column}: ${issue.message}`}
          </button>
        </li>
      ))}
    </ul>
  )
}

function Run({ run }: { run: ScenarioView }) {
  const { name, state, step, steps, caption, failures, seed, tookMs } = run
  const done = state === 'passed' ? steps : step
  return (
    <section aria-label="Run" data-state={state} className="scenario-run">
      <h3>
        {state === 'passed' ? <Check size={14} className="tone-ok" aria-hidden="true" /> : null}
        {state === 'failed' ? <X size={14} className="tone-bad" aria-hidden="true" /> : null}
        <span>{STATE_WORDS[state]}</span>
        <span className="soft cut">{name}</span>
      </h3>
      <div
        className="progress"
        role="progressbar"
        aria-label="Steps done"
        aria-valuemin={0}
        aria-valuemax={steps}
        aria-valuenow={done}
      >
        <span style={{ width: `${steps === 0 ? 0 : (done / steps) * 100}%` }} />
      </div>
      <p className="hint">{`step ${Math.min(step + 1, steps)} of ${steps} · seed ${seed}${tookMs === null ? '' : ` · ${seconds(tookMs)}`}`}</p>
      {caption === '' ? null : <p className="scenario-caption">{caption}</p>}
      {failures.length === 0 ? null : (
        <ul aria-label={plural(failures.length, 'failure')}>
          {failures.map((failure) => (
            <li key={failure} className="tone-bad">
              {failure}
            </li>
          ))}
        </ul>
      )}
    </section>
  )
}
