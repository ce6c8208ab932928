import { useState, type SubmitEvent } from 'react'
import { Dialog } from '../../ui/dialog'
import { attachRing } from '../../actions/lab'
import { useWindow } from '../../state/window/lab'
import { abortOnClose, openSheet } from '../../actions/window'
import { DialogFoot } from './dialog-foot'

const close = () => openSheet(null)

/** The dialog that attaches to a ring of other processes. */
export function Attach() {
  const open = useWindow((state) => state.sheet === 'attach')
  return (
    <Dialog open={open} onClose={close} title="Attach to a ring">
      <AttachForm />
    </Dialog>
  )
}

function AttachForm() {
  const [address, setAddress] = useState('')
  const [token, setToken] = useState('')
  const [tls, setTls] = useState('')
  const [problem, setProblem] = useState<string | null>(null)
  const [isBusy, setBusy] = useState(false)
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    setBusy(true)
    const { signal } = abortOnClose()
    const refused = await attachRing({ address: address.trim(), token: token.trim(), tls: tls.trim() }, signal)
    if (signal.aborted) return
    setBusy(false)
    if (refused === null) close()
    else setProblem(refused)
  }
  return (
    <form onSubmit={(event) => void submit(event)} noValidate>
      <div className="dialog-row">
        <label htmlFor="attach-address">Address</label>
        <input
          id="attach-address"
          className="input mono"
          autoComplete="off"
          spellCheck={false}
          placeholder="host:port of any node"
          value={address}
          aria-invalid={problem !== null}
          aria-describedby="attach-note"
          onChange={(event) => setAddress(event.target.value)}
        />
      </div>
      <div className="dialog-row">
        <label htmlFor="attach-token">Token</label>
        <input
          id="attach-token"
          className="input mono"
          type="password"
          autoComplete="off"
          placeholder="observer token"
          value={token}
          onChange={(event) => setToken(event.target.value)}
        />
      </div>
      <div className="dialog-row">
        <label htmlFor="attach-tls">Certificate</label>
        <input
          id="attach-tls"
          className="input mono"
          autoComplete="off"
          spellCheck={false}
          placeholder="folder, if the ring uses TLS"
          value={tls}
          onChange={(event) => setTls(event.target.value)}
        />
      </div>
      <p
        id="attach-note"
        role={problem === null ? undefined : 'alert'}
        className={problem === null ? 'dialog-note hint' : 'dialog-note tone-bad'}
      >
        {problem ?? 'The rest of the ring is found from there. Without a token only neighbours are known.'}
      </p>
      <DialogFoot verb={isBusy ? 'Attaching' : 'Attach'} disabled={isBusy || address.trim() === ''} onCancel={close} />
    </form>
  )
}
