import { StepForward, Undo2 } from 'lucide-react'
import { useEffect, useMemo, useState } from 'react'
import type { FaultView } from '../../shared/api/fault'
import type { ShippedScenario } from '../../shared/formats/scenario'
import { plural, count } from '../../shared/util/words'
import { PanelHead } from '../controls/panel-head'
import { HeldMessageList } from '../faults/fault-lists'
import { setFaults } from '../actions/fault'
import { shallowEqual, useLab, useReadOnlyReason, useWindow } from '../state/lab'
import { clearFaults } from '../actions/lab'
import { startLoad, stopLoad } from '../actions/load'
import { showPreview } from '../state/preview'
import { editScenario, shippedScenarios } from '../actions/scenario'
import { showAtLeft, showInDrawer } from '../actions/window'
import { type Experiment, experimentsFor } from './experiments'
import './experiments.css'

/** What can be done to a ring to see what it makes of it: a list of plain sentences, each started by one click. */
export function ExperimentsPanel() {
  const nodes = useLab((lab) => lab.nodes)
  const selected = useWindow((state) => (state.selection?.kind === 'node' ? state.selection.id : null))
  const groups = useMemo(() => experimentsFor(nodes, selected), [nodes, selected])
  const readOnly = useReadOnlyReason()
  useEffect(() => () => showPreview(null), [])
  return (
    <>
      <PanelHead title="Experiments" what="the experiments" onClose={() => showAtLeft('')} />
      <p className="panel-about">
        {readOnly ??
          (groups.length === 0
            ? 'Experiments need a ring of two nodes at least.'
            : 'Point at one to see what it would touch. One click starts it, one takes it back.')}
      </p>
      <Held />
      <div className="experiments scroll" tabIndex={0} role="group" aria-label="Experiments">
        {groups.map(({ name, experiments }) => (
          <section key={name} aria-label={name}>
            <h3>{name}</h3>
            <ul>
              {experiments.map((experiment) => (
                <FaultRow key={experiment.summary} experiment={experiment} off={readOnly !== null} />
              ))}
            </ul>
          </section>
        ))}
        {groups.length === 0 ? null : <LoadRow off={readOnly !== null} />}
        <Stories />
      </div>
      <footer className="panel-foot">
        <button type="button" className="button" onClick={() => showInDrawer('faults')}>
          All links, one by one
        </button>
        <button type="button" className="button" onClick={() => showInDrawer('scenarios')}>
          All stories
        </button>
      </footer>
    </>
  )
}

/** Messages that wait for a person, while there are some. */
function Held() {
  const hasSome = useLab((lab) => lab.held.length > 0)
  return hasSome ? <HeldMessageList /> : null
}

function FaultRow({ experiment, off }: { experiment: Experiment; off: boolean }) {
  const { summary: sentence, detail, faults, preview } = experiment
  const on = useLab((lab) => lab.faults.filter(({ title }) => title === sentence), shallowEqual)
  return (
    <Row
      summary={sentence}
      detail={on.length === 0 ? detail : (touchedWords(on) ?? detail)}
      isOn={on.length > 0}
      off={off}
      onPoint={(isOver) => showPreview(isOver && on.length === 0 ? preview : null)}
      onStart={() => void setFaults(faults, { title: sentence })}
      onTakeBack={() => void clearFaults(on.map(({ fault }) => fault))}
      onEdit={() => showInDrawer('faults')}
    />
  )
}

/** What it did so far, where the lab counts that. */
function touchedWords(on: readonly FaultView[]): string | null {
  const touched = on.flatMap((fault) => fault.touched ?? [])
  if (touched.length === 0) return null
  const sum = (name: 'messages' | 'of') => touched.reduce((total, one) => total + one[name], 0)
  return `${count(sum('messages'))} of ${plural(sum('of'), 'message')} so far`
}

const LOAD = { mix: { get: 9, put: 1, delete: 0 }, distribution: 'uniform', ratePerSecond: 200, forMs: 60_000 } as const

function LoadRow({ off }: { off: boolean }) {
  const isOn = useLab((lab) => lab.workload?.state === 'running')
  return (
    <section aria-label="The load">
      <h3>The load</h3>
      <ul>
        <Row
          summary="Ask 200 times a second"
          detail="nine gets to one put, every key alike"
          isOn={isOn}
          off={off}
          onPoint={() => undefined}
          onStart={() => void startLoad(LOAD)}
          onTakeBack={() => void stopLoad()}
          onEdit={() => showInDrawer('load')}
        />
      </ul>
    </section>
  )
}

function Row(props: {
  summary: string
  detail: string
  isOn: boolean
  off: boolean
  onPoint: (isOver: boolean) => void
  onStart: () => void
  onTakeBack: () => void
  onEdit: () => void
}) {
  const { summary: sentence, detail, isOn, off, onPoint, onStart, onTakeBack, onEdit } = props
  return (
    <li
      className="experiment"
      data-on={isOn || undefined}
      onPointerEnter={() => onPoint(true)}
      onPointerLeave={() => onPoint(false)}
      onFocus={() => onPoint(true)}
      onBlur={() => onPoint(false)}
    >
      <button type="button" className="experiment-start" disabled={off || isOn} onClick={onStart}>
        <span>{sentence}</span>
        <span className="cut">{detail}</span>
      </button>
      {isOn ? (
        <button
          type="button"
          className="button small"
          aria-label={`Take back: ${sentence}`}
          disabled={off}
          onClick={onTakeBack}
        >
          <Undo2 size={13} strokeWidth={2} aria-hidden="true" />
          Take back
        </button>
      ) : (
        <button type="button" className="button bare small" aria-label={`Edit: ${sentence}`} onClick={onEdit}>
          Edit
        </button>
      )}
    </li>
  )
}

const SHOWN_STORIES = 3

/** The first of the scenarios that the lab brings; a click opens one to be read and run. */
function Stories() {
  const [stories, setStories] = useState<readonly ShippedScenario[]>([])
  useEffect(() => {
    void shippedScenarios().then((found) => setStories(found ?? []))
  }, [])
  if (stories.length === 0) return null
  const open = (story: ShippedScenario) => {
    editScenario(story.text, story.file)
    showInDrawer('scenarios')
  }
  return (
    <section aria-label="Stories in steps">
      <h3>
        Stories in steps <span className="hint">{count(stories.length)}</span>
      </h3>
      <ul>
        {stories.slice(0, SHOWN_STORIES).map((story) => (
          <li key={story.file}>
            <button type="button" className="story" title={story.about} onClick={() => open(story)}>
              <StepForward size={14} strokeWidth={1.75} aria-hidden="true" />
              <span className="cut">{story.name}</span>
            </button>
          </li>
        ))}
      </ul>
    </section>
  )
}
