/** `attach`: the window over a ring of other processes, which is found from one of its nodes. */
import { resolve } from 'node:path'
import type { Accepted } from '../../../shared/api/contract'
import { plural } from '../../../shared/util/words'
import type { Lab } from '../../lab/lab'
import { SERVE_OPTIONS } from '../../startup/lab-options'
import { OptionError, readOptions, usageOf, valued } from '../../startup/options'
import { addressOf } from '../../rpc/security/address'
import { parseAddress } from '../address'
import { serveOptionsOf, serveLab } from './serve'

const { port, 'no-open': noOpen, help } = SERVE_OPTIONS
const OWN = {
  tls: valued('DIR', 'folder with a certificate, for a ring that speaks TLS (torus-lab cert)')
}

export const USAGE = `usage: torus-lab attach HOST:PORT [options]

  HOST:PORT              any node of the ring
${usageOf({ ...OWN, port, 'no-open': noOpen, help })}

The variable TORUS_LAB_RING_TOKEN holds the token that the nodes ask of observers; those that refuse it are seen from
outside. The ring goes on when the lab ends.
`

/** Opens the lab on the ring until a signal ends it. Returns the exit code. Throws OptionError. */
export async function run(args: string[]): Promise<number> {
  const { values, rest } = readOptions(args, { ...OWN, ...SERVE_OPTIONS })
  const [at, more] = rest
  if (at === undefined) throw new OptionError('attach needs the address of a node: host:port')
  if (more !== undefined) throw new OptionError(`unexpected argument: ${more}`)
  const address = addressOf(parseAddress('address', at))
  const tls = values.tls === undefined ? '' : resolve(values.tls)
  const token = process.env['TORUS_LAB_RING_TOKEN'] ?? ''
  return serveLab(serveOptionsOf(values), (lab) => attached(lab, { address, token, tls }))
}

async function attached(lab: Lab, request: Accepted<'ring.attach'>): Promise<string> {
  const { address } = request
  const reply = await lab.handle('ring.attach', request)
  if (!reply.ok) throw new OptionError(reply.error.message)
  const { nodes, outside } = reply.value
  const seen = outside.length === 0 ? '' : `; ${outside.length} of them seen from outside only`
  return `The ring of ${address} has ${plural(nodes.length, 'node')}${seen}.`
}
