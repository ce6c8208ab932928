/** Reads a certificate folder: the PEM certificate and key of a program or node, and the authority's certificate. */
import { X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { MAX_SETTINGS_BYTES } from '../../../shared/ring/limits'
import { readTextFileSync } from '../../util/regular-file'

export const AUTHORITY_FILE = 'authority.pem'
export const OWN_FILES = ['certificate.pem', 'key.pem'] as const
/** One serial number per line. */
export const REVOKED_FILE = 'revoked.txt'

/** Reads the folder. Throws if a file is missing or a certificate is not currently valid. */
export function readCertificate(folder: string): {
  authority: string
  certificate: string
  key: string
  revoked: ReadonlySet<string>
} {
  const read = (name: string): string => readTextFileSync(join(folder, name), MAX_SETTINGS_BYTES)
  const [certificate, key] = OWN_FILES
  const held = { authority: read(AUTHORITY_FILE), certificate: read(certificate), key: read(key) }
  checkTime(AUTHORITY_FILE, held.authority)
  checkTime(certificate, held.certificate)
  return { ...held, revoked: revokedIn(folder) }
}

/** Nodes just disconnect a caller whose certificate has expired, so the holder checks it to give a better error. */
function checkTime(name: string, text: string): void {
  let times: { validFrom: string; validTo: string }
  try {
    times = new X509Certificate(text)
  } catch {
    throw new Error(`no certificate: ${name}`)
  }
  const [from, to] = [new Date(times.validFrom), new Date(times.validTo)]
  const now = Date.now()
  if (now > to.getTime()) throw new Error(`${name} expired: ${to.toISOString()}`)
  if (now < from.getTime()) throw new Error(`${name} is not valid until: ${from.toISOString()}`)
}

/** The serial numbers of revoked certificates. */
export function revokedIn(folder: string): ReadonlySet<string> {
  const file = join(folder, REVOKED_FILE)
  if (!existsSync(file)) return new Set()
  return new Set(readTextFileSync(file, MAX_SETTINGS_BYTES).split(/\s+/).filter(Boolean))
}
