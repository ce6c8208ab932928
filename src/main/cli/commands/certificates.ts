/** A ring's certificate folder: creates it, reads it, and reloads it when it changes. */
import { appendFileSync, existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { MAX_SETTINGS_BYTES } from '../../../shared/ring/limits'
import { messageOf } from '../../../shared/util/errors'
import { OptionError } from '../../startup/options'
import {
  AUTHORITY_FILE,
  OWN_FILES as OWN,
  readCertificate,
  REVOKED_FILE as REVOKED,
  revokedIn
} from '../../rpc/security/certificate-folder'
import { makeFolders } from '../../util/make-folders'
import { readTextFileSync } from '../../util/regular-file'
import { writeError, writeNamed, writeNew } from '../../util/write-whole'
import { issue, newAuthority, type Pair } from '../../rpc/security/authority'
import { RingTls, type TlsMaterial } from '../../rpc/security/ring-tls'
import { remark } from '../terminal'

const AUTHORITY = [AUTHORITY_FILE, 'authority-key.pem'] as const

/** Validity of the certificate that a node issues to itself. It is renewed at half that time. */
const OWN_MS = 24 * 3_600_000
/** How often the folder is reread, and so how long a revoked certificate may still be accepted. */
const POLL_MS = 10_000

/**
 * The folder's certificate authority; null if the folder holds only a certificate. With `mayCreate`, a folder that has
 * neither gets a new authority. Throws OptionError.
 */
export async function authorityIn(folder: string, mayCreate = true): Promise<Pair | null> {
  try {
    if (existsSync(join(folder, AUTHORITY[1]))) return readPair(folder, AUTHORITY)
    if (existsSync(join(folder, OWN[0]))) return null
    if (hasAuthorityFile(folder)) throw new Error(`${AUTHORITY[0]} is there, but its key is missing: ${AUTHORITY[1]}`)
    if (!mayCreate) throw new OptionError(`--tls folder has no certificate authority: ${folder}`)
    const authority = await newAuthority()
    writePair(folder, AUTHORITY, authority)
    return authority
  } catch (cause) {
    throw unusable(folder, cause)
  }
}

/** Whether the folder already belongs to a ring. */
export const hasAuthorityFile = (folder: string): boolean => existsSync(join(folder, AUTHORITY_FILE))

/**
 * Writes the files that a client, or a node without the authority, needs to connect, and copies the revocations in the
 * authority's folder `from`. Throws OptionError.
 */
export function writeCertificate(folder: string, authority: string, own: Pair, from: string): void {
  try {
    if (existsSync(join(folder, OWN[0]))) throw new Error(`a certificate already exists: ${join(folder, OWN[0])}`)
    if (hasAuthorityFile(folder) && read(folder, AUTHORITY_FILE).replace(/\s/g, '') !== authority.replace(/\s/g, ''))
      throw new Error(`${AUTHORITY_FILE} is of another authority than the one in ${from}`)
    makeFolders(folder, 0o700)
    addRevoked(folder, [...revokedIn(from)])
    writePair(folder, OWN, own)
    writeNamed(join(folder, AUTHORITY[0]), authority)
  } catch (cause) {
    throw unusable(folder, cause)
  }
}

/** Adds a serial number to the revocation list. Throws OptionError. */
export function revoke(folder: string, serial: string): void {
  if (!/^[0-9A-F]{2,40}$/i.test(serial)) throw new OptionError(`--revoke is not a serial number: ${serial}`)
  try {
    addRevoked(folder, [serial.toUpperCase()])
  } catch (cause) {
    throw new OptionError(`certificate was not revoked: ${messageOf(cause)}`)
  }
}

/** Appends whole lines in one write, so that concurrent commands do not overwrite each other. */
function addRevoked(folder: string, serials: readonly string[]): void {
  const file = join(folder, REVOKED)
  const before = existsSync(file) ? read(folder, REVOKED) : ''
  const listed = new Set(before.split(/\s+/))
  const lines = serials.filter((serial) => !listed.has(serial)).map((serial) => `${serial}\n`)
  if (lines.length === 0) return
  try {
    // An editor or a full disk may have left the last line unfinished.
    appendFileSync(file, (/[^\n]$/.test(before) ? '\n' : '') + lines.join(''), { flush: true })
  } catch (cause) {
    throw writeError(file, cause)
  }
}

/** Loads a client's certificate from its folder. Throws OptionError. */
export function programTls(folder: string): RingTls {
  try {
    return new RingTls(readCertificate(folder))
  } catch (cause) {
    throw unusable(folder, cause)
  }
}

/**
 * The certificate of the node at `address`, kept current while the process runs. It is issued by the folder's authority
 * if there is one; otherwise it is the certificate in the folder. Throws OptionError.
 */
export async function nodeTls(folder: string, address: string): Promise<RingTls> {
  const authority = await authorityIn(folder)
  let own = authority === null ? null : await issue(authority, { role: 'peer', address }, OWN_MS)
  let madeMs = Date.now()
  const load = (): TlsMaterial =>
    own === null || authority === null
      ? readCertificate(folder)
      : { authority: authority.certificate, ...own, revoked: revokedIn(folder) }
  const tls = programTlsOf(folder, load)
  let before = textOf(load())
  const renew = async (): Promise<void> => {
    if (authority !== null && Date.now() - madeMs > OWN_MS / 2) {
      own = await issue(authority, { role: 'peer', address }, OWN_MS)
      madeMs = Date.now()
    }
    const now = load()
    if (textOf(now) === before) return
    tls.renew(now)
    before = textOf(now)
  }
  // Keep the last good certificates until the folder is readable again.
  const complain = (cause: unknown): void => remark(`torus-lab node: ${unusable(folder, cause).message}`)
  setInterval(() => void renew().catch(complain), POLL_MS).unref()
  return tls
}

/**
 * Issues a certificate for the public key of a node in another lab. Throws OptionError if the folder has no authority.
 */
export async function certifyIn(folder: string, address: string, publicKey: string): Promise<Omit<TlsMaterial, 'key'>> {
  const authority = await authorityIn(folder)
  if (authority === null) throw new OptionError('this node does not hold the authority of the ring')
  const { certificate } = await issue(authority, { role: 'peer', address }, OWN_MS, publicKey)
  return { authority: authority.certificate, certificate, revoked: revokedIn(folder) }
}

function programTlsOf(folder: string, load: () => TlsMaterial): RingTls {
  try {
    return new RingTls(load())
  } catch (cause) {
    throw unusable(folder, cause)
  }
}

function textOf({ authority, certificate, revoked }: TlsMaterial): string {
  return [authority, certificate, ...revoked].join('\n')
}

function readPair(folder: string, [certificate, key]: readonly [string, string]): Pair {
  return { certificate: read(folder, certificate), key: read(folder, key) }
}

function read(folder: string, name: string): string {
  return readTextFileSync(join(folder, name), MAX_SETTINGS_BYTES)
}

function writePair(folder: string, [certificate, key]: readonly [string, string], pair: Pair): void {
  makeFolders(folder, 0o700)
  // If two processes both find the folder empty, the second fails here instead of silently creating another authority.
  writeNew(join(folder, key), pair.key, true)
  try {
    writeNamed(join(folder, certificate), pair.certificate)
  } catch (cause) {
    // A key without its certificate would block the next attempt.
    rmSync(join(folder, key), { force: true })
    throw cause
  }
}

function unusable(folder: string, cause: unknown): OptionError {
  if (cause instanceof OptionError) return cause
  return new OptionError(`certificates cannot be used: ${folder}: ${messageOf(cause)}`)
}
