import { useEffect, useRef } from 'react'
import { filledIn } from '../../../shared/lessons/answers'
import { PanelHead } from '../../ui/panel-head'
import { WithTerms } from '../../ui/term'
import { indexOf, usePlayer } from '../../actions/player'
import { confirmFirst } from '../../actions/window'
import { Figure } from './figures'
import { LessonCheck } from './lesson-check'
import { closeLesson, hasAct, isBusy, type LessonRun, nextFrame, proceed, setUpAgain } from './lesson-store'
import { QuestionForm } from './question-form'
import { dropSecondClick } from './second-click'
import './lessons.css'

/** The running lesson in the left panel, one frame at a time. */
export function LessonPanel({ run }: { run: LessonRun }) {
  const { lesson, at, score } = run
  const frame = lesson.frames[at]
  const steps = lesson.frames.length + (lesson.check.length > 0 ? 1 : 0)
  const title = useRef<HTMLHeadingElement>(null)
  // Focus the title, so that each frame is read from its start, also by screen readers. Wait one animation frame,
  // because a closing dialog releases the focus late.
  useEffect(() => {
    const soon = requestAnimationFrame(() => title.current?.focus())
    return () => cancelAnimationFrame(soon)
  }, [at])
  return (
    <section className="lesson" aria-label={`Lesson: ${lesson.title}`} onClickCapture={dropSecondClick}>
      <PanelHead title={lesson.title} what="the lesson" onClose={() => confirmClose(run)} />
      <div className="lesson-steps" aria-hidden="true">
        {Array.from({ length: steps }, (_, i) => (
          <i key={i} data-step={i < at ? 'done' : i === at ? 'now' : 'next'} />
        ))}
      </div>
      <p className="lesson-count hint">
        <span>{`Step ${Math.min(at + 1, steps)} of ${steps}`}</span>
        <span>{score.of === 0 ? '' : `${score.right} of ${score.of} right`}</span>
      </p>
      <div className="lesson-body scroll" tabIndex={0} role="group" aria-label="Frame" key={at}>
        <h3 ref={title} tabIndex={-1}>
          {frame === undefined ? 'Check your understanding' : frame.title}
        </h3>
        {frame === undefined ? <LessonCheck run={run} /> : <Frame run={run} />}
      </div>
    </section>
  )
}

function confirmClose(run: LessonRun): void {
  const isOver = run.isChecked || run.at === 0
  if (isOver) return void closeLesson()
  confirmFirst({
    title: 'Close the lesson?',
    text: 'Graded answers stay in your results, but the lesson starts again at step 1 next time. Your ring comes back.',
    verb: 'Close',
    run: () => void closeLesson()
  })
}

const paragraphs = (text: string | readonly string[]): readonly string[] => (typeof text === 'string' ? [text] : text)

/** Marks the first mention of each term that the text `after` does not mention. */
function Paragraphs({ texts, after = '' }: { texts: readonly string[]; after?: string }) {
  return texts.map((text, i) => (
    <p key={i}>
      <WithTerms text={text} after={[after, ...texts.slice(0, i)].join(' ')} />
    </p>
  ))
}

function Frame({ run }: { run: LessonRun }) {
  const { lesson, at, phase, guess, verdict, measured, problem } = run
  const frame = lesson.frames[at]
  if (frame === undefined) return null
  const isRevealed = phase === 'revealed'
  const why = frame.ask?.kind === 'choice' ? frame.ask.why : null
  return (
    <>
      <Paragraphs texts={paragraphs(frame.text)} />
      {frame.figure === undefined ? null : <Figure figure={frame.figure} run={run} />}
      {frame.ask === undefined ? null : (
        <QuestionForm key={at} question={frame.ask} guess={guess} verdict={verdict} open={phase === 'reading'} />
      )}
      {isRevealed && measured !== null ? (
        <div className="lesson-after" role="status">
          {why === null ? null : <p className="strong">Why</p>}
          <Paragraphs
            texts={[...paragraphs(why ?? []), ...paragraphs(frame.after ?? []).map((text) => filledIn(text, measured))]}
            after={paragraphs(frame.text).join(' ')}
          />
        </div>
      ) : null}
      {problem === null ? <Foot run={run} /> : <Stopped {...problem} />}
    </>
  )
}

/** Why the step cannot go on, and the ways on. */
function Stopped({ text, canSkip }: NonNullable<LessonRun['problem']>) {
  const foot = useRef<HTMLElement>(null)
  useEffect(() => void foot.current?.scrollIntoView({ block: 'nearest' }), [])
  return (
    <>
      <p className="tone-warn" role="alert">{`${text}. Your earlier answers are kept.`}</p>
      <footer className="lesson-foot lesson-end" ref={foot}>
        <button type="button" className="button primary" onClick={() => void setUpAgain()}>
          Set up the step again
        </button>
        {canSkip ? (
          <button type="button" className="button" onClick={() => void nextFrame()}>
            Skip the step
          </button>
        ) : null}
      </footer>
    </>
  )
}

function Foot({ run }: { run: LessonRun }) {
  const { lesson, at, phase, guess } = run
  const foot = useRef<HTMLElement>(null)
  const player = usePlayer()
  // In a short window the result appears below the visible part of the frame.
  useEffect(() => {
    if (phase === 'revealed') foot.current?.scrollIntoView({ block: 'nearest' })
  }, [phase])
  const frame = lesson.frames[at]
  if (frame === undefined) return null
  const unanswered = frame.ask !== undefined && guess === null
  const doing = isBusy(run)
  const acts = hasAct(frame) && phase !== 'revealed'
  // While a walkthrough is open, its own button is the only Next, and leads until its last step.
  const isWatching = !acts && player !== null && indexOf(player) < player.walkthrough.steps.length - 1
  const onward = player !== null ? 'Continue the lesson' : at + 1 < lesson.frames.length ? 'Next' : 'Continue'
  return (
    <footer className="lesson-foot" ref={foot}>
      <button
        type="button"
        className={isWatching ? 'button' : 'button primary'}
        disabled={doing || (acts && unanswered)}
        onClick={() => void (acts ? proceed() : nextFrame())}
      >
        {acts ? (frame.act.length === 0 ? 'Answer' : frame.verb) : onward}
      </button>
      <span className="hint" role="status">
        {phase === 'preparing'
          ? 'Preparing the ring.'
          : phase === 'doing'
            ? 'In progress.'
            : acts && unanswered
              ? 'Answer first, then watch.'
              : ''}
      </span>
    </footer>
  )
}
