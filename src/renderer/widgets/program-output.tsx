import { useEffect, useLayoutEffect, useRef, useState } from 'react'
import type { NodeView } from '../../shared/model/types'
import { isPast, useWindow } from '../state/window/lab'
import { IS_VIEWER } from '../state/window/viewer'
import { sendRequest } from '../state/queries/session'
import { WithCode } from '../ui/with-code'

const POLL_MS = 500

/** The inspector's part for a program's node: the fault that ended it, and the end of its stderr. */
export function ProgramOutput({ node: { id, reason } }: { node: NodeView }) {
  const isLive = useWindow((state) => !isPast(state) && !IS_VIEWER)
  const [read, setRead] = useState({ id, text: '' })
  useEffect(() => {
    if (!isLive) return
    let timer: ReturnType<typeof setTimeout> | undefined
    let isCurrent = true
    const poll = async (): Promise<void> => {
      const answer = await sendRequest('level.stderr', { node: id })
      if (!isCurrent) return
      if (answer.ok) setRead({ id, text: answer.value.text })
      timer = setTimeout(() => void poll(), POLL_MS)
    }
    void poll()
    return () => {
      isCurrent = false
      clearTimeout(timer)
    }
  }, [id, isLive])
  const text = isLive && read.id === id ? read.text : ''
  if (reason === undefined && !isLive) return null
  return (
    <div className="program-output">
      {reason === undefined ? null : (
        <p className="tone-bad">
          <WithCode text={reason} />
        </p>
      )}
      {isLive ? <Stderr text={text} /> : null}
    </div>
  )
}

/** The end of a node's stderr. It follows new lines unless the user has scrolled up. */
export function Stderr({ text }: { text: string }) {
  const box = useRef<HTMLPreElement>(null)
  const follows = useRef(true)
  useLayoutEffect(() => {
    if (follows.current && text !== '') box.current?.scrollTo({ top: box.current.scrollHeight })
  }, [text])
  if (text.trim() === '') return <p className="hint">It has printed nothing to stderr.</p>
  return (
    <>
      <h3>What it printed to stderr</h3>
      <pre
        ref={box}
        className="program-text stderr scroll"
        tabIndex={0}
        role="group"
        aria-label="stderr"
        onScroll={({ currentTarget: { scrollTop, clientHeight, scrollHeight } }) => {
          follows.current = scrollTop + clientHeight >= scrollHeight - 4
        }}
      >
        {text.trimEnd()}
      </pre>
    </>
  )
}
