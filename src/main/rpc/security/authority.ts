/** A ring's own certificate authority: it says which address a node has, and what a program may do. */
import { randomBytes, X509Certificate } from 'node:crypto'
import forge from 'node-forge'
import { type Named, nameOf, newKeys } from './ring-tls'

/** A certificate and its private key, as PEM. */
export interface Pair {
  readonly certificate: string
  readonly key: string
}

const DAY_MS = 86_400_000
const AUTHORITY_DAYS = 3650
/** Clocks of machines differ: a certificate holds from a little before it was made. */
const EARLIER_MS = 300_000

/** Makes the authority of a new ring. */
export async function newAuthority(): Promise<Pair> {
  const name = `Torus ring ${randomBytes(4).toString('hex')}`
  const extensions = [
    { name: 'basicConstraints', cA: true, critical: true },
    { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
    { name: 'subjectKeyIdentifier' }
  ]
  return sign({ subject: name, forMs: AUTHORITY_DAYS * DAY_MS, extensions }, null)
}

/** Issues a certificate that holds for `forMs`. Whoever has made its keys itself gives the public one, and gets none back. */
export async function issue(authority: Pair, named: Named, forMs: number, publicKey?: string): Promise<Pair> {
  const extensions = [
    { name: 'basicConstraints', cA: false },
    { name: 'keyUsage', digitalSignature: true, keyEncipherment: true, critical: true },
    { name: 'extKeyUsage', serverAuth: true, clientAuth: true },
    { name: 'subjectAltName', altNames: [{ type: 6, value: nameOf(named) }] }
  ]
  return sign({ subject: named.address ?? named.role, forMs, extensions, publicKey }, authority)
}

/** The number by which a certificate is revoked. */
export function serialOf(certificate: string): string {
  return new X509Certificate(certificate).serialNumber
}

interface Wanted {
  subject: string
  forMs: number
  extensions: object[]
  publicKey?: string | undefined
}

async function sign({ subject, forMs, extensions, publicKey }: Wanted, authority: Pair | null): Promise<Pair> {
  // The system makes keys many times as fast as the library.
  const pair = publicKey === undefined ? await newKeys() : { publicKey, privateKey: '' }
  const certificate = forge.pki.createCertificate()
  certificate.publicKey = forge.pki.publicKeyFromPem(pair.publicKey)
  // A first digit below 8: the number is positive, and its text the same everywhere.
  certificate.serialNumber = `1${randomBytes(16).toString('hex').slice(1)}`
  certificate.validity.notBefore = new Date(Date.now() - EARLIER_MS)
  certificate.validity.notAfter = new Date(Date.now() + forMs)
  const own = [{ name: 'commonName', value: subject }]
  certificate.setSubject(own)
  certificate.setIssuer(
    authority === null ? own : forge.pki.certificateFromPem(authority.certificate).subject.attributes
  )
  certificate.setExtensions(extensions)
  certificate.sign(forge.pki.privateKeyFromPem(authority?.key ?? pair.privateKey), forge.md.sha256.create())
  return { certificate: forge.pki.certificateToPem(certificate), key: pair.privateKey }
}
