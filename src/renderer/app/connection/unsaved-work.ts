/** A lab in a tab ends with its page. This asks before that loses work, and says so afterwards. */
import { withKeyboard } from '../../ui/layout'
import { toast } from '../../actions/window'
import { readStored, writeStored } from '../../ui/storage'
import { keyLabel } from '../../ui/key-label'

/** In sessionStorage, which outlasts a reload and a tab that the browser discarded without asking. */
const STORAGE_KEY = 'torus-lab.unsaved'
const LOST = `The page was reloaded, so the previous ring is gone. To keep a ring, export a snapshot${withKeyboard(` (${keyLabel('ctrl+e')})`)}.`

const confirmLeaving = (event: BeforeUnloadEvent): void => event.preventDefault()

/** Reports work that the previous page in this tab lost. Returns the function to call when work is done or saved. */
export function guardUnsavedWork(): (isUnsaved: boolean) => void {
  if (swapFlag(false)) toast('warn', LOST)
  return (isUnsaved) => {
    swapFlag(isUnsaved)
    if (isUnsaved) addEventListener('beforeunload', confirmLeaving)
    else removeEventListener('beforeunload', confirmLeaving)
  }
}

/** Stores the flag and returns its previous value. */
function swapFlag(isUnsaved: boolean): boolean {
  const before = readStored(STORAGE_KEY, 'sessionStorage') === 'true'
  writeStored(STORAGE_KEY, String(isUnsaved), 'sessionStorage')
  return before
}
