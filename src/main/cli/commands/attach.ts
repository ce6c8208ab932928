/** `attach`: opens the lab on a ring that runs in other processes, discovered from one of its nodes. */
import { resolve } from 'node:path'
import type { Accepted } from '../../../shared/api/contract'
import { plural } from '../../../shared/util/words'
import type { Lab } from '../../lab/lab'
import { SERVE_OPTIONS } from '../../startup/lab-options'
import { defineCommand, flag, OptionError, valued, type Values } from '../../startup/options'
import { clientToken } from '../../startup/secret-file'
import { SHARE_OPTIONS } from '../../startup/share-options'
import { addressOf } from '../../rpc/security/address'
import { parseAddress } from '../address'
import { serveOptionsOf, serveLab } from './serve'

const hidden = Object.entries(SERVE_OPTIONS).map(([name, option]) => [name, { ...option, hidden: true }])
const OPTIONS = {
  // Every option of `serve` is accepted, but the help lists only those that matter here.
  ...(Object.fromEntries(hidden) as typeof SERVE_OPTIONS),
  port: SERVE_OPTIONS.port,
  'no-open': SERVE_OPTIONS['no-open'],
  ...SHARE_OPTIONS,
  'allow-anyone': flag('let every account on this machine call the nodes that the lab adds'),
  tls: valued('DIR', 'folder with a certificate from `torus-lab cert`, for a ring that uses TLS')
}

export const attachCommand = defineCommand({
  arguments: { '<HOST:PORT>': 'any node of the ring' },
  options: OPTIONS,
  notes: `Set TORUS_LAB_RING_TOKEN to the token that the nodes require of observers. Nodes
that refuse it are seen from outside only. The ring outlives the lab.`,
  run: attach
})

function attach(values: Values<typeof OPTIONS>, at: string): Promise<number> {
  const address = addressOf(parseAddress('address', at))
  const tls = values.tls === undefined ? '' : resolve(values.tls)
  const token = clientToken('TORUS_LAB_RING_TOKEN')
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
