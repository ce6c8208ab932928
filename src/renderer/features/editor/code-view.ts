/** The CodeMirror view. There is one for the page's lifetime, so the undo history survives a change of layout. */
import { defaultKeymap, history, historyKeymap, indentWithTab, isolateHistory } from '@codemirror/commands'
import { pythonLanguage } from '@codemirror/lang-python'
import { bracketMatching, syntaxHighlighting } from '@codemirror/language'
import { search, searchKeymap } from '@codemirror/search'
import { Transaction } from '@codemirror/state'
import { EditorView, highlightActiveLineGutter, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view'
import { classHighlighter } from '@lezer/highlight'
import STARTER from '../../../../resources/starters/node.py?raw'
import { comboOf } from '../../actions/commands/keys'
import { createStore } from '../../ui/store'
import { indentation } from './indentation'
import { type Marks, marksField, NO_MARKS, positionOf, resetMarks, setMarks } from './marks'
import { readCode, saveCode } from './saved-code'
import { isReplacement, keepVersion } from './versions'

export { STARTER }

/** The user event of a return to an earlier version, which keeps the present one by its own rule. */
const RESTORE = 'input.restore'

const saved = readCode()

export const view = new EditorView({
  doc: saved ?? STARTER,
  selection: { anchor: saved === null ? STARTER.indexOf('# TODO') : 0 },
  extensions: [
    lineNumbers(),
    highlightActiveLineGutter(),
    highlightSpecialChars(),
    history(),
    search({ top: true }),
    bracketMatching(),
    indentation,
    pythonLanguage,
    syntaxHighlighting(classHighlighter),
    marksField,
    keymap.of([...searchKeymap, ...defaultKeymap, ...historyKeymap, indentWithTab]),
    EditorView.lineWrapping,
    EditorView.contentAttributes.of({ 'aria-label': 'node.py', tabindex: '0' }),
    // The window opens a dropped file.
    EditorView.domEventHandlers({ drop: ({ dataTransfer }) => (dataTransfer?.files.length ?? 0) > 0 }),
    EditorView.updateListener.of(({ docChanged, changes, startState, state, transactions }) => {
      if (!docChanged) return
      const isRestored = transactions.some((one) => one.isUserEvent(RESTORE))
      if (!isRestored && isReplacement(changes, startState.doc)) keepVersion(codeStore.get(), 'replaced')
      codeStore.update(() => state.doc.toString())
      if (!transactions.every((one) => one.annotation(Transaction.remote))) saveCode(codeStore.get())
    })
  ]
})

// The code is saved already, and the browser would offer to save the page, wherever the focus is.
addEventListener('keydown', (event) => void (comboOf(event) === 'ctrl+s' && event.preventDefault()), { capture: true })

/** The text in the editor. */
export const codeStore = createStore(view.state.doc.toString())

/** Shows the view in `host`, scrolled to the cursor. */
export function attach(host: HTMLElement | null): void {
  host?.append(view.dom)
  view.dispatch({ effects: EditorView.scrollIntoView(view.state.selection.main.head, { y: 'center' }) })
}

/** Replaces the text, as one step of the undo history. */
export function setCode(source: string, isRestored: boolean): void {
  const changes = { from: 0, to: view.state.doc.length, insert: source }
  const effects = setMarks.of(NO_MARKS)
  view.dispatch({
    changes,
    effects,
    annotations: isolateHistory.of('full'),
    ...(isRestored ? { userEvent: RESTORE } : {}),
    selection: { anchor: 0 },
    scrollIntoView: true
  })
}

/** Takes over the text that another tab has saved. Only the part that differs changes, so the cursor and marks stay. */
export function adoptCode(source: string): void {
  const old = codeStore.get()
  const shorter = Math.min(old.length, source.length)
  let [start, end] = [0, 0]
  while (start < shorter && old[start] === source[start]) start++
  while (start + end < shorter && old.at(-1 - end) === source.at(-1 - end)) end++
  const changes = { from: start, to: old.length - end, insert: source.slice(start, source.length - end) }
  view.dispatch({ changes, annotations: Transaction.remote.of(true) })
}

export const clearMarks = (): void => view.dispatch({ effects: resetMarks.of(null) })

/** Sets marks, and scrolls to a line of the code that was run. */
export function mark(marks: Partial<Marks>, shownLine?: number): void {
  const position = shownLine === undefined ? null : positionOf(view.state.field(marksField), shownLine)
  const scroll = position === null ? [] : [EditorView.scrollIntoView(position, { y: 'center' })]
  view.dispatch({ effects: [setMarks.of(marks), ...scroll] })
}
