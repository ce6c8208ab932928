/** Looks up many random ids from all running nodes in turn, to sample the hop distribution. */
import { type Id, idSpace, toId } from '../../../shared/ring/ids'
import { sendRequest } from '../../state/queries/session'
import { failureMessage } from '../../actions/lab'
import { windowStore } from '../../state/window/lab'
import { toast } from '../../actions/window'

export const LOOKUPS = 1000
/** Concurrent lookups. */
const AT_ONCE = 16

/** Runs the lookups and periodically reports the completed count to `onDone`. Stops when the lab refuses one. */
export async function lookUpMany(onDone: (done: number) => void): Promise<void> {
  const { live } = windowStore.get()
  const running = live.nodes.filter((node) => node.state === 'running').map((node) => node.id)
  let begun = 0
  let done = 0
  let refused: string | null = null
  const worker = async (): Promise<void> => {
    while (begun < LOOKUPS && refused === null) {
      const from = running[begun++ % running.length]
      const request = { id: randomId(live.settings.bits), isSample: true, ...(from === undefined ? {} : { from }) }
      // Only the start is the user's action. The other lookups must not close a fork or a replay that was opened since.
      const answer = await sendRequest('key.lookup', request, { isSilent: begun > 1 })
      // An unanswered lookup is a valid result, but a refusal would only repeat.
      if (!answer.ok && (answer.error.code === 'conflict' || answer.error.code === 'not-found'))
        refused = failureMessage(answer.error)
      if (++done % 50 === 0) onDone(done)
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, worker))
  if (refused !== null) toast('bad', `Lookups stopped: ${refused}`)
}

function randomId(bits: number): Id {
  const bytes = crypto.getRandomValues(new Uint8Array(Math.ceil(bits / 8)))
  return toId(
    idSpace(bits),
    bytes.reduce((value, byte) => (value << 8n) + BigInt(byte), 0n)
  )
}
