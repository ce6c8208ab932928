/** `cert`: issues certificates for clients, and for nodes that do not hold the ring's certificate authority. */
import { defineCommand, flag, oneOf, OptionError, valued, type Values } from '../../startup/options'
import { ROLES } from '../../rpc/security/roles'
import { addressOf } from '../../rpc/security/address'
import { parseAddress, parseDuration } from '../address'
import { EXIT } from '../../startup/exit-codes'
import { printLine, printJson } from '../terminal'

const MAX_CERTIFICATE_MS = 3650 * 86_400_000

const OPTIONS = {
  tls: valued('DIR', "folder with the ring's certificate authority; with --out, created if missing", {
    required: true
  }),
  out: valued('DIR', "write the certificate, its key and the authority's certificate to DIR"),
  role: valued('ROLE', `what the holder may do: ${ROLES.join(', ')}`, { default: 'client' }),
  for: valued('ADDRESS', 'host:port of the node that the certificate is for'),
  expires: valued('TIME', 'how long the certificate is valid', { default: '30d' }),
  revoke: valued('SERIAL', 'revoke this certificate'),
  json: flag('print the result as JSON')
}

export const certCommand = defineCommand({ options: OPTIONS, run: cert })

async function cert(flags: Values<typeof OPTIONS>): Promise<number> {
  const { tls, out, revoke: revoked } = flags
  if ((out === undefined) === (revoked === undefined)) throw new OptionError('cert needs either --out or --revoke')
  const role = oneOf('role', flags.role, ROLES)
  const address = flags.for === undefined ? null : addressOf(parseAddress('--for', flags.for))
  if (role === 'peer' && address === null) throw new OptionError('--role peer needs the address of its node: --for')
  const forMs = parseDuration('--expires', flags.expires, MAX_CERTIFICATE_MS)
  // Loaded on demand: the certificate library is slow to load.
  const { authorityIn, hasAuthorityFile, revoke, writeCertificate } = await import('./certificates')
  const { issue } = await import('../../rpc/security/authority')
  const { serialOf } = await import('../../rpc/security/ring-tls')
  // A new authority has nothing to revoke, and cannot be the one that an --out folder already trusts.
  const authority = await authorityIn(tls, out !== undefined && !hasAuthorityFile(out))
  if (authority === null) throw new OptionError(`folder has a certificate but no authority: ${tls}`)
  if (revoked !== undefined) {
    revoke(tls, revoked)
    if (flags.json === true) printJson({ revoked })
    else printLine(`revoked ${revoked}: nodes that use this folder will reject it within seconds`)
    return EXIT.done
  }
  const issued = await issue(authority, { role, address }, forMs)
  writeCertificate(out as string, authority.certificate, issued, tls)
  const serial = serialOf(issued.certificate)
  if (flags.json === true) printJson({ serial, role, address, folder: out, expiresAt: Date.now() + forMs })
  else printLine(`certificate ${serial} (${role}) is in ${out}`)
  return EXIT.done
}
