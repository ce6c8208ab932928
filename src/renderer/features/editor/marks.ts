/** Marks lines of the code that was run last. The marks follow the edits since. */
import { type ChangeDesc, ChangeSet, type Range, StateEffect, StateField, type Text } from '@codemirror/state'
import { Decoration, EditorView, WidgetType } from '@codemirror/view'
import type { LineNote } from '../../../shared/api/worker-messages'

export interface Marks {
  /** Where a node raised an exception or was stopped. */
  readonly fault: LineNote | null
  /** The lines that may fail in grading. */
  readonly warnings: readonly LineNote[]
  /** The lines that ran in the displayed step. */
  readonly ran: readonly number[]
}

interface Marked extends Marks {
  /** The code that the line numbers refer to, and the edits since. */
  readonly doc: Text
  readonly edits: ChangeDesc
}

/** Removes the marks, and makes later ones refer to the present text. */
export const resetMarks = StateEffect.define<null>()
export const setMarks = StateEffect.define<Partial<Marks>>()

class Note extends WidgetType {
  readonly text: string
  readonly className: string

  constructor(text: string, className: string) {
    super()
    this.text = text
    this.className = className
  }

  override eq({ text, className }: Note): boolean {
    return text === this.text && className === this.className
  }

  toDOM(): HTMLElement {
    const note = Object.assign(document.createElement('div'), { className: this.className })
    const inCode = (text: string): HTMLElement => Object.assign(document.createElement('code'), { textContent: text })
    note.append(...this.text.split('`').map((part, i) => (i % 2 === 0 ? part : inCode(part))))
    return note
  }
}

export const NO_MARKS: Marks = { fault: null, warnings: [], ran: [] }

const unmarked = (doc: Text): Marked => ({ doc, edits: ChangeSet.empty(doc.length).desc, ...NO_MARKS })

/** Where a line of the code that was run is now; null if it has been deleted. */
export function positionOf({ doc, edits }: Marked, line: number): number | null {
  if (line < 1 || line > doc.lines) return null
  const { from, to } = doc.line(line)
  return edits.touchesRange(from, to) === 'cover' ? null : edits.mapPos(from, 1)
}

export const marksField = StateField.define<Marked>({
  create: ({ doc }) => unmarked(doc),
  update(before, { docChanged, changes, effects, newDoc }) {
    let marked = docChanged ? { ...before, edits: before.edits.composeDesc(changes.desc) } : before
    for (const effect of effects) {
      if (effect.is(resetMarks)) marked = unmarked(newDoc)
      else if (effect.is(setMarks)) marked = { ...marked, ...effect.value }
    }
    return marked
  },
  provide: (field) =>
    EditorView.decorations.compute([field], (state) => {
      const marked = state.field(field)
      const ranges: Range<Decoration>[] = []
      const mark = (number: number, name: string, note?: string): void => {
        const position = positionOf(marked, number)
        if (position === null) return
        const { from, to } = state.doc.lineAt(position)
        ranges.push(Decoration.line({ class: `line-${name}` }).range(from))
        if (note === undefined) return
        // After a widget at the end of its line, a typed character would replace the line break.
        const [at, side] = to < state.doc.length ? [to + 1, -1] : [to, 1]
        ranges.push(Decoration.widget({ widget: new Note(note, `${name}-note`), block: true, side }).range(at))
      }
      for (const line of marked.ran) mark(line, 'ran')
      for (const { line, text } of marked.warnings) if (line !== marked.fault?.line) mark(line, 'warning', text)
      if (marked.fault !== null) mark(marked.fault.line, 'fault', marked.fault.text)
      return Decoration.set(ranges, true)
    })
})
