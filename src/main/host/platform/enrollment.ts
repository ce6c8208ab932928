/**
 * Enrolls lab nodes in a ring that requires a token or a certificate. A ring node that accepts the lab as an admin
 * issues their credentials. Their private keys are generated here and never leave.
 */
import { ChordError } from '../../chord/errors'
import { isLoopback } from '../../rpc/security/address'
import { RingClient } from '../../rpc/client/client'
import { Credentials } from '../../rpc/security/credentials'
import { ObserverClient } from '../../rpc/client/observer-client'
import { newKeys, RingTls, type TlsMaterial } from '../../rpc/security/ring-tls'
import { routeTo } from '../../rpc/client/local-address'
import { failureOf, LabFailure } from '../protocol/failure'
import type { RingCredentials } from '../protocol/operations'

/** The timeout of an enrollment call. Issuing a certificate takes about 100 ms. */
const ANSWER_MS = 10_000
/** How often certificates are renewed. They are valid for a day, and each renewal brings the revocation list. */
const RENEW_MS = 3_600_000

/** Requests credentials from a ring node, with a certificate if it has a public key. */
export interface EnrollRequest {
  certify?: { address: string; publicKey: string }
}

/** The credentials that a ring node issues. */
export interface Enrolled {
  /** Empty if the ring uses no tokens. */
  token: string
  tls?: { authority: string; certificate: string; revoked: string[] }
}

/** Where a new member listens (127.0.0.1 by default), and the credentials that it presents to peers. */
export interface EnrolledCredentials {
  host?: string
  credentials?: Credentials
}

export class Enrollment {
  /** The addresses of the ring nodes to call. */
  nodes: readonly string[]
  readonly #credentials: Credentials
  readonly #isSecure: boolean
  #terms: Promise<{ host?: string; token: string | null }> | null = null

  constructor(nodes: readonly string[], { token, tls }: RingCredentials) {
    this.nodes = nodes
    this.#isSecure = tls !== undefined
    this.#credentials = Credentials.showing(token, tls === undefined ? null : new RingTls(tls))
  }

  /** The credentials for our next node. Rejects with LabFailure if no ring node issues them. */
  async nextCredentials(): Promise<EnrolledCredentials> {
    this.#terms ??= this.#learn().catch((cause: unknown) => {
      this.#terms = null
      throw cause
    })
    const { host, token } = await this.#terms
    const listen = host === undefined ? {} : { host }
    if (token === null) return listen
    // Each node needs its own certificate.
    const certify = this.#isSecure ? (address: string): Promise<RingTls> => this.#certified(address) : null
    return { ...listen, credentials: Credentials.enrolled(token, certify) }
  }

  /** Fetches the ring's node token (null if it requires none), and finds an address at which the ring can reach us. */
  async #learn(): Promise<{ host?: string; token: string | null }> {
    const far = this.nodes.find((address) => !isLoopback(address))
    const token = (await this.#requiresCredentials()) ? (await this.#enroll({})).token : null
    if (far === undefined) return { token }
    if (token === null)
      throw new LabFailure('conflict', `ring requires no token, so a lab node would be exposed to its network: ${far}`)
    return { token, host: await ownHostTowards(far) }
  }

  /** Whether the ring requires credentials from its nodes. */
  async #requiresCredentials(): Promise<boolean> {
    if (this.#isSecure) return true
    const [first] = this.nodes
    if (first === undefined) return false
    const anonymous = new RingClient(first, { timeoutMs: ANSWER_MS })
    try {
      await anonymous.ping()
      return false
    } catch (cause) {
      return ChordError.from(cause).code === 'refused'
    } finally {
      anonymous.close()
    }
  }

  /** Gets a certificate for our node at `address`, and renews it while it is in use. */
  async #certified(address: string): Promise<RingTls> {
    const tls = new RingTls(await this.#certificate(address))
    const inUse = new WeakRef(tls)
    const timer = setInterval(() => {
      const used = inUse.deref()
      if (used === undefined) return clearInterval(timer)
      // The current certificate stays in use until a renewal succeeds.
      this.#certificate(address).then(
        (material) => used.renew(material),
        () => undefined
      )
    }, RENEW_MS)
    timer.unref()
    return tls
  }

  async #certificate(address: string): Promise<TlsMaterial> {
    const { publicKey, privateKey: key } = await newKeys()
    const { tls } = await this.#enroll({ certify: { address, publicKey } })
    if (tls === undefined) throw new LabFailure('conflict', 'ring uses TLS but issued no certificate')
    return { ...tls, key, revoked: new Set(tls.revoked) }
  }

  /** Tries each node until one issues credentials. */
  async #enroll(request: EnrollRequest): Promise<Enrolled> {
    let why = 'no node is known'
    for (const address of this.nodes) {
      const client = new ObserverClient(address, this.#credentials)
      try {
        const { code, message, value } = await client.call('enroll', JSON.stringify(request), ANSWER_MS)
        if (code === '') return JSON.parse(value) as Enrolled
        why = message
      } catch (cause) {
        why = failureOf(cause).message
      } finally {
        client.close()
      }
    }
    throw new LabFailure('conflict', `no ring node will enroll a lab node: ${why}`)
  }
}

/** The local address through which this machine reaches `address`. */
async function ownHostTowards(address: string): Promise<string> {
  try {
    return (await routeTo(address, ANSWER_MS)).own
  } catch (cause) {
    throw new LabFailure('unavailable', `ring node is unreachable: ${address}: ${failureOf(cause).message}`)
  }
}
