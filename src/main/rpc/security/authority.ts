/** A ring's certificate authority. Its certificates bind a node to an address and a program to a role. */
import { randomBytes } from 'node:crypto'
import { isIP } from 'node:net'
import { domainToASCII } from 'node:url'
import forge from 'node-forge'
import { parseAddress } from './address'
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
/** RFC 5280 limits a common name to this length. */
const MAX_NAME_CHARS = 64
/** The tags of subject alternative names in RFC 5280. */
const ALT_NAME = { dns: 2, uri: 6, ip: 7 } as const

/** Creates the authority of a new ring. */
export async function newAuthority(): Promise<Pair> {
  const name = `Torus ring ${randomBytes(4).toString('hex')}`
  const extensions = [
    { name: 'basicConstraints', cA: true, critical: true },
    { name: 'keyUsage', keyCertSign: true, cRLSign: true, critical: true }
  ]
  return sign({ subject: name, forMs: AUTHORITY_DAYS * DAY_MS, extensions }, null)
}

/** Issues a certificate valid for `forMs`. A caller with its own key pair passes `publicKey` and gets no key back. */
export async function issue(authority: Pair, named: Named, forMs: number, publicKey?: string): Promise<Pair> {
  const extensions = [
    { name: 'basicConstraints', cA: false },
    { name: 'keyUsage', digitalSignature: true, keyEncipherment: true, critical: true },
    { name: 'extKeyUsage', serverAuth: true, clientAuth: true },
    { name: 'subjectAltName', altNames: [{ type: ALT_NAME.uri, value: nameOf(named) }, ...hostNames(named)] }
  ]
  return sign({ subject: named.address ?? named.role, forMs, extensions, publicKey }, authority)
}

/** The alternative name by which standard TLS clients verify a node's host. Nodes verify the URI, which has the port. */
function hostNames({ address }: Named): { type: number; value: string }[] {
  const host = parseAddress(address ?? '')?.host
  if (host === undefined) return []
  if (isIP(host) === 0) return [{ type: ALT_NAME.dns, value: domainToASCII(host) || host }]
  return [{ type: ALT_NAME.ip, value: ipBytes(host).toString('binary') }]
}

function ipBytes(ip: string): Buffer {
  if (isIP(ip) === 4) return Buffer.from(ip.split('.').map(Number))
  // URL rewrites an embedded IPv4 address in hex, which forge's own parser would misread.
  const [head = '', tail = ''] = new URL(`http://[${ip}]`).hostname
    .slice(1, -1)
    .split('::')
    .map((half) => half.replace(/([\da-f]+):?/g, (_, group: string) => group.padStart(4, '0')))
  return Buffer.from(head + tail.padStart(32 - head.length, '0'), 'hex')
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
  // The default, PrintableString, does not allow the brackets of an IPv6 address. Forge's types have the wrong enum.
  const valueTagClass = forge.asn1.Type.UTF8 as number
  certificate.setSubject([{ name: 'commonName', value: subject.slice(0, MAX_NAME_CHARS), valueTagClass }])
  const issuer = authority === null ? certificate : forge.pki.certificateFromPem(authority.certificate)
  // Parsed attributes keep their string type, so the name also matches an older authority byte for byte.
  certificate.setIssuer(issuer.subject.attributes)
  certificate.setExtensions([
    ...extensions,
    { name: 'subjectKeyIdentifier' },
    { name: 'authorityKeyIdentifier', keyIdentifier: keyIdentifierOf(issuer) }
  ])
  certificate.sign(forge.pki.privateKeyFromPem(authority?.key ?? pair.privateKey), forge.md.sha256.create())
  return { certificate: forge.pki.certificateToPem(certificate), key: pair.privateKey }
}

/** The identifier that a certificate declares for its key, or else the one that forge would give it. */
function keyIdentifierOf(certificate: forge.pki.Certificate): string {
  const declared = certificate.getExtension('subjectKeyIdentifier') as
    | { subjectKeyIdentifier: string }
    | null
    | undefined
  if (declared) return forge.util.hexToBytes(declared.subjectKeyIdentifier)
  return forge.pki.getPublicKeyFingerprint(certificate.publicKey, { type: 'RSAPublicKey', encoding: 'binary' })
}
