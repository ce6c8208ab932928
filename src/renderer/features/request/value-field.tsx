import { ChevronDown, X } from 'lucide-react'
import type { KeyboardEvent } from 'react'
import { keyLabel } from '../../ui/key-label'
import { MenuButton, MenuChoice } from '../../ui/menu'
import { chooseFile, readBase64 } from '../../actions/file'
import { useWindow } from '../../state/window/lab'
import { editRequest } from '../../actions/request'
import { toast } from '../../actions/window'
import type { RequestForm } from '../../state/window/window-state'
import { bytes } from '../../state/text/format'
import { useIsProgram } from '../../state/window/offered'

const PLACEHOLDERS = { text: 'any bytes', base64: 'base64', file: '' } as const

const MAX_ROWS = 6

/** The value of a put: text, base64, or a file. */
export function ValueField() {
  const form = useWindow((state) => state.request)
  const isProgram = useIsProgram()
  return (
    <div className="form-row">
      <span className="label-menu">
        <label htmlFor="request-value">Value</label>
        {isProgram ? null : <FormMenu form={form} />}
      </span>
      {form.encoding === 'file' ? (
        <FileValue form={form} />
      ) : (
        <textarea
          id="request-value"
          className="input mono"
          rows={form.value.split('\n', MAX_ROWS).length}
          wrap="off"
          title={`${keyLabel('shift+enter')} starts a new line`}
          enterKeyHint="send"
          onKeyDown={submitOnEnter}
          placeholder={isProgram ? 'text' : PLACEHOLDERS[form.encoding]}
          autoComplete="off"
          spellCheck={false}
          value={form.value}
          onChange={(event) => editRequest({ value: event.target.value })}
        />
      )}
    </div>
  )
}

/** Enter sends the request, as it does in the form's other fields. The window's shortcut handles Ctrl Enter. */
function submitOnEnter(event: KeyboardEvent<HTMLTextAreaElement>): void {
  if (event.key !== 'Enter' || event.shiftKey || event.ctrlKey || event.metaKey) return
  event.preventDefault()
  event.currentTarget.form?.requestSubmit()
}

/** The menu that picks the value's encoding. */
function FormMenu({ form }: { form: RequestForm }) {
  return (
    <MenuButton
      label={`Value given as ${form.encoding}`}
      className="bare icon small"
      placement="bottom-start"
      items={
        <>
          <MenuChoice checked={form.encoding === 'text'} onRun={() => editRequest({ encoding: 'text', file: null })}>
            Text, UTF-8
          </MenuChoice>
          <MenuChoice
            checked={form.encoding === 'base64'}
            onRun={() => editRequest({ encoding: 'base64', file: null })}
          >
            Bytes as base64
          </MenuChoice>
          <MenuChoice checked={form.encoding === 'file'} onRun={() => chooseFile('', (file) => void takeFile(file))}>
            Bytes from a file…
          </MenuChoice>
        </>
      }
    >
      <ChevronDown size={14} strokeWidth={2} />
    </MenuButton>
  )
}

function FileValue({ form }: { form: RequestForm }) {
  return (
    <span className="field">
      <output id="request-value" className="cut mono file-name">
        {form.file === null ? 'no file' : `${form.file.name} · ${bytes(form.file.size)}`}
      </output>
      <button
        type="button"
        className="button bare icon small"
        aria-label="Remove the file"
        onClick={() => editRequest({ encoding: 'text', file: null })}
      >
        <X size={14} strokeWidth={1.75} />
      </button>
    </span>
  )
}

async function takeFile(file: File): Promise<void> {
  try {
    const base64 = await readBase64(file)
    editRequest({ encoding: 'file', file: { name: file.name, base64, size: file.size } })
  } catch (error) {
    toast('bad', `File not readable: ${error instanceof Error ? error.message : file.name}`)
  }
}
