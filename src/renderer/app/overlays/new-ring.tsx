import { type SubmitEvent, useState } from 'react'
import { defaultCount, MAX_DECIMAL_BITS } from '../../../shared/ring/ids'
import { MAX_BITS, MAX_BULK_KEYS, MAX_PROGRAM_NODES, MIN_BITS } from '../../../shared/ring/limits'
import { count, plural } from '../../../shared/util/words'
import { startNewRing, startPaperRing } from '../../actions/new-ring'
import { usualRing } from '../../actions/settings'
import { openSheet } from '../../actions/window'
import { NODE_LIMIT } from '../../ui/runtime'
import { Dialog } from '../../ui/dialog'
import { Select } from '../../ui/select'
import { useWindow, windowStore } from '../../state/window/lab'
import { deletedWords, ringKeys } from '../../state/text/parked-ring'
import { DialogFoot } from './dialog-foot'
import { numberProblem } from '../../ui/number-row'
import { useIsProgram } from '../../state/window/offered'

const close = () => openSheet(null)

const MAX_SMALL_BITS = 16
const WIDTHS = [...Array.from({ length: MAX_SMALL_BITS - MIN_BITS + 1 }, (_, i) => MIN_BITS + i), MAX_BITS]

function widthLabel(bits: number): string {
  if (bits === MAX_BITS) return `${bits} bits, the default`
  return `${bits} bits, ${bits <= MAX_DECIMAL_BITS ? `ids 0 to ${2 ** bits - 1}` : `${count(2 ** bits)} ids in hex`}`
}

/** The dialog that replaces the user's ring with one of another size or id width. */
export function NewRing() {
  const open = useWindow((state) => state.sheet === 'new-ring')
  return (
    <Dialog open={open} onClose={close} title="New ring">
      <NewRingForm />
    </Dialog>
  )
}

function NewRingForm() {
  const [bits, setBits] = useState(() => {
    const current = windowStore.get().live.settings.bits
    return WIDTHS.includes(current) ? current : MAX_BITS
  })
  // The counts follow the width until the user types them.
  const [typed, setTyped] = useState<{ nodes?: string; keys?: string }>({})
  const [fingersOnly, setFingersOnly] = useState(false)
  const [tried, setTried] = useState(false)
  const isProgram = useIsProgram()
  const usual = usualRing(windowStore.get(), bits)
  const { nodes = String(usual.nodes), keys = String(defaultCount(usual.sampleKeys, bits)) } = typed
  const nodesProblem = numberProblem(nodes, 'Nodes', {
    least: 1,
    most: Math.min(isProgram ? MAX_PROGRAM_NODES : NODE_LIMIT, 2 ** bits)
  })
  const problem = nodesProblem ?? numberProblem(keys, 'Sample keys', { least: 0, most: MAX_BULK_KEYS })
  const wrong = tried && problem !== null
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    setTried(true)
    if (problem !== null) return
    close()
    void startNewRing({ bits, fingersOnly, start: { count: Number(nodes), sampleKeys: Number(keys) } })
  }
  const row = (name: 'nodes' | 'keys', label: string, value: string) => (
    <div className="dialog-row">
      <label htmlFor={`new-ring-${name}`}>{label}</label>
      <input
        id={`new-ring-${name}`}
        className="input"
        inputMode="numeric"
        autoComplete="off"
        value={value}
        aria-invalid={wrong && name === (nodesProblem === null ? 'keys' : 'nodes')}
        aria-describedby="new-ring-note"
        onChange={(event) => setTyped({ ...typed, [name]: event.target.value })}
      />
    </div>
  )
  return (
    <form onSubmit={submit} noValidate>
      <Loss />
      <div className="dialog-row">
        <span className="soft">Id width</span>
        <Select
          label="Id width"
          value={String(bits)}
          options={WIDTHS.map((width) => ({ value: String(width), label: widthLabel(width) }))}
          onChange={(value) => setBits(Number(value))}
        />
      </div>
      {row('nodes', 'Nodes', nodes)}
      {row('keys', 'Sample keys', keys)}
      {isProgram ? null : (
        <label className="check dialog-check">
          <input type="checkbox" checked={fingersOnly} onChange={(event) => setFingersOnly(event.target.checked)} />
          Route by fingers only, as in the paper
        </label>
      )}
      <p id="new-ring-note" className="dialog-text tone-bad" role="alert" hidden={!wrong}>
        {wrong ? problem : ''}
      </p>
      {isProgram ? null : <PaperRing />}
      <DialogFoot verb="Start" onCancel={close} />
    </form>
  )
}

/** What the new ring destroys. The dialog is the confirmation. */
function Loss() {
  const text = useWindow(({ live }) => {
    const size = `${plural(live.health.live, 'live node')} and ${ringKeys(live)}`
    return `${live.nodes.length === 0 ? '' : `The current ring is deleted, with its ${size}.`}${deletedWords(live)}`
  })
  return text === '' ? null : <p className="dialog-text">{text}</p>
}

function PaperRing() {
  const start = () => {
    close()
    void startPaperRing()
  }
  return (
    <div className="dialog-other">
      <button type="button" className="button" aria-describedby="paper-ring-note" onClick={start}>
        Start the Chord paper’s ring
      </button>
      <p id="paper-ring-note" className="hint">
        6 bits, nodes N1 to N56, five keys, fingers only.
      </p>
    </div>
  )
}
