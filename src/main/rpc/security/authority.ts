/** A ring's certificate authority. Its certificates bind a node to an address and a program to a role. */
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
/** Certificates are backdated by this much, to allow for clock skew. */
const EARLIER_MS = 300_000

/** Creates the authority of a new ring. */
export async function newAuthority(): Promise<Pair> {
  const name = `Torus ring ${randomBytes(4).toString('hex')}`
  const extensions = [
    { name: 'basicConstraints', cA: true, critical: true },
    { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true },
    { name: 'subjectKeyIdentifier' }
  ]
  return sign({ subject: name, forMs: AUTHORITY_DAYS * DAY_MS, extensions }, null)
}

/** Issues a certificate valid for `forMs`. A caller with its own key pair passes `publicKey` and gets no key back. */
export async function issue(authority: Pair, named: Named, forMs: number, publicKey?: string): Promise<Pair> {
  const extensions = [
    { name: 'basicConstraints', cA: false },
    { name: 'keyUsage', digitalSignature: true, keyEncipherment: true, critical: true },
    { name: 'extKeyUsage', serverAuth: true, clientAuth: true },
    { name: 'subjectAltName', altNames: [{ type: 6, value: nameOf(named) }] }
  ]
  return sign({ subject: named.address ?? named.role, forMs, extensions, publicKey }, authority)
}

/** The serial number, by which a certificate is revoked. */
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
  // node:crypto generates keys many times faster than forge.
  const pair = publicKey === undefined ? await newKeys() : { publicKey, privateKey: '' }
  const certificate = forge.pki.createCertificate()
  certificate.publicKey = forge.pki.publicKeyFromPem(pair.publicKey)
  // A first digit below 8 keeps the number positive, so it is printed the same everywhere.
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
