import { Options, VerdictLine } from './question-form'
import { chooseInCheck, closeLesson, finishCheck, type LessonRun, startOver } from './lesson-store'

/** The final quiz. The correct answers appear after all questions are answered. */
export function LessonCheck({ run }: { run: LessonRun }) {
  const { lesson, check, isChecked } = run
  const right = lesson.check.filter(({ answer }, i) => check[i] === answer).length
  return (
    <>
      {lesson.check.length === 0 ? <p>End of the lesson.</p> : null}
      {lesson.check.map(({ ask, options, answer, why }, i) => {
        const chosen = check[i] ?? null
        return (
          <div key={ask} className="lesson-ask" role="group" aria-label={`Question ${i + 1}`}>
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
      <footer className="lesson-foot">
        {isChecked ? (
          <>
            <button type="button" className="button primary" onClick={() => void closeLesson()}>
              Close
            </button>
            <button type="button" className="button" onClick={startOver}>
              Start over
            </button>
            <span className="hint" role="status">
              {lesson.check.length === 0 ? '' : `${right} of ${lesson.check.length} right`}
            </span>
          </>
        ) : (
          <button type="button" className="button primary" disabled={check.includes(null)} onClick={finishCheck}>
            Check
          </button>
        )}
      </footer>
    </>
  )
}
