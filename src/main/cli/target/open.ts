/** The options that select a command's target (`--at`), and the code that connects to it. */
import { idSpace } from '../../../shared/ring/ids'
import { flag, OptionError, valued, type Values, wholeNumber } from '../../startup/options'
import { clientToken } from '../../startup/secret-file'
import { Credentials } from '../../rpc/security/credentials'
import { addressOf } from '../../rpc/security/address'
import { parseAddress } from '../address'
import { LabTarget, labTarget } from './lab-target'
import { nodeTarget } from './node-target'
import type { Target } from './target'

export const JSON_OPTION = { json: flag('print the result as JSON') }

export const TARGET_OPTIONS = {
  at: valued('ADDRESS', 'host:port of any node, or http://host:port of a lab (default: TORUS_LAB_AT)'),
  'token-file': valued(
    'FILE',
    'file with the token (default: TORUS_LAB_TOKEN for a lab, TORUS_LAB_RING_TOKEN for a node)'
  ),
  tls: valued('DIR', "folder with a certificate for the node's ring, from `torus-lab cert`"),
  bits: valued('N', "width of the ring's ids, if the target is a node", { default: '160' }),
  ...JSON_OPTION
}

export type TargetFlags = Values<typeof TARGET_OPTIONS>

/** Opens the target, passes it to `work`, and closes it. Throws OptionError if no target is given. */
export async function onTarget<T>(flags: TargetFlags, work: (target: Target) => Promise<T>): Promise<T> {
  const target = await open(flags)
  try {
    return await work(target)
  } finally {
    target.close()
  }
}

/** Like `onTarget`, for commands that need a lab. */
export function onLab<T>(flags: TargetFlags, work: (lab: LabTarget) => Promise<T>): Promise<T> {
  return onTarget(flags, (target) => {
    if (target instanceof LabTarget) return work(target)
    throw new OptionError('this command needs a lab: --at http://host:port')
  })
}

async function open(flags: TargetFlags): Promise<Target> {
  const { at = process.env['TORUS_LAB_AT'], 'token-file': tokenFile, tls, bits } = flags
  if (at === undefined || at === '') {
    throw new OptionError('no target: --at or TORUS_LAB_AT names a node (host:port) or a lab (http://host:port)')
  }
  const space = idSpace(wholeNumber('bits', bits, { least: 3, most: 160, fallback: 160 }))
  if (at.includes('://')) return labTarget(at, clientToken('TORUS_LAB_TOKEN', tokenFile))
  // A separate variable, so that the lab's token is never sent to a node.
  const token = clientToken('TORUS_LAB_RING_TOKEN', tokenFile)
  const certificate = tls === undefined ? null : (await import('../commands/certificates')).programTls(tls)
  return nodeTarget(addressOf(parseAddress('--at', at)), space, Credentials.showing(token, certificate))
}
