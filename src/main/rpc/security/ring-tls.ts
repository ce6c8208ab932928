/** TLS between the nodes of a ring, each end with a certificate of the ring's own authority. */
import { generateKeyPair, X509Certificate } from 'node:crypto'
import {
  createSecureContext,
  type PeerCertificate,
  type SecureContext,
  type SecureContextOptions,
  type TlsOptions
} from 'node:tls'
import { promisify } from 'node:util'
import { ChannelCredentials } from '@grpc/grpc-js'
import { type Role, ROLES } from './roles'

const RSA_BITS = 2048

/** What a certificate says of its holder: a role, and for a node the address that others reach it by. */
export interface Named {
  readonly role: Role
  readonly address: string | null
}

/** What an end of a connection needs, as PEM, and which certificates hold no more. */
export interface TlsMaterial {
  readonly authority: string
  readonly certificate: string
  readonly key: string
  /** Serial numbers. */
  readonly revoked: ReadonlySet<string>
}

/** A pair of keys for a certificate, as PEM. */
export function newKeys(): Promise<{ publicKey: string; privateKey: string }> {
  return promisify(generateKeyPair)('rsa', {
    modulusLength: RSA_BITS,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' }
  })
}

/**
 * Every node goes by this name in a handshake: TLS knows no ports, and no IP address may be asked for by name. What counts is
 * the address that the certificate itself names.
 */
export const SERVER_NAME = 'node.torus-lab'
const SCHEME = 'torus-lab://'

/** The name in a certificate: `torus-lab://10.0.0.1:8440/peer`. */
export function nameOf({ role, address }: Named): string {
  return `${SCHEME}${address ?? ''}/${role}`
}

/** Reads the name in a certificate; null when it is none of a ring. */
export function namedBy(certificate: PeerCertificate | undefined): Named | null {
  const names = (certificate?.subjectaltname ?? '').split(', ')
  const name = names.find((one) => one.startsWith(`URI:${SCHEME}`))?.slice(4 + SCHEME.length)
  const [, address = '', text = ''] = /^([^/]*)\/([a-z]+)$/.exec(name ?? '') ?? []
  const role = ROLES.find((one) => one === text)
  return role === undefined ? null : { role, address: address === '' ? null : address }
}

/** The certificates of one node or program, as they are at the moment. */
export class RingTls {
  readonly #context = createSecureContext()
  #material: TlsMaterial
  #onRenewed: (options: SecureContextOptions) => void = () => undefined

  constructor(material: TlsMaterial) {
    this.#material = material
    this.renew(material)
  }

  /** Connections from now on are made with these; those that are open go on, unless their certificate was revoked. */
  renew(material: TlsMaterial): void {
    this.#material = material
    const options = optionsOf(material)
    // Clients keep this object for as long as they live, and look into it whenever they connect.
    this.#context.context = createSecureContext(options).context as unknown
    this.#onRenewed(options)
  }

  /** The options of a server; `onRenewed` is told of those that take their place. */
  serve(onRenewed: (options: SecureContextOptions) => void): TlsOptions {
    this.#onRenewed = onRenewed
    // Whoever comes with another certificate is turned away by the server, which can then say why.
    return { ...optionsOf(this.#material), requestCert: true, rejectUnauthorized: false, ALPNProtocols: ['h2'] }
  }

  /** What a client that is none of gRPC's connects with. */
  get context(): SecureContext {
    return this.#context
  }

  /** The serial number of the own certificate. */
  get serial(): string {
    return new X509Certificate(this.#material.certificate).serialNumber
  }

  /** How a client connects to the node at `address`, and to no other. */
  channelTo(address: string): ChannelCredentials {
    return ChannelCredentials.createFromSecureContext(this.#context, {
      checkServerIdentity: (_name, certificate) => {
        const why = this.refusal(certificate) ?? this.#isOf(address, certificate)
        return why === null ? undefined : new Error(why)
      }
    })
  }

  /** Why a certificate of the ring's authority is not taken, or null. */
  refusal(certificate: PeerCertificate): string | null {
    if (this.#material.revoked.has(certificate.serialNumber))
      return `certificate is revoked: ${certificate.serialNumber}`
    return namedBy(certificate) === null ? 'certificate names no node or role' : null
  }

  #isOf(address: string, certificate: PeerCertificate): string | null {
    const named = namedBy(certificate)
    return named?.address === address ? null : `certificate is of another node: ${named?.address}, not ${address}`
  }
}

function optionsOf({ authority, certificate, key }: TlsMaterial): SecureContextOptions {
  return { ca: authority, cert: certificate, key, minVersion: 'TLSv1.3' }
}
