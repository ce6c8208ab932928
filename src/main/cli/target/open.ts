/** From what `--at` says to a target. */
import type { Command } from 'commander'
import { idSpace } from '../../../shared/ids'
import { OptionError, wholeNumber } from '../../startup/options'
import { secretIn } from '../../startup/secret-file'
import { Credentials } from '../../rpc/security/credentials'
import { addressOf } from '../../rpc/security/address'
import { parseAddress } from '../address'
import { LabTarget, labTarget } from './lab-target'
import { nodeTarget } from './node-target'
import type { Target } from './target'

export interface TargetFlags {
  at?: string
  tokenFile?: string
  tls?: string
  bits: string
  json?: boolean
}

/** Gives a command the options that name its target. */
export function withTarget(command: Command): Command {
  return command
    .option('--at <address>', 'host:port of any node, or http://host:port of a lab (or set TORUS_LAB_AT)')
    .option(
      '--token-file <file>',
      "a file with the token of the lab (or set TORUS_LAB_TOKEN), or of the node's ring (TORUS_LAB_RING_TOKEN)"
    )
    .option('--tls <folder>', "a certificate for the node's ring, as `cert` makes it")
    .option('--bits <n>', "width of the ring's ids, where a node is asked", '160')
    .option('--json', 'print the answer as JSON')
}

/** Opens the target, hands it to `work`, and closes it. Throws OptionError when there is none. */
export async function onTarget<T>(flags: TargetFlags, work: (target: Target) => Promise<T>): Promise<T> {
  const target = await open(flags)
  try {
    return await work(target)
  } finally {
    target.close()
  }
}

/** The same for what only a lab can do. */
export function onLab<T>(flags: TargetFlags, work: (lab: LabTarget) => Promise<T>): Promise<T> {
  return onTarget(flags, (target) => {
    if (target instanceof LabTarget) return work(target)
    throw new OptionError('this wants a lab: --at http://host:port')
  })
}

async function open({ at = process.env['TORUS_LAB_AT'], tokenFile, tls, bits }: TargetFlags): Promise<Target> {
  if (at === undefined || at === '') {
    throw new OptionError('no target: --at or TORUS_LAB_AT names a node (host:port) or a lab (http://host:port)')
  }
  const space = idSpace(wholeNumber('bits', bits, { least: 3, most: 160, fallback: 160 }))
  if (at.includes('://'))
    return labTarget(at, tokenFile === undefined ? process.env['TORUS_LAB_TOKEN'] : secretIn(tokenFile, 'token'))
  // Another variable than the lab's: its token is nothing to show to any node.
  const token = tokenFile === undefined ? process.env['TORUS_LAB_RING_TOKEN'] : secretIn(tokenFile, 'token')
  const certificate = tls === undefined ? null : (await import('../commands/certificates')).programTls(tls)
  return nodeTarget(addressOf(parseAddress('--at', at)), space, Credentials.showing(token ?? '', certificate))
}
