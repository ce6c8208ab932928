import { type SubmitEvent, useState } from 'react'
import { idSpace, nodeLabel, parseLabel } from '../../../shared/ring/ids'
import { requestOrToast } from '../../actions/lab'
import { showRequest } from '../../actions/route-drawing'
import { openSheet } from '../../actions/window'
import { Dialog } from '../../ui/dialog'
import { Select } from '../../ui/select'
import { shallowEqual, useLab, useWindow } from '../../state/window/lab'
import { idHint, idPlaceholder, idProblem } from '../../ui/checks'
import { DialogFoot } from './dialog-foot'

const close = () => openSheet(null)

/** The dialog that looks up the owner of an id, starting at a chosen node. */
export function LookUpId() {
  const open = useWindow((state) => state.sheet === 'look-up')
  return (
    <Dialog open={open} onClose={close} title="Look up an id">
      <LookUpForm />
    </Dialog>
  )
}

function LookUpForm() {
  const bits = useLab((lab) => lab.settings.bits)
  const ids = useLab((lab) => lab.nodes.filter(({ state }) => state === 'running').map(({ id }) => id), shallowEqual)
  const selected = useWindow(({ selection }) => (selection?.kind === 'node' ? selection.id : null))
  const [text, setText] = useState('')
  const [chosen, setChosen] = useState(selected)
  const [tried, setTried] = useState(false)
  const from = ids.find((id) => id === chosen) ?? ids[0]
  const problem = from === undefined ? 'No node is running.' : idProblem(text, bits)
  const wrong = tried && problem !== null
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    setTried(true)
    if (problem !== null) return
    close()
    const lookup = await requestOrToast('key.lookup', { id: parseLabel(idSpace(bits), text), from })
    if (lookup !== null) showRequest(lookup)
  }
  return (
    <form onSubmit={(event) => void submit(event)} noValidate>
      <div className="dialog-row">
        <label htmlFor="look-up-id">Id</label>
        <input
          id="look-up-id"
          className="input mono"
          autoComplete="off"
          spellCheck={false}
          placeholder={idPlaceholder(bits)}
          value={text}
          aria-invalid={wrong}
          aria-describedby="look-up-note"
          onChange={(event) => setText(event.target.value)}
        />
      </div>
      <div className="dialog-row">
        <span className="soft">From node</span>
        <Select
          label="From node"
          value={from ?? ''}
          options={ids.map((id) => ({ value: id, label: <span className="mono">{nodeLabel(id)}</span> }))}
          onChange={setChosen}
        />
      </div>
      <p id="look-up-note" className={wrong ? 'dialog-note tone-bad' : 'dialog-note hint'}>
        {wrong ? problem : idHint(bits)}
      </p>
      <DialogFoot verb="Look up" onCancel={close} />
    </form>
  )
}
