/** What the editor adds to a verdict: the lines that may fail in grading, the nodes' output, and the hand-in. */
import { useLayoutEffect, useRef } from 'react'
import { EDITOR_PYTHON } from '../../../shared/programs/python-versions'
import { plural } from '../../../shared/util/words'
import { useStore } from '../../ui/store'
import { downloadCode } from './code-files'
import { mark } from './code-view'
import { levelOutputs, portabilityNotes } from './run-code'

const MAX_LINE_BUTTONS = 5

export function PortabilityNote() {
  const notes = useStore(portabilityNotes, (all) => all)
  if (notes.length === 0) return null
  return (
    <div className="workspace-note portability-note">
      <p role="status">{`The editor runs Python ${EDITOR_PYTHON}. This code may fail in grading:`}</p>
      {notes.slice(0, MAX_LINE_BUTTONS).map(({ line }) => (
        <button key={line} type="button" className="button bare small" onClick={() => mark({}, line)}>
          {`Line ${line}`}
        </button>
      ))}
    </div>
  )
}

/** The output of the shown level, or else of the last one that has any: a passed level is shown only briefly. */
export function RunOutput({ shown }: { shown: number | undefined }) {
  const outputs = useStore(levelOutputs, (all) => all)
  const level = shown !== undefined && outputs.has(shown) ? shown : [...outputs.keys()].at(-1)
  const output = outputs.get(level ?? 0)
  const box = useRef<HTMLPreElement>(null)
  const lines = output?.lines
  useLayoutEffect(() => {
    if (lines !== undefined) box.current?.scrollTo({ top: box.current.scrollHeight })
  }, [lines])
  if (output === undefined) return null
  return (
    <section className="run-output">
      <h3 className="hint">{`Printed in level ${level}`}</h3>
      <pre ref={box} className="program-text scroll" tabIndex={0} role="group" aria-label="Output">
        {output.omitted === 0 ? null : (
          <span className="hint">{`${plural(output.omitted, 'earlier line')} omitted\n`}</span>
        )}
        {output.lines.map(({ node, text }, index) => (
          <span key={index}>
            <span className="soft">{`${node}  `}</span>
            {`${text}\n`}
          </span>
        ))}
      </pre>
    </section>
  )
}

export function HandIn({ isEdited }: { isEdited: boolean }) {
  const mayFail = useStore(portabilityNotes, (notes) => notes.length > 0)
  if (isEdited) return <p>You have edited the code since. Run it again before you hand it in.</p>
  if (mayFail) return <p>Before you hand it in, change the marked lines, which may fail in grading.</p>
  return (
    <div className="program-buttons">
      <p>The assignment is done.</p>
      <button type="button" className="button primary" onClick={downloadCode}>
        Download node.py to hand in
      </button>
    </div>
  )
}
