import { insertNewlineAndIndent } from '@codemirror/commands'
import { pythonLanguage } from '@codemirror/lang-python'
import { EditorState } from '@codemirror/state'
import { expect, test } from 'vitest'
import { indentation } from './indentation'

/** The indentation that Enter gives at the `|`. */
function afterEnter(text: string): string {
  const selection = { anchor: text.indexOf('|') }
  let state = EditorState.create({ doc: text.replace('|', ''), selection, extensions: [indentation, pythonLanguage] })
  insertNewlineAndIndent({ state, dispatch: (transaction) => (state = transaction.state) })
  return state.doc.lineAt(state.selection.main.head).text
}

test.each([
  ['after a statement in tabs', 'def f():\n\tx = 1|\n', '\t'],
  ['after a colon in tabs', 'def f():\n\tif x:|\n', '\t\t'],
  ['above a body in tabs', 'def f():|\n\tx = 1\n', '\t'],
  ['in a new function after one in tabs', 'def f():\n\tx = 1\n\ndef g():|\n', '\t'],
  ['in spaces, after a function in tabs', 'def f():\n\tx = 1\n\ndef g():\n    if x:|\n', '        '],
  ['in an empty file', 'def f():|', '    ']
])('Enter indents as the block does: %s', (_, text, indent) => {
  expect(afterEnter(text)).toBe(indent)
})

test.each([
  ['a statement on the line of its condition', 'def f():\n    if x: return y|\n', 4],
  ['a loop on one line', 'def f():\n    for n in all: await ping(n)|\n    return 1\n', 4],
  ['a wrapped condition', 'def f():\n    if (a and\n            b):|\n', 8],
  ['a condition that a backslash continues', 'def f():\n    if a and \\\n       b:|\n', 8],
  ['a statement after a wrapped condition', 'def f():\n    if (a and\n            b):\n        x = 1|\n', 8],
  ['a wrapped call', 'def f():\n    x = g(1,\n          2)|\n', 4],
  ['an extra Tab', 'def f():\n    if x:\n            a = 1|\n', 12],
  ['a colon above a body with an extra Tab', 'def f():\n    if x:|\n            a = 1\n', 12],
  ['a colon after an extra Tab', 'def f():\n        if x:|\n', 12],
  ['a statement in two spaces', 'def f():\n  if x:\n    a = 1|\n', 4],
  ['a colon in two spaces', 'def f():\n  if x:|\n', 4],
  ['a colon before a comment', 'def f():\n    if x:  # why?|\n', 8],
  ['a colon in a comment', 'def f():\n    # first:|\n', 4],
  ['a string with a bracket and a hash', 'def f():\n    if x == "(#":|\n', 8],
  ['a colon in a docstring', 'def f():\n    """For example:|\n    """\n', 4],
  ['an indented line of a docstring', 'def f():\n    """Steps\n        first|\n    """\n', 8],
  ['a colon below a line with one space too many', 'def f():\n    a = 1\n     b = 2\n    if x:|\n', 8],
  ['an empty line that was outdented', 'def f():\n    if x:\n        a = 1\n    |\n', 4],
  ['a bracket that an earlier function left open', 'def f():\n    g(\ndef h():\n    if x: return y|\n', 4],
  ['an open bracket', 'def f():\n    x = g(1,|2)\n', 10],
  ['a colon in brackets', 'def f():\n    x = {\n        "a":|\n    }\n', 8]
])('Enter after %s', (_, text, spaces) => {
  expect(afterEnter(text)).toMatch(new RegExp(`^ {${spaces}}(?! )`))
})
