/** `cert`: certificates for programs, and for nodes that do not hold the ring's authority. */
import type { Command } from 'commander'
import { oneOf, OptionError } from '../../startup/options'
import { ROLES } from '../../rpc/security/roles'
import { addressOf } from '../../rpc/security/address'
import { parseAddress, parseDuration } from '../address'
import { EXIT } from '../../startup/exit-codes'
import { printLine, printJson } from '../terminal'

const MAX_CERTIFICATE_MS = 3650 * 86_400_000

interface CertFlags {
  tls: string
  out?: string
  role: string
  for?: string
  expires: string
  revoke?: string
  json?: boolean
}

/** Adds the command to a parser; `finish` takes the exit code. */
export function addCertCommand(program: Command, finish: (code: Promise<number>) => Promise<void>): void {
  program
    .command('cert')
    .description("make or revoke a certificate of a ring's own authority")
    .requiredOption('--tls <folder>', "the folder with the ring's authority; made when it is missing")
    .option('--out <folder>', 'write the certificate, its key and the authority here')
    .option('--role <role>', 'what its holder may do: peer, client, observer, admin', 'client')
    .option('--for <address>', 'host:port of the node that it is for')
    .option('--expires <time>', 'how long it holds', '30d')
    .option('--revoke <serial>', 'let this certificate hold no more')
    .option('--json', 'print the answer as JSON')
    .action((flags: CertFlags) => finish(cert(flags)))
}

async function cert(flags: CertFlags): Promise<number> {
  const { tls, out, revoke: revoked } = flags
  if ((out === undefined) === (revoked === undefined))
    throw new OptionError('cert wants --out or --revoke, one of them')
  const role = oneOf('role', flags.role, ROLES)
  const address = flags.for === undefined ? null : addressOf(parseAddress('--for', flags.for))
  if (role === 'peer' && address === null) throw new OptionError('--role peer wants the address of its node: --for')
  const forMs = parseDuration('--expires', flags.expires, MAX_CERTIFICATE_MS)
  // The library takes a while to load, which every other command would wait for.
  const { authorityIn, revoke, writeCertificate } = await import('./certificates')
  const { issue, serialOf } = await import('../../rpc/security/authority')
  const authority = await authorityIn(tls)
  if (authority === null) throw new OptionError(`no authority, only a certificate, in folder: ${tls}`)
  if (revoked !== undefined) {
    revoke(tls, revoked)
    if (flags.json === true) printJson({ revoked })
    else printLine(`revoked ${revoked}: nodes with this folder turn it away within seconds`)
    return EXIT.done
  }
  const own = await issue(authority, { role, address }, forMs)
  writeCertificate(out as string, authority.certificate, own)
  const serial = serialOf(own.certificate)
  if (flags.json === true) printJson({ serial, role, address, folder: out, expiresAt: Date.now() + forMs })
  else printLine(`certificate ${serial} (${role}) is in ${out}`)
  return EXIT.done
}
