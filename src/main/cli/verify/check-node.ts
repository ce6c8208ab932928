/** `check-node`: what somebody's own node does wrong, for its author and for an autograder. */
import type { Command } from 'commander'
import { ChordError } from '../../chord/errors'
import { OptionError } from '../../startup/options'
import { addressOf, allowNetworkOf } from '../../rpc/security/address'
import { RingClient } from '../../rpc/client/client'
import { parseAddress } from '../address'
import { EXIT } from '../../startup/exit-codes'
import { noNode } from '../no-node'
import { coloured, oneLine, ProgressLine, printLine, printJson } from '../terminal'
import { ConformanceSession } from '../../interop/conformance/session'
import { runChecks } from '../../interop/conformance/run-checks'

/** A node is no worse for a busy machine: it may take so long for anything, ms. */
const PATIENCE_MS = 15_000

/** Adds the command to a parser; `finish` takes the exit code. */
export function addCheckNodeCommand(program: Command, finish: (code: Promise<number>) => Promise<void>): void {
  program
    .command('check-node')
    .description('say what a node of your own does wrong; exit code 1 when there is something')
    .argument('<host:port>', 'the node, alone or as a member of a ring')
    .option('--json', 'print the answer as JSON')
    .action((address: string, flags: { json?: boolean }) => finish(checkNode(address, flags.json === true)))
}

async function checkNode(text: string, isJson: boolean): Promise<number> {
  const place = parseAddress('address', text)
  const address = addressOf(place)
  allowNetworkOf(place.host)
  await meet(address)
  const session = new ConformanceSession(address, { answerMs: PATIENCE_MS, doesWithinMs: PATIENCE_MS })
  const progress = new ProgressLine()
  try {
    await runChecks(session, (name) => progress.show(`checking ${name}`))
  } finally {
    progress.end()
    session.close()
  }
  const { violations: flaws, done, node } = session
  if (isJson) printJson({ ok: flaws.length === 0, node, checked: done, flaws })
  else {
    for (const { says, method, field, expected, got } of flaws) {
      printLine(`${coloured('wrong', 'red')}  ${method}: ${oneLine(says)}`)
      printLine(`       ${field}: expected ${oneLine(expected)}, got ${oneLine(got)}`)
    }
    const sum = flaws.length === 0 ? coloured('right', 'green') : coloured(`${flaws.length} wrong`, 'red')
    printLine(`${sum}  ${node.address} · checked: ${done.join(', ')}`)
  }
  return flaws.length === 0 ? EXIT.done : EXIT.failed
}

/** Throws OptionError when nobody answers there. */
async function meet(address: string): Promise<void> {
  const client = new RingClient(address, { timeoutMs: PATIENCE_MS })
  try {
    await client.ping()
  } catch (cause) {
    const error = ChordError.from(cause)
    // What speaks gRPC is a node that is wrong; anything else is none.
    if (noNode(error).kind === 'silent' || error.message.includes('no connection: '))
      throw new OptionError(`no node answers at address: ${address}`)
  } finally {
    client.close()
  }
}
