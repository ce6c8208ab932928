import { ChevronDown } from 'lucide-react'
import { type KeyboardEvent, useEffect } from 'react'
import { useLab, useReadOnlyReason, useWindow } from '../../state/window/lab'
import { editRequest, leaveRequest, openRequestOptions, requestForm, runRequest } from '../../actions/request'
import { useExampleKey } from '../../state/queries/use-example-key'
import { openSheet } from '../../actions/window'
import type { RequestOp } from '../../state/window/window-state'
import { LabelDialog } from './label-dialog'
import { RequestDetails } from './request-details'

/** Why no request can be sent, or null. */
function useOff(): string | null {
  const readOnly = useReadOnlyReason()
  const live = useLab((lab) => lab.health.live)
  return readOnly ?? (live === 0 ? 'Add a node to send requests.' : null)
}

/** The request form above the ring: a key to get or put. The chevron opens the other options. */
export function RequestBar({ isShort }: { isShort: boolean }) {
  const key = useWindow((state) => state.request.key)
  const isOpen = useWindow((state) => state.sheet === 'request')
  const off = useOff()
  useOutsideClick(requestForm, isOpen)
  const example = useExampleKey()
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'Escape' || !isOpen) return
    event.preventDefault()
    leaveRequest()
  }
  const form = (
    <form
      ref={requestForm}
      className="request"
      aria-label="Request"
      title={off ?? undefined}
      onKeyDown={onKeyDown}
      onSubmit={(event) => {
        event.preventDefault()
        void runRequest()
      }}
    >
      <input
        id="request-key"
        className="mono"
        aria-label="Key"
        placeholder={isShort || off !== null || example === null ? 'Key' : `Key, such as ${example}`}
        autoComplete="off"
        spellCheck={false}
        value={key}
        disabled={off !== null}
        onChange={(event) => editRequest({ key: event.target.value })}
      />
      <Verb op="get" word="Get" off={off !== null} isOpen={isOpen} onRun={() => void runRequest()} />
      <Verb op="put" word="Put" off={off !== null} isOpen={isOpen} onRun={openRequestOptions} />
      <button
        type="button"
        aria-label="Request options"
        title="Value, time to live, copies to wait for, node to ask"
        aria-expanded={isOpen}
        disabled={off !== null}
        tabIndex={isOpen ? -1 : 0}
        onClick={isOpen ? () => openSheet(null) : openRequestOptions}
      >
        <ChevronDown size={14} strokeWidth={2} aria-hidden="true" />
      </button>
      {isOpen && off === null ? <RequestDetails /> : null}
    </form>
  )
  return (
    <>
      {form}
      <LabelDialog />
    </>
  )
}

/** While the options are open, they hold the submit button, so Tab skips this one. */
function Verb(props: { op: RequestOp; word: string; off: boolean; isOpen: boolean; onRun: () => void }) {
  const { op, word, off, isOpen, onRun } = props
  const chosen = useWindow((state) => state.request.op === op && (isOpen || state.request.key !== ''))
  return (
    <button
      type="button"
      data-chosen={chosen || undefined}
      disabled={off}
      tabIndex={isOpen ? -1 : 0}
      onClick={() => {
        editRequest({ op })
        onRun()
      }}
    >
      {word}
    </button>
  )
}

/** Closes the options on a click outside. Their menus render outside the form, so clicks there are exempt. */
function useOutsideClick(form: React.RefObject<HTMLFormElement | null>, isOpen: boolean): void {
  useEffect(() => {
    if (!isOpen) return
    const onPointerDown = ({ target }: PointerEvent) => {
      if (target instanceof Element && form.current?.contains(target) === false && target.closest('.menu') === null)
        openSheet(null)
    }
    document.addEventListener('pointerdown', onPointerDown)
    return () => document.removeEventListener('pointerdown', onPointerDown)
  }, [form, isOpen])
}
