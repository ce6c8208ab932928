/**
 * How nodes of this lab become members of a ring that asks its own for a token or a certificate: a node of that ring which takes
 * the lab for an admin vouches for them. Their keys are made here, and stay here.
 */
import { ChordError } from '../../chord/errors'
import { isLoopback } from '../../rpc/security/address'
import { RingClient } from '../../rpc/client/client'
import { Credentials } from '../../rpc/security/credentials'
import { ObserverClient } from '../../rpc/client/observer-client'
import { newKeys, RingTls, type TlsMaterial } from '../../rpc/security/ring-tls'
import { routeTo } from '../../rpc/client/local-address'
import { failureOf, LabFailure } from '../failure'
import type { Enrolled, ProcessOps } from '../observer/commands'
import type { RingCredentials } from '../protocol'

/** How long a node of the ring may take to vouch, ms; making a certificate takes it a tenth of a second. */
const ANSWER_MS = 10_000
/** How often certificates are made anew, ms: they hold for a day, and bring the list of those that hold no more. */
const RENEW_MS = 3_600_000

/** Where a new member listens, 127.0.0.1 unless it says so, and what it shows to the others. */
export interface EnrolledCredentials {
  host?: string
  credentials?: Credentials
}

export class Enrollment {
  /** Addresses of those of the ring that may be asked. */
  nodes: readonly string[]
  readonly #shown: Credentials
  readonly #isSecure: boolean
  #terms: Promise<{ host?: string; token: string | null }> | null = null

  constructor(nodes: readonly string[], { token, tls }: RingCredentials) {
    this.nodes = nodes
    this.#isSecure = tls !== undefined
    this.#shown = Credentials.showing(token, tls === undefined ? null : new RingTls(tls))
  }

  /** What the next node of ours needs. Rejects with LabFailure where nobody vouches for it. */
  async nextCredentials(): Promise<EnrolledCredentials> {
    this.#terms ??= this.#learn().catch((cause: unknown) => {
      this.#terms = null
      throw cause
    })
    const { host, token } = await this.#terms
    const place = host === undefined ? {} : { host }
    if (token === null) return place
    // A certificate is of one node alone.
    const certify = this.#isSecure ? (address: string): Promise<RingTls> => this.#certified(address) : null
    return { ...place, credentials: Credentials.enrolled(token, certify) }
  }

  /** The token of the ring's nodes, null where it asks for nothing, and where the ring can reach us. */
  async #learn(): Promise<{ host?: string; token: string | null }> {
    const far = this.nodes.find((address) => !isLoopback(address))
    const token = (await this.#isAsked()) ? (await this.#ask({})).token : null
    if (far === undefined) return { token }
    if (token === null)
      throw new LabFailure(
        'conflict',
        `ring asks nobody for a token, and a node of this lab would be open to its network: ${far}`
      )
    return { token, host: await ownHostTowards(far) }
  }

  /** Whether nodes of the ring are asked for anything. */
  async #isAsked(): Promise<boolean> {
    if (this.#isSecure) return true
    const [first] = this.nodes
    if (first === undefined) return false
    const stranger = new RingClient(first, { timeoutMs: ANSWER_MS })
    try {
      await stranger.ping()
      return false
    } catch (cause) {
      return ChordError.from(cause).code === 'refused'
    } finally {
      stranger.close()
    }
  }

  /** The certificate of our node at the address, made anew while it is in use. */
  async #certified(address: string): Promise<RingTls> {
    const tls = new RingTls(await this.#certificate(address))
    const inUse = new WeakRef(tls)
    const timer = setInterval(() => {
      const used = inUse.deref()
      if (used === undefined) return clearInterval(timer)
      // What was good goes on until somebody vouches again.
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
    const { tls } = await this.#ask({ certify: { address, publicKey } })
    if (tls === undefined) throw new LabFailure('conflict', 'ring speaks TLS and made no certificate')
    return { ...tls, key, revoked: new Set(tls.revoked) }
  }

  /** Asks one node after the other until one vouches. */
  async #ask(request: ProcessOps['enroll']['request']): Promise<Enrolled> {
    let why = 'nobody is there'
    for (const address of this.nodes) {
      const client = new ObserverClient(address, this.#shown)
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
    throw new LabFailure('conflict', `no node of the ring vouches for one of this lab: ${why}`)
  }
}

/** The address of this machine by which it reaches the other one. */
async function ownHostTowards(address: string): Promise<string> {
  try {
    return (await routeTo(address, ANSWER_MS)).own
  } catch (cause) {
    throw new LabFailure('unavailable', `node of the ring cannot be reached: ${address}: ${failureOf(cause).message}`)
  }
}
