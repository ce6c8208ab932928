/** Checks `--join` addresses and other peers without opening a link, so that no ring is affected. */
import { setTimeout as pause } from 'node:timers/promises'
import { type IdSpace, widthsOfBytes } from '../../../shared/ring/ids'
import type { NodeRef } from '../../../shared/model/types'
import { ChordError } from '../../chord/errors'
import { OptionError } from '../../startup/options'
import { allowNetworkOf, checkAddress, isLoopback, parseAddress } from '../../rpc/security/address'
import { accountRefusal } from '../../rpc/security/account-check'
import { RingClient } from '../../rpc/client/client'
import { Credentials } from '../../rpc/security/credentials'
import { type Caller, greetingOf } from '../../rpc/link/link-proof'
import { RingIdentity } from '../../rpc/link/ring-identity'
import { type LocalRoute, routeTo } from '../../rpc/client/local-address'
import { TorusClient } from '../../interop/torus/client'
import { TorusDetection } from '../../interop/torus/detection'
import { REAL_TIME } from '../../util/timers'
import { idBitsAt } from '../id-width'
import { remark } from '../terminal'
import { GRPC_NETWORK } from '../../rpc/link/grpc-network'
import { diagnose } from '../../rpc/client/no-node'

/** How long an address may take to answer. */
const ANSWER_MS = 3000
/** How long to wait for a node that is starting, if no other address answers, and how often to ask it. */
const STARTING_MS = 20_000
const RETRY_MS = 100

const hostOf = (address: string): string => parseAddress(address)?.host ?? address

/** `replicas` is the replication factor of the contact's ring; null if the contact is not in a ring yet. */
type Contact = { ref: NodeRef; replicas: number | null } | { silent: string; isStarting?: true }

export interface Contacts {
  readonly refs: NodeRef[]
  /** The replication factor of their ring; null if none of them is in one. */
  readonly replicas: number | null
  /** The identity of their ring; empty if none of them has one, and undefined without contacts. */
  readonly ringId: string | undefined
  /** The seed of their ring: the one that the first contact names, or else that contact. */
  readonly seed: NodeRef | null
}

/** No `--join` address answers. */
export class NoContactError extends OptionError {}

/**
 * Finds the nodes at the `listed` addresses. Throws an OptionError that names the address if the only one is this node's
 * own, if something other than a node of this ring answers there, or if no address answers. A silent address is only a
 * warning as long as another one answers, and so is a node that is starting, or that is on another ring than an earlier
 * one.
 */
export async function findContacts(
  listed: readonly string[],
  self: NodeRef,
  space: IdSpace,
  credentials?: Credentials,
  torusToken = credentials?.token ?? ''
): Promise<Contacts> {
  // Every node of a ring may be given the same list.
  const addresses = listed.filter((address) => address !== self.address)
  if (listed.length > 0 && addresses.length === 0)
    throw new OptionError(`join address is the node itself: ${self.address}`)
  // The user named these addresses, so their networks are trusted.
  for (const address of addresses) allowNetworkOf(hostOf(address))
  const found = await untilStarted(() =>
    Promise.all(addresses.map((address) => contactAt(address, space, credentials, torusToken)))
  )
  const refs: NodeRef[] = []
  const skipped: string[] = []
  let replicas: number | null = null
  let seed: NodeRef | null = null
  const ring = new RingIdentity()
  for (const contact of found) {
    if ('silent' in contact) {
      skipped.push(contact.silent)
      continue
    }
    const { ring: theirs, seed: named } = await ringOf({ self, space, credentials }, contact.ref)
    if (ring.differsFrom(theirs)) {
      skipped.push(`join address is on another ring than the ones before it: ${contact.ref.address}`)
      continue
    }
    ring.learn(theirs)
    refs.push(contact.ref)
    replicas ??= contact.replicas
    seed ??= named !== null && mayDial(named.address) ? named : contact.ref
  }
  if (refs.length === 0 && skipped[0] !== undefined) throw new NoContactError(skipped[0])
  for (const message of skipped) remark(message)
  return { refs, replicas, seed, ringId: refs.length === 0 ? undefined : ring.id }
}

/** Asks again while a node is starting and no other can be joined. */
async function untilStarted(query: () => Promise<Contact[]>): Promise<Contact[]> {
  for (const endMs = performance.now() + STARTING_MS; ; await pause(RETRY_MS)) {
    const found = await query()
    const silent = found.filter((one) => 'silent' in one)
    const waits = silent.length === found.length && silent.some((one) => one.isStarting)
    if (!waits || performance.now() >= endMs) return found
  }
}

const startingAt = (address: string): Contact => ({
  silent: `node is still starting at join address: ${address}`,
  isStarting: true
})

