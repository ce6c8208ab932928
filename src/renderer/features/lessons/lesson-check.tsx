import { useEffect, useRef } from 'react'
import { lessonAfter, useBuiltInLessons } from './built-in'
import { Options, VerdictLine } from './question-form'
import { chooseInCheck, closeLesson, finishCheck, type LessonRun, switchToLesson } from './lesson-store'
import { useProgress } from './progress-store'

/** The final quiz. The correct answers appear after all questions are answered. */
export function LessonCheck({ run }: { run: LessonRun }) {
  const { lesson, check, isChecked } = run
  return (
    <>
      {lesson.check.length === 0 ? <p>End of the lesson.</p> : null}
      {lesson.check.map(({ ask, options, answer, why }, i) => {
        const chosen = check[i] ?? null
        return (
          <div key={i} className="lesson-ask" role="group" aria-label={`Question ${i + 1}`}>
            <p className="strong">{ask}</p>
            <Options
              name={ask}
              options={options}
              chosen={chosen}
              right={isChecked ? answer : null}
              open={!isChecked}
              onChoose={(option) => chooseInCheck(i, option)}
            />
            {isChecked ? (
              <>
                <VerdictLine
                  verdict={{ isRight: chosen === answer, truth: options[answer] ?? '', at: null }}
                  given={options[chosen ?? -1] ?? ''}
                />
                <p>{typeof why === 'string' ? why : why.join(' ')}</p>
              </>
            ) : null}
          </div>
        )
      })}
      {isChecked ? (
        <End run={run} />
      ) : (
        <footer className="lesson-foot">
          <button type="button" className="button primary" disabled={check.includes(null)} onClick={finishCheck}>
            Check
          </button>
        </footer>
      )}
    </>
  )
}

/** The score of the quiz, and the ways to go on. */
function End({ run: { lesson, check } }: { run: LessonRun }) {
  const next = lessonAfter(lesson.id, useBuiltInLessons().lessons, useProgress())
  const right = lesson.check.filter(({ answer }, i) => check[i] === answer).length
  const foot = useRef<HTMLElement>(null)
  // The explanations push the buttons below the visible part of the panel.
  useEffect(() => void foot.current?.scrollIntoView({ block: 'nearest' }), [next])
  return (
    <footer className="lesson-foot lesson-end" ref={foot}>
      {next === undefined ? null : (
        <button type="button" className="button primary next-lesson" onClick={() => switchToLesson(next)}>
          {`Next lesson: ${next.title}`}
        </button>
      )}
      <button
        type="button"
        className={next === undefined ? 'button primary' : 'button'}
        onClick={() => void closeLesson()}
      >
        Close
      </button>
      <button type="button" className="button" onClick={() => switchToLesson(lesson)}>
        Start over
      </button>
      <span className="hint" role="status">
        {lesson.check.length === 0 ? '' : `${right} of ${lesson.check.length} right`}
      </span>
    </footer>
  )
}
