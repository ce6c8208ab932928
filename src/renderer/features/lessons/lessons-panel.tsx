import { Check } from 'lucide-react'
import { useEffect, useState } from 'react'
import type { Lesson } from '../../../shared/formats/lesson'
import { plural } from '../../../shared/util/words'
import { IS_IN_TAB } from '../../ui/runtime'
import { PanelHead } from '../../ui/panel-head'
import { copyStartLink } from '../../actions/links'
import { showAtLeft } from '../../actions/window'
import { firstUnfinished, useBuiltInLessons } from './built-in'
import { chooseLessonFile, saveResults, useRefusedFile } from './lesson-files'
import { startLesson } from './lesson-store'
import type { Progress } from '../../../shared/formats/progress'
import { questionNames, standing } from './progress'
import { beginNaming, endNaming, setLearner, useProgress } from './progress-store'
import { savedItemsExpiry } from '../../ui/saved-items'
import './lessons.css'

/** The built-in lessons, the learner's progress, and a button to open other lessons. */
export function LessonsPanel() {
  const { lessons: all, problem } = useBuiltInLessons()
  const [open, setOpen] = useState<string | null>(null)
  const progress = useProgress()
  const done = all.filter(({ id }) => standing(progress, id).isDone).length
  const next = firstUnfinished(all, progress)?.id
  return (
    <>
      <PanelHead title="Lessons" what="the lessons" onClose={() => showAtLeft('')} />
      <p className="panel-about">
        Predict what will happen, then watch the ring.
        {done === 0 ? '' : ` ${done} of ${all.length} done.`}
      </p>
      {problem === null ? null : <p className="panel-empty tone-bad">{problem}</p>}
      <ol className="lesson-list scroll" aria-label="Lessons">
        {all.map((lesson, i) => (
          <Entry
            key={lesson.id}
            lesson={lesson}
            number={i + 1}
            progress={progress}
            isOpen={lesson.id === (open ?? next)}
            onOpen={() => setOpen(lesson.id)}
          />
        ))}
      </ol>
      <FileErrors />
      <ExpiryNote />
      <Teachers progress={progress} />
    </>
  )
}

function Entry(props: { lesson: Lesson; number: number; progress: Progress; isOpen: boolean; onOpen: () => void }) {
  const { lesson, number, progress, isOpen, onOpen } = props
  const { isDone, right, of } = standing(progress, lesson.id, questionNames(lesson))
  return (
    <li data-open={isOpen || undefined} data-done={isDone || undefined}>
      <button type="button" className="lesson-name" aria-expanded={isOpen} onClick={onOpen}>
        <span className="lesson-number">{isDone ? <Check size={13} strokeWidth={2} aria-label="done" /> : number}</span>
        <span className="cut">{lesson.title}</span>
        <span className="hint end">{of === 0 ? `${lesson.minutes} min` : `${right} of ${of} right`}</span>
      </button>
      {isOpen ? (
        <div className="lesson-about">
          <p>{lesson.about}</p>
          <button
            type="button"
            className="button primary"
            aria-label={`${isDone ? 'Repeat' : 'Start'}: ${lesson.title}`}
            onClick={() => startLesson(lesson)}
          >
            {isDone ? 'Repeat' : 'Start'}
          </button>
          {IS_IN_TAB ? (
            <button
              type="button"
              className="button"
              onClick={() => void copyStartLink({ kind: 'lesson', id: lesson.id })}
            >
              Copy link
            </button>
          ) : null}
        </div>
      ) : null}
    </li>
  )
}

/** Every error of the lesson file that could not be opened. */
function FileErrors() {
  const file = useRefusedFile()
  if (file === null) return null
  return (
    <div className="lesson-errors scroll" role="alert" tabIndex={0} aria-label="Errors in the lesson file">
      <p className="strong">{`Could not open ${file.name}`}</p>
      <ul>
        {file.errors.map((error, i) => (
          <li key={i} className="tone-bad">
            {error}
          </li>
        ))}
      </ul>
    </div>
  )
}

function ExpiryNote() {
  const expiry = savedItemsExpiry()
  if (expiry === null) return null
  return (
    <p className="panel-about tone-warn">{`This browser may delete your results ${expiry}. Export them to keep them.`}</p>
  )
}

/** The learner's name, and the buttons for teachers: open a lesson, export the results. */
function Teachers({ progress }: { progress: Progress }) {
  // A field gets no blur event when its panel or its page closes.
  useEffect(() => {
    addEventListener('pagehide', endNaming)
    return () => {
      removeEventListener('pagehide', endNaming)
      endNaming()
    }
  }, [])
  return (
    <footer className="panel-foot">
      <input
        className="input"
        aria-label="Your name"
        autoComplete="off"
        maxLength={80}
        placeholder="Your name, for the results"
        value={progress.learner}
        onFocus={beginNaming}
        onBlur={endNaming}
        onChange={(event) => setLearner(event.target.value)}
      />
      <button type="button" className="button" onClick={chooseLessonFile}>
        Open a lesson…
      </button>
      <button
        type="button"
        className="button"
        disabled={progress.rows.length === 0}
        title={`Answers of all learners in this window: ${plural(progress.rows.length, 'answer')}`}
        onClick={saveResults}
      >
        Export results
      </button>
    </footer>
  )
}
