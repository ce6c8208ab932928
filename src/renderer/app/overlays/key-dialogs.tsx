import { useEffect, useRef, useState, type SubmitEvent } from 'react'
import { MAX_BULK_KEYS } from '../../../shared/ring/limits'
import { plural, count } from '../../../shared/util/words'
import { Dialog } from '../../ui/dialog'
import { sendRequest } from '../../state/queries/session'
import { readTextFile } from '../../actions/file'
import { generateKeys, failureMessage } from '../../actions/lab'
import { useWindow } from '../../state/window/lab'
import { abortOnClose, openSheet, showInDrawer, toast } from '../../actions/window'
import { bytes } from '../../state/text/format'
import { countProblem } from '../../ui/checks'
import { DialogFoot } from './dialog-foot'
import { createStore, useStore } from '../../ui/store'

const close = () => openSheet(null)

/** The dialog that generates keys. */
export function Generate() {
  const open = useWindow((state) => state.sheet === 'generate')
  const [text, setText] = useState('1000')
  const [prefix, setPrefix] = useState('user:')
  const problem = countProblem(text, 'Number of keys', MAX_BULK_KEYS)
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    if (problem !== null) return
    close()
    showInDrawer('keys')
    void generateKeys(Number(text), prefix)
  }
  return (
    <Dialog open={open} onClose={close} title="Generate keys">
      <form onSubmit={submit} noValidate>
        <div className="dialog-row">
          <label htmlFor="generate-count">Number of keys</label>
          <input
            id="generate-count"
            className="input"
            inputMode="numeric"
            autoComplete="off"
            value={text}
            aria-invalid={problem !== null}
            aria-describedby="generate-note"
            onChange={(event) => setText(event.target.value)}
          />
        </div>
        <div className="dialog-row">
          <label htmlFor="generate-prefix">Prefix</label>
          <input
            id="generate-prefix"
            className="input mono"
            autoComplete="off"
            spellCheck={false}
            value={prefix}
            onChange={(event) => setPrefix(event.target.value)}
          />
        </div>
        <p id="generate-note" className={problem === null ? 'dialog-note hint' : 'dialog-note tone-bad'}>
          {problem ?? `Each key is stored by a real put request. At most ${count(MAX_BULK_KEYS)} at a time.`}
        </p>
        <DialogFoot onCancel={close} verb="Generate" disabled={problem !== null} />
      </form>
    </Dialog>
  )
}

/** A key file that was dropped on the window, until the import dialog takes it. */
export const droppedKeyFile = createStore<File | null>(null)

/** The dialog that imports keys from a JSON or CSV file. The lab reports malformed lines. */
export function ImportKeys() {
  const open = useWindow((state) => state.sheet === 'import')
  return (
    <Dialog open={open} onClose={close} title="Import keys">
      <ImportForm />
    </Dialog>
  )
}

/** Starts an import and closes the dialog. Unless confirmed, it first returns a warning if keys would be replaced. */
async function importKeys(
  file: File,
  isConfirmed: boolean,
  signal: AbortSignal
): Promise<{ problem: string } | { atRisk: string } | null> {
  const read = await readTextFile(file)
  if (!isConfirmed) {
    const result = await sendRequest('key.stake', read)
    if (!result.ok) return { problem: failureMessage(result.error) }
    const { keys, replaced } = result.value
    if (replaced > 0)
      return {
        atRisk: `${count(replaced)} of ${plural(keys, 'key')} already ${replaced === 1 ? 'exists' : 'exist'} and will be overwritten.`
      }
  }
  if (signal.aborted) return null
  // The request cannot be withdrawn, so the dialog must no longer offer Cancel. The task has a button of its own.
  close()
  showInDrawer('keys')
  const answer = await sendRequest('key.import', read)
  if (!answer.ok) toast('bad', `${file.name}: ${failureMessage(answer.error)}`)
  else if (answer.value.notes.length > 0) toast('warn', `${file.name}: ${answer.value.notes.join('; ')}`)
  return null
}

function ImportForm() {
  const reading = useRef<AbortController>(null)
  const [file, setFile] = useState<File | null>(null)
  const [problem, setProblem] = useState<string | null>(null)
  const [busy, setBusy] = useState(false)
  /** The warning about replaced keys, once it has been shown. */
  const [warning, setWarning] = useState<string | null>(null)
  const choose = (chosen: File | null): void => {
    reading.current?.abort()
    setBusy(false)
    setFile(chosen)
    setProblem(null)
    setWarning(null)
  }
  const dropped = useStore(droppedKeyFile, (one) => one)
  useEffect(() => {
    if (dropped === null) return
    choose(dropped)
    droppedKeyFile.update(() => null)
  }, [dropped])
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    if (file === null || busy) return
    setBusy(true)
    reading.current = abortOnClose()
    const { signal } = reading.current
    const result = await importKeys(file, warning !== null, signal).catch((cause: Error) => ({
      problem: failureMessage(cause)
    }))
    if (result === null || signal.aborted) return
    if ('problem' in result) setProblem(`${file.name}: ${result.problem}`)
    else setWarning(result.atRisk)
    setBusy(false)
  }
  return (
    <form onSubmit={(event) => void submit(event)} noValidate>
      <FileRow file={file} onChoose={choose} />
      <p
        className={problem === null ? 'dialog-note hint' : 'dialog-note tone-bad'}
        role={problem === null && warning === null ? 'status' : 'alert'}
      >
        {(busy ? `Reading ${file?.name ?? ''}…` : null) ??
          problem ??
          warning ??
          'JSON: {"key": "value"} or [{"key": …, "value": …}]. CSV: key,value on each line. If a line is malformed, nothing is stored.'}
      </p>
      <DialogFoot
        onCancel={close}
        verb={warning === null ? 'Import' : 'Replace and import'}
        disabled={file === null || busy}
      />
    </form>
  )
}

function FileRow({ file, onChoose }: { file: File | null; onChoose: (file: File | null) => void }) {
  const input = useRef<HTMLInputElement>(null)
  return (
    <div className="dialog-row">
      <label htmlFor="import-file">File</label>
      <span className="file-row">
        <button type="button" className="button" onClick={() => input.current?.click()}>
          Choose file
        </button>
        <span className="cut">{file === null ? 'JSON, CSV or text' : `${file.name} · ${bytes(file.size)}`}</span>
      </span>
      <input
        ref={input}
        id="import-file"
        className="unseen"
        type="file"
        tabIndex={-1}
        accept=".json,.csv,.tsv,.tab,.txt,application/json,text/csv,text/tab-separated-values,text/plain"
        aria-label="Key file"
        onChange={({ target }) => {
          onChoose(target.files?.[0] ?? null)
          // Otherwise the browser reports no change when the user chooses the same path again.
          target.value = ''
        }}
      />
    </div>
  )
}
