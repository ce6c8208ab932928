/** `token`: creates a token for a ring that requires one. Also builds a node's own credentials. */
import { fileToken } from '../../startup/api-options'
import { defineCommand, flag, oneOf, valued, type Values } from '../../startup/options'
import { LabFailure } from '../../host/protocol/failure'
import type { Enroll } from '../../cluster/observer/observed-host'
import { parseAddress as parseHostPort } from '../../rpc/security/address'
import { Credentials } from '../../rpc/security/credentials'
import { mintToken, ringName } from '../../rpc/security/ring-token'
import { ROLES } from '../../rpc/security/roles'
import { parseDuration } from '../address'
import { EXIT } from '../../startup/exit-codes'
import { printLine, printJson } from '../terminal'

const MAX_TOKEN_MS = 10 * 365 * 86_400_000

/** The options that make a ring authenticate its callers. */
export interface RingFlags {
  ringSecret?: string
  tls?: string
}

/** A node's credentials. Creates the secret and certificates if they are missing. Throws OptionError. */
export function ringCredentials({ ringSecret, tls }: RingFlags): Credentials | undefined {
  if (ringSecret === undefined && tls === undefined) return undefined
  const secret = ringSecret === undefined ? null : fileToken(ringSecret, 'secret')
  if (tls === undefined) return Credentials.ofRing(secret)
  // Loaded on demand: the certificate library is slow to load.
  return Credentials.ofRing(secret, async (address) => (await import('./certificates')).nodeTls(tls, address))
}

/** Issues credentials to lab nodes that join this ring; undefined if the ring needs none. */
export function enrollOf({ tls }: Pick<RingFlags, 'tls'>, credentials: Credentials | undefined): Enroll | undefined {
  if (credentials === undefined) return undefined
  return async ({ certify }) => {
    const { token } = credentials
    if (certify === undefined) return { token }
    if (tls === undefined) throw new LabFailure('conflict', 'this node does not hold the authority of the ring')
    const { address, publicKey } = certify
    if (parseHostPort(String(address)) === null)
      throw new LabFailure('invalid', `address is not host:port: ${String(address).slice(0, 80)}`)
    const { certifyIn } = await import('./certificates')
    const { revoked, ...issued } = await certifyIn(tls, address, String(publicKey))
    return { token, tls: { ...issued, revoked: [...revoked] } }
  }
}

const OPTIONS = {
  'ring-secret': valued('FILE', "file with the secret that the ring's nodes share", { required: true }),
  role: valued('ROLE', `what the holder may do: ${ROLES.join(', ')}`, { default: 'client' }),
  expires: valued('TIME', 'how long the token is valid, such as 12h (default: as long as the secret)'),
  json: flag('print the result as JSON')
}

export const tokenCommand = defineCommand({ options: OPTIONS, run: makeToken })

function makeToken(flags: Values<typeof OPTIONS>): number {
  const role = oneOf('role', flags.role, ROLES)
  const { expires } = flags
  const expiresAt = expires === undefined ? null : Date.now() + parseDuration('--expires', expires, MAX_TOKEN_MS)
  const secret = fileToken(flags['ring-secret'], 'secret')
  const token = mintToken(secret, role, expiresAt)
  if (flags.json === true) printJson({ token, role, ring: ringName(secret), expiresAt })
  else printLine(token)
  return EXIT.done
}
