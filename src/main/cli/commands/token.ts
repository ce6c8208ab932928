/** `token`: what a program shows to the nodes of a ring that asks for tokens. */
import type { Command } from 'commander'
import { fileToken } from '../../startup/api-options'
import { oneOf } from '../../startup/options'
import { LabFailure } from '../../host/failure'
import type { Enroll } from '../../host/observer/observed-host'
import { parseAddress as parseHostPort } from '../../rpc/security/address'
import { Credentials } from '../../rpc/security/credentials'
import { mintToken, ringName } from '../../rpc/security/ring-token'
import { ROLES } from '../../rpc/security/roles'
import { parseDuration } from '../address'
import { EXIT } from '../../startup/exit-codes'
import { printLine, printJson } from '../terminal'

const MAX_TOKEN_MS = 10 * 365 * 86_400_000

/** What a ring asks of its callers, as options say it. */
export interface RingFlags {
  ringSecret?: string
  tls?: string
}

/** The credentials of a node. Secret and certificates are made when they are missing. Throws OptionError. */
export function ringCredentials({ ringSecret, tls }: RingFlags): Credentials | undefined {
  if (ringSecret === undefined && tls === undefined) return undefined
  const secret = ringSecret === undefined ? null : fileToken(ringSecret, 'secret')
  if (tls === undefined) return Credentials.ofRing(secret)
  // The library takes a while to load, which every other command would wait for.
  return Credentials.ofRing(secret, async (address) => (await import('./certificates')).nodeTls(tls, address))
}

/** How a node of the ring vouches for those of a lab; undefined where its nodes ask each other for nothing. */
export function enrollOf({ tls }: RingFlags, credentials: Credentials | undefined): Enroll | undefined {
  if (credentials === undefined) return undefined
  return async ({ certify }) => {
    const { token } = credentials
    if (certify === undefined) return { token }
    if (tls === undefined) throw new LabFailure('conflict', 'this node does not hold the authority of the ring')
    const { address, publicKey } = certify
    if (parseHostPort(String(address)) === null)
      throw new LabFailure('invalid', `address is not host:port: ${String(address).slice(0, 80)}`)
    const { certifyIn } = await import('./certificates')
    const { revoked, ...own } = await certifyIn(tls, address, String(publicKey))
    return { token, tls: { ...own, revoked: [...revoked] } }
  }
}

interface TokenFlags {
  ringSecret: string
  role: string
  expires?: string
  json?: boolean
}

/** Adds the command to a parser; `finish` takes the exit code. */
export function addTokenCommand(program: Command, finish: (code: Promise<number>) => Promise<void>): void {
  program
    .command('token')
    .description('make a token for a program that asks the nodes of a ring')
    .requiredOption('--ring-secret <file>', 'the secret that the nodes of the ring share')
    .option('--role <role>', `what the program may do: ${ROLES.join(', ')}`, 'client')
    .option('--expires <time>', 'how long the token holds, such as 12h; without it as long as the secret')
    .option('--json', 'print the answer as JSON')
    .action((flags: TokenFlags) => finish((async () => makeToken(flags))()))
}

function makeToken(flags: TokenFlags): number {
  const role = oneOf('role', flags.role, ROLES)
  const { expires } = flags
  const expiresAt = expires === undefined ? null : Date.now() + parseDuration('--expires', expires, MAX_TOKEN_MS)
  const secret = fileToken(flags.ringSecret, 'secret')
  const token = mintToken(secret, role, expiresAt)
  if (flags.json === true) printJson({ token, role, ring: ringName(secret), expiresAt })
  else printLine(token)
  return EXIT.done
}
