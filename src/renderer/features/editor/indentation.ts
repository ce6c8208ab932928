/** Indents a new line as its block is indented, with spaces or with tabs. Python rejects a block that has both. */
import { indentOnInput, indentService, indentUnit } from '@codemirror/language'
import { EditorState, type Extension } from '@codemirror/state'
import { Decoration, MatchDecorator, ViewPlugin, type ViewUpdate } from '@codemirror/view'
import { statementsOf } from './statements'

const SPACES = '    '

/**
 * Enter keeps the indent of the statement's first line, and adds a unit after a colon that ends it. Inside brackets, the
 * language's own rule applies.
 */
const indentOnEnter = indentService.of((context, position) => {
  if (context.simulatedBreak !== position) return undefined
  const { doc } = context.state
  const line = doc.lineAt(position)
  const last = statementsOf(doc.sliceString(0, position)).at(-1)
  if (last !== undefined && last.depth > 0) return undefined
  // Null keeps the indent of the line.
  if (last === undefined || last.to <= line.from || last.isInString) return null
  const columns = context.countColumn(last.indent)
  if (!last.endsWithColon) return columns
  const [next] = statementsOf(doc.sliceString(line.to))
  const body = context.countColumn(next?.indent ?? '')
  return body > columns ? body : columns + context.unit
})

/** The unit of the last block that begins at or before the cursor's line. */
function unitAtCursor({ doc, selection }: EditorState): string {
  const { text, to } = doc.lineAt(selection.main.head)
  if (text.startsWith('\t')) return '\t'
  const statements = statementsOf(doc.toString())
  let unit = SPACES
  for (const [i, { from, indent, endsWithColon }] of statements.entries()) {
    if (from > to) break
    if (!endsWithColon) continue
    const step = statements[i + 1]?.indent.slice(indent.length) ?? ''
    // A longer step comes from an extra Tab.
    if (step !== '') unit = step.startsWith('\t') ? '\t' : step.slice(0, SPACES.length)
  }
  return unit === '\t' && text.startsWith(' ') ? SPACES : unit
}

/** The class is that of CodeMirror's `highlightWhitespace`, which would also mark every space. */
const tabs = new MatchDecorator({ regexp: /\t/g, decoration: Decoration.mark({ class: 'cm-highlightTab' }) })

const showTabs = ViewPlugin.define(
  (view) => ({
    decorations: tabs.createDeco(view),
    update(update: ViewUpdate) {
      this.decorations = tabs.updateDeco(update, this.decorations)
    }
  }),
  { decorations: ({ decorations }) => decorations }
)

export const indentation: Extension = [
  EditorState.tabSize.of(SPACES.length),
  indentUnit.compute(['doc', 'selection'], unitAtCursor),
  indentOnInput(),
  indentOnEnter,
  showTabs
]
