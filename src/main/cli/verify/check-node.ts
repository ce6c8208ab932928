/** `check-node`: runs the conformance checks against a custom node, for its author or an autograder. */
import { ChordError } from '../../chord/errors'
import { defineCommand, flag, OptionError } from '../../startup/options'
import { addressOf, allowNetworkOf } from '../../rpc/security/address'
import { accountRefusal } from '../../rpc/security/account-check'
import { RingClient } from '../../rpc/client/client'
import { parseAddress } from '../address'
import { EXIT } from '../../startup/exit-codes'
import { coloured, oneLine, ProgressLine, printLine, printJson } from '../terminal'
import { ConformanceSession } from '../../interop/conformance/session'
import { runChecks } from '../../interop/conformance/run-checks'
import { noNode } from '../../rpc/client/no-node'

/** Generous, so that a busy computer does not fail a correct node. */
const TIMEOUT_MS = 15_000

export const checkNodeCommand = defineCommand({
  arguments: { '<HOST:PORT>': 'the node, alone or in a ring' },
  options: { json: flag('print the result as JSON') },
  run: ({ json = false }, address) => checkNode(address, json)
})

async function checkNode(text: string, isJson: boolean): Promise<number> {
  const parsed = parseAddress('address', text)
  const address = addressOf(parsed)
  allowNetworkOf(parsed.host)
  await requireReachable(address)
  const session = new ConformanceSession(address, { answerMs: TIMEOUT_MS, doesWithinMs: TIMEOUT_MS })
  const progress = new ProgressLine()
  try {
    await runChecks(session, (name) => progress.show(`checking ${name}`))
  } finally {
    progress.end()
    session.close()
  }
  const { violations, done, node } = session
  if (isJson) printJson({ ok: violations.length === 0, node, checked: done, flaws: violations })
  else {
    for (const { says, method, field, expected, got } of violations) {
      printLine(`${coloured('wrong', 'red')}  ${method}: ${oneLine(says)}`)
      printLine(`       ${field}: expected ${oneLine(expected)}, got ${oneLine(got)}`)
    }
    const sum = violations.length === 0 ? coloured('right', 'green') : coloured(`${violations.length} wrong`, 'red')
    printLine(`${sum}  ${node.address} · checked: ${done.join(', ')}`)
  }
  return violations.length === 0 ? EXIT.done : EXIT.failed
}

/** Throws OptionError if no node answers at the address. */
async function requireReachable(address: string): Promise<void> {
  const client = new RingClient(address, { timeoutMs: TIMEOUT_MS })
  try {
    await client.ping()
  } catch (cause) {
    const error = ChordError.from(cause)
    // A server that speaks gRPC counts as a faulty node; anything else is not a node.
    const isUnconnected = error.reasonCode === 'no-connection' || error.reasonCode === 'certificate'
    if (noNode(error).kind === 'silent' || isUnconnected)
      throw new OptionError(accountRefusal(address) ?? `no node answers at address: ${address}`)
  } finally {
    client.close()
  }
}
