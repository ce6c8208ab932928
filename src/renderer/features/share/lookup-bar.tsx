import { type SubmitEvent, useState } from 'react'
import { idSpace, MAX_DECIMAL_BITS, parseLabel } from '../../../shared/ring/ids'
import { keyOf } from '../../../shared/ring/key-text'
import { messageOf } from '../../../shared/util/errors'
import { computeRoute } from '../../actions/route'
import { selectLookup, toast } from '../../actions/window'
import { useLab } from '../../state/window/lab'
import { idOfKey } from '../../state/model/route'
import { useExampleKey } from '../../state/queries/use-example-key'

/** On a small ring, the Chord paper's K54 or a plain 54 is an id. */
const SMALL_ID = /^[KN]?\d+$/i

/** A viewer's form above the ring: it shows the route of a key, on this screen only. */
export function LookupBar() {
  const [text, setText] = useState('')
  const bits = useLab((lab) => lab.settings.bits)
  const example = useExampleKey()
  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault()
    const field = event.currentTarget.querySelector('input')
    const key = text === '' ? example : keyOf(text)
    if (key === null) return field?.focus()
    try {
      lookUp(key, bits)
      // On a phone, the keyboard would cover the route.
      field?.blur()
    } catch (cause) {
      toast('warn', `Cannot look up: ${messageOf(cause)}`)
    }
  }
  return (
    <form className="request" aria-label="Lookup" onSubmit={submit}>
      <input
        className="mono"
        aria-label="Key"
        placeholder={example === null ? 'Key' : `Key, such as ${example}`}
        autoComplete="off"
        autoCapitalize="off"
        autoCorrect="off"
        spellCheck={false}
        enterKeyHint="search"
        value={text}
        onChange={(event) => setText(event.target.value)}
      />
      <button type="submit">Look up</button>
    </form>
  )
}

function lookUp(key: string, bits: number): void {
  const isId = bits <= MAX_DECIMAL_BITS && SMALL_ID.test(key)
  const route = isId ? computeRoute(parseLabel(idSpace(bits), key), null) : computeRoute(idOfKey(key, bits), key)
  if (route === null) throw new Error('no node is running')
  selectLookup(route)
}
