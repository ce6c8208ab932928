/** Looks at the addresses that a node is to join by, before anything of it is on any ring. */
import type { Id, IdSpace } from '../../../shared/ids'
import type { NodeRef } from '../../../shared/model'
import { ChordError } from '../../chord/errors'
import { OptionError } from '../../startup/options'
import { allowNetworkOf, isLoopback, parseAddress } from '../../rpc/security/address'
import { RingClient } from '../../rpc/client/client'
import { Credentials } from '../../rpc/security/credentials'
import { objectionOf } from '../../rpc/link/link-proof'
import { isAboutReleases } from '../../rpc/link/version-check'
import { type LocalRoute, routeTo } from '../../rpc/client/local-address'
import { secureRefusal } from '../../rpc/security/tls-diagnosis'
import { TorusClient } from '../../interop/torus/client'
import { TorusDetection } from '../../interop/torus/detection'
import { noNode } from '../no-node'
import { remark } from '../terminal'

/** How long an address may take to answer, ms. */
const ANSWER_MS = 3000

const hostOf = (address: string): string => parseAddress(address)?.host ?? address

/** `copies` of each record are what its ring keeps; null when it cannot say, being on none yet. */
type Contact = { ref: NodeRef; copies: number | null } | { silent: string }

export interface Contacts {
  readonly refs: NodeRef[]
  /** Copies of each record on their ring; null when none of them is on one. */
  readonly copies: number | null
}

/**
 * The nodes behind `addresses`. Throws OptionError with a sentence that names the address: where it is the node itself,
 * where something else than a node of this ring answers, or when nobody answers at any of them. One that does not
 * answer while another does is only named: it may be down, and need not be up.
 */
export async function findContacts(
  addresses: readonly string[],
  self: NodeRef,
  space: IdSpace,
  credentials?: Credentials,
  torusToken = credentials?.token ?? ''
): Promise<Contacts> {
  const own = addresses.find((address) => address === self.address)
  if (own !== undefined) throw new OptionError(`join address is the node itself: ${own}`)
  // A person named them: their networks are the ring's.
  for (const address of addresses) allowNetworkOf(hostOf(address))
  const found = await Promise.all(addresses.map((address) => contactAt(address, space, credentials, torusToken)))
  for (const contact of found) if ('ref' in contact) await checkReached({ self, space, credentials }, contact.ref)
  const refs: NodeRef[] = []
  const silent: string[] = []
  let copies: number | null = null
  for (const contact of found) {
    if ('ref' in contact) {
      refs.push(contact.ref)
      copies ??= contact.copies
    } else silent.push(contact.silent)
  }
  if (refs.length === 0 && silent[0] !== undefined) throw new OptionError(silent[0])
  for (const sentence of silent) remark(sentence)
  return { refs, copies }
}

/**
 * Throws OptionError where the contact's ring would not reach this node: it would be given a place there and no range, and wait.
 */
async function checkReached(
  {
    self,
    space,
    credentials = Credentials.none
  }: { self: NodeRef; space: IdSpace; credentials?: Credentials | undefined },
  ref: NodeRef
): Promise<void> {
  const objection = await objectionOf({ self, space, credentials }, ref)
  // It names both ends already.
  if (objection !== null && isAboutReleases(objection)) throw new OptionError(objection)
  if (objection !== null)
    throw new OptionError(`join address takes no node at ${self.address}: ${ref.address}: ${objection}`)
  if (!isLoopback(self.address)) return
  // Who has gone since it answered is found out by the join.
  const route = await routeTo(ref.address, ANSWER_MS).catch(() => null)
  const why = route === null ? null : whyOutOfReach(self.address, ref.address, route)
  if (why !== null) throw new OptionError(why)
}

/** Why the ring of `contact`, which this machine reaches by `route`, reaches no node at the loopback address `self`; or null. */
export function whyOutOfReach(self: string, contact: string, { own, other }: LocalRoute): string | null {
  if (own === other || isLoopback(own)) return null
  const host = own.includes(':') ? `[${own}]` : own
  return `ring of ${contact} cannot reach a node at ${self}: --listen ${host}:0 names an address that it can`
}

async function contactAt(
  address: string,
  space: IdSpace,
  credentials: Credentials | undefined,
  torusToken: string
): Promise<Contact> {
  const client = new RingClient(address, { space, timeoutMs: ANSWER_MS, credentials })
  try {
    const { node } = await client.ping()
    const place = await client.neighbours().catch(() => null)
    // The address that we reached it by is the one that works from here.
    return { ref: { id: node.id, address }, copies: place === null ? null : Math.max(1, place.copies) }
  } catch (cause) {
    const error = ChordError.from(cause)
    const found = noNode(error)
    if (found.kind === 'refuses') throw new OptionError(`join address refuses this node: ${address}: ${found.why}`)
    const unsure = found.kind === 'stranger' ? await secureRefusal(address, credentials?.tls ?? null, ANSWER_MS) : null
    if (unsure !== null) throw new OptionError(`join address refuses this node: ${address}: ${unsure}`)
    if (found.kind === 'stranger') return { ref: { id: await torusAt(address, space, torusToken), address }, copies: 1 }
    if (found.kind === 'width') {
      const own = Math.ceil(space.bits / 8)
      throw new OptionError(
        `node with another id width: ${address} has ids of ${found.bytes} bytes, this node of ${own}`
      )
    }
    const within = error.code === 'timeout' ? ` in ${ANSWER_MS} ms` : ''
    return { silent: `no node answers${within} at join address: ${address}` }
  } finally {
    client.close()
  }
}

/** The id of a node of Torus, whose ring has 160 bits. Throws OptionError where something else answers. */
async function torusAt(address: string, space: IdSpace, token: string): Promise<Id> {
  const client = new TorusClient(token)
  try {
    const { kind, id } = await new TorusDetection(client).meet(address)
    if (kind === 'torus' && space.bits === 160) return id
  } catch {
    throw new OptionError(`join address is no node of a ring: ${address}`)
  } finally {
    client.close()
  }
  throw new OptionError(`node with another id width: ${address} has ids of 160 bits, this node of ${space.bits}`)
}
