import { useEffect, useRef } from 'react'
import type { ScenarioView } from '../../../shared/model/types'
import { showScenarioText } from '../../actions/scenario'
import { showInDrawer } from '../../actions/window'
import { useWindow } from '../../state/window/lab'
import { PanelHead } from '../../ui/panel-head'
import { WithTerms } from '../../ui/term'
import { dropSecondClick } from '../lessons/second-click'
import { closeGuide, nextCaption, STATE_WORDS } from './guide'
import '../lessons/lessons.css'
import './scenarios.css'

/** A guided scenario in the left panel: its captions so far, and a button that plays the next one. */
export function GuidePanel({ run }: { run: ScenarioView }) {
  const { name, state, failures, guide } = run
  const { about = '', shown = [], captions = 0, waiting = false } = guide ?? {}
  const isOver = state !== 'running'
  const progress = useWindow(({ live }) => (live.clock.paused ? 'The ring is paused.' : 'In progress.'))
  const primary = useRef<HTMLButtonElement>(null)
  const end = useRef<HTMLDivElement>(null)
  // Wait one animation frame, because a closing dialog releases the focus late.
  useEffect(() => {
    const soon = requestAnimationFrame(() => primary.current?.focus())
    return () => cancelAnimationFrame(soon)
  }, [])
  useEffect(() => void end.current?.scrollIntoView({ block: 'nearest' }), [shown.length, state])
  const edit = (): void => {
    showScenarioText(true)
    showInDrawer('scenarios')
  }
  return (
    <section className="lesson" aria-label={`Scenario: ${name}`} onClickCapture={dropSecondClick}>
      <PanelHead title={name} what="the scenario" onClose={() => void closeGuide()} />
      <div className="lesson-steps" aria-hidden="true">
        {Array.from({ length: captions }, (_, i) => (
          <i key={i} data-step={i + 1 < shown.length ? 'done' : i < shown.length ? 'now' : 'next'} />
        ))}
      </div>
      <p className="lesson-count hint">{shown.length === 0 ? 'Not started' : `Step ${shown.length} of ${captions}`}</p>
      <div className="lesson-body scroll" tabIndex={0} role="group" aria-label="Captions">
        {about === '' ? null : (
          <p>
            <WithTerms text={about} />
          </p>
        )}
        <ol className="guide-captions" aria-live="polite">
          {shown.map((caption, i) => (
            <li key={i} aria-current={i + 1 === shown.length ? 'step' : undefined}>
              <WithTerms text={caption} after={[about, ...shown.slice(0, i)].join(' ')} />
            </li>
          ))}
        </ol>
        <div ref={end} role="status">
          {isOver ? (
            <p className="strong">{state === 'passed' ? 'Every expectation was met.' : STATE_WORDS[state]}</p>
          ) : null}
          {failures.map((failure) => (
            <p key={failure} className="tone-bad">
              {failure}
            </p>
          ))}
        </div>
      </div>
      <footer className="guide-foot">
        {/* Not `disabled`: the button must keep the focus while a step runs. */}
        <button
          ref={primary}
          type="button"
          className="button primary"
          aria-disabled={!isOver && !waiting}
          onClick={isOver ? () => void closeGuide() : waiting ? nextCaption : undefined}
        >
          {isOver ? 'Close' : shown.length === 0 ? 'Start' : 'Next'}
        </button>
        <span className="hint">{isOver || waiting ? '' : shown.length === 0 ? 'Preparing.' : progress}</span>
        <button type="button" className="button bare" onClick={edit}>
          Edit JSON
        </button>
      </footer>
    </section>
  )
}
