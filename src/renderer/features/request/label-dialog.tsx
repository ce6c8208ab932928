import { flushSync } from 'react-dom'
import { labelChoice } from '../../actions/label-choice'
import { reopenRequest, runMeaning } from '../../actions/request'
import { Dialog } from '../../ui/dialog'
import { useStore } from '../../ui/store'
import './label-dialog.css'

const close = (): void => labelChoice.update(() => null)

/** The form closed when the question appeared, so it gets its request back. */
function dismiss(): void {
  // The page is inert until the dialog has closed.
  flushSync(close)
  reopenRequest('key')
}

/** Offers the meanings of a label that was typed as a key. Enter takes the first. */
export function LabelDialog() {
  const choice = useStore(labelChoice, (state) => state)
  return (
    <Dialog open={choice !== null} onClose={dismiss} title={`What do you mean by ${choice?.typed.trim() ?? ''}?`}>
      <p className="dialog-text">The labels on the ring are ids. A key has a name, which is hashed to its id.</p>
      <div className="label-meanings">
        {choice?.meanings.map((meaning, i) => (
          <button
            key={`${meaning.title} ${meaning.note}`}
            type="button"
            className={i === 0 ? 'button primary' : 'button'}
            onClick={() => {
              close()
              void runMeaning(meaning)
            }}
          >
            <span className="cut">{meaning.title}</span> <small>{meaning.note}</small>
          </button>
        ))}
      </div>
    </Dialog>
  )
}