/** Whether the address is in the networks of this node's ring. */
export function mayDial(address: string): boolean {
  try {
    return checkAddress(address) !== ''
  } catch {
    return false
  }
}

/**
 * Whether `peer` is on the ring with the identity `ringId`, or has another identity. `waiting` if it has that identity, but
 * is starting or leaving, and `none` if it does not answer. With `seeks`, the peer learns that it is missing from the caller's ring.
 */
export async function membershipOf(
  caller: Caller,
  ringId: string,
  peer: NodeRef,
  seeks = false
): Promise<'member' | 'waiting' | 'other-ring' | 'none'> {
  const greeting = await greetingOf(caller, peer, REAL_TIME, seeks)
  if (greeting === null || 'objection' in greeting) return 'none'
  // Stricter than a link, which accepts any peer if either end has no identity.
  if (greeting.ring !== ringId) return 'other-ring'
  const { space, credentials } = caller
  const client = new RingClient(peer.address, { space, timeoutMs: ANSWER_MS, credentials })
  return client
    .neighbours()
    .then(
      () => 'member' as const,
      (cause: unknown) => (ChordError.from(cause).code === 'off-ring' ? 'waiting' : 'none')
    )
    .finally(() => client.close())
}

/**
 * The identity of the contact's ring (empty if it has none) and its seed. Throws OptionError if that ring cannot reach
 * this node, which would then get a position but never a range.
 */
async function ringOf(
  {
    self,
    space,
    credentials = Credentials.none
  }: { self: NodeRef; space: IdSpace; credentials?: Credentials | undefined },
  ref: NodeRef
): Promise<{ ring: string; seed: NodeRef | null }> {
  const greeting = await greetingOf({ self, space, credentials, network: GRPC_NETWORK }, ref)
  if (greeting !== null && 'objection' in greeting) {
    const { objection } = greeting
    // This message already names both sides.
    if (objection.reasonCode === 'other-release') throw new OptionError(objection.message)
    throw new OptionError(
      `join address does not accept a node at ${self.address}: ${ref.address}: ${objection.message}`
    )
  }
  // If the contact has gone since it answered, the join will report it.
  const route = isLoopback(self.address) ? await routeTo(ref.address, ANSWER_MS).catch(() => null) : null
  const why = route === null ? null : whyOutOfReach(self.address, ref.address, route, credentials.isRequired)
  if (why !== null) throw new OptionError(why)
  return greeting ?? { ring: '', seed: null }
}

/** Why the ring of `contact`, reached over `route`, cannot reach the loopback address `self`; null if it can. */
export function whyOutOfReach(
  self: string,
  contact: string,
  { own, other }: LocalRoute,
  hasCredentials: boolean
): string | null {
  if (own === other || isLoopback(own)) return null
  const host = own.includes(':') ? `[${own}]` : own
  const options = `--listen ${host}:0${hasCredentials ? '' : ' --allow-anyone'}`
  return `ring of ${contact} cannot reach a node at ${self}: ${options} gives an address that it can reach`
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
    const neighbours = await client.neighbours().catch(() => null)
    // Use the address that we dialled, since it is known to work from here.
    return { ref: { id: node.id, address }, replicas: neighbours === null ? null : Math.max(1, neighbours.copies) }
  } catch (cause) {
    const error = ChordError.from(cause)
    const found = await diagnose(address, error, credentials?.tls ?? null, ANSWER_MS)
    if (found.kind === 'refuses') throw new OptionError(`join address refuses this node: ${address}: ${found.why}`)
    if (found.kind === 'foreign') return await torusAt(address, space, torusToken)
    if (found.kind === 'starting') return startingAt(address)
    if (found.kind === 'width') {
      const bits = (await idBitsAt(address, found.bytes, credentials)) ?? widthsOfBytes(found.bytes)
      throw new OptionError(
        `node with another id width: ${address} has ids of ${bits} bits, this node of ${space.bits}`
      )
    }
    const within = error.code === 'timeout' ? ` in ${ANSWER_MS} ms` : ''
    return { silent: `no node answers${within} at join address: ${address}` }
  } finally {
    client.close()
  }
}

/** A Torus node, whose ids have 160 bits. Throws OptionError if something else answers. */
async function torusAt(address: string, space: IdSpace, token: string): Promise<Contact> {
  const client = new TorusClient(token)
  try {
    const { kind, id } = await new TorusDetection(client).meet(address)
    // A lab node answers here too. It has come up since the ping failed.
    if (kind !== 'torus') return startingAt(address)
    if (space.bits === 160) return { ref: { id, address }, replicas: 1 }
  } catch {
    throw new OptionError(accountRefusal(address) ?? `join address is not a ring node: ${address}`)
  } finally {
    client.close()
  }
  throw new OptionError(`node with another id width: ${address} has ids of 160 bits, this node of ${space.bits}`)
}
