/** The decisions of a restart from data folders, as pure functions (design decision 1). */
import type { NodeRef } from '../../../shared/model/types'
import type { MissingNode } from '../../../shared/model/restart-waits'
import { type NodeDisk, NO_FOLDER, STAND_IN } from './disk'
import type { Folder } from './roster'

/**
 * Where a node is in its start. `starting`: it must not be left behind by a ring that starts now. `waiting`: it is ready
 * for that. `entering`: it is joining, or has left. `closed`: it is on a ring that awaits records. `no-roster`: it is on a
 * ring, and keeps no roster.
 */
export const PHASES = ['no-roster', 'starting', 'waiting', 'entering', 'closed', 'serving'] as const
export type Phase = (typeof PHASES)[number]

/** What a node says about itself with each part of its roster. */
export interface Standing {
  readonly phase: Phase
  readonly disk: NodeDisk
  /** Whether all that it has been told is on its disk. */
  readonly isSaved: boolean
  readonly replicas: number
  /** Whether `replicas` was given to it as the first node, and is no default or saved number. */
  readonly setsReplicas: boolean
  /** Former neighbours without folders that keep it `starting`: they may still run the ring. */
  readonly silent: readonly NodeRef[]
}

/** How a call to a node ended. `down` is proof that the node does not run, and `silent` is not. */
export interface Contact {
  readonly node: NodeRef
  readonly reply: Standing | 'down' | 'silent' | 'other-release'
}

/** The reply of a node that keeps no roster. */
export const NO_ROSTER: Standing = {
  phase: 'no-roster',
  disk: NO_FOLDER,
  isSaved: false,
  replicas: 0,
  setsReplicas: false,
  silent: []
}

/** The shortest pause between two rounds of calls. */
export const POLL_MS = 200

/** The pause after a round of calls. It grows with the ring, in which every node calls every other. */
export const pollMs = (calls: number): number => POLL_MS + 10 * calls

/** Outranks every revision that the folder's node may have reached without telling this one. */
const GONE_REVISIONS = 1_000_000

export const declaredGone = (folder: Folder): Folder => ({
  ...folder,
  revision: folder.revision + GONE_REVISIONS,
  state: 'gone'
})

export const released = (folder: Folder): Folder => ({ ...folder, revision: folder.revision + 1, state: 'left' })

/** An entry for a node whose folder is unknown. */
export const standIn = (node: NodeRef): Folder => ({ disk: STAND_IN, node, revision: 0, era: 0, state: 'holds' })

export const standingOf = ({ reply }: Contact): Standing | undefined => (typeof reply === 'string' ? undefined : reply)

export function isOnRing(contact: Contact): boolean {
  const phase = standingOf(contact)?.phase
  return phase === 'closed' || phase === 'serving' || phase === 'no-roster'
}

/** The folder that has saved all that its node was told; undefined if there is none. */
export function savedDiskOf(contact: Contact): NodeDisk | undefined {
  const standing = standingOf(contact)
  return standing?.isSaved === true ? standing.disk : undefined
}

export const isSavedMember = (contact: Contact): boolean => isOnRing(contact) && savedDiskOf(contact) !== undefined

/** A node of the ring that keeps a roster, whatever the order of the replies; undefined on a lab's ring. */
export function memberWithRoster(contacts: readonly Contact[]): NodeRef | undefined {
  const members = contacts.filter((one) => isOnRing(one) && standingOf(one)?.phase !== 'no-roster')
  return members.map(({ node }) => node).sort((a, b) => (a.address < b.address ? -1 : 1))[0]
}

/**
 * The number of copies that an operator has set at a node, or else that of the first of `named` that is a holder; 0 if
 * neither answers. Any other node has only a default or an outdated number.
 */
export function replicasAmong(
  contacts: readonly Contact[],
  named: readonly NodeRef[],
  holders: readonly Folder[]
): number {
  const standings = contacts.flatMap((one) => standingOf(one) ?? [])
  const isNamed = ({ node }: Contact): boolean => named.some(({ address }) => address === node.address)
  const isHolder = ({ disk }: Standing): boolean =>
    holders.some((holder) => holder.disk === (disk === NO_FOLDER ? STAND_IN : disk))
  const ofNamed = contacts
    .filter(isNamed)
    .flatMap((one) => standingOf(one) ?? [])
    .find((one) => holders.length === 0 || isHolder(one))
  return (standings.find(({ setsReplicas }) => setsReplicas) ?? ofNamed)?.replicas ?? 0
}

/** The nodes of those `folders` that are behind none of the replies. */
export function missingAmong(folders: readonly Folder[], contacts: readonly Contact[]): MissingNode[] {
  const present = new Set(contacts.map((contact) => standingOf(contact)?.disk))
  return folders.flatMap(({ disk, node }): MissingNode[] => {
    if (disk !== STAND_IN && present.has(disk)) return []
    const replies = contacts.filter((one) => one.node.address === node.address).map(({ reply }) => reply)
    if (replies.some((reply) => typeof reply !== 'string')) return [{ node, why: 'other-folder' }]
    if (replies.includes('other-release')) return [{ node, why: 'other-release' }]
    return [{ node, why: replies.includes('silent') ? 'silent' : 'down' }]
  })
}

/**
 * The former neighbours that may still run the ring, with newer writes in their memory. The roster decides about those
 * that it lists with a folder, or as gone.
 */
export function silentAmong(
  formerPeers: readonly NodeRef[],
  folders: readonly Folder[],
  contacts: readonly Contact[]
): NodeRef[] {
  return formerPeers.filter(
    ({ id, address }) =>
      contacts.some(({ node, reply }) => reply === 'silent' && node.id === id && node.address === address) &&
      !folders.some(({ node, disk, state }) => node.id === id && (disk !== STAND_IN || state !== 'left'))
  )
}

/** What a node on no ring knows after a round of calls, in which it has found no ring. */
export interface Round {
  readonly own: Standing
  /** Whether the node was told to join no other. */
  readonly isFirst: boolean
  readonly holders: readonly Folder[]
  readonly contacts: readonly Contact[]
}

/**
 * Whether this node starts the ring. Only a holder may, because all holders know each other, and so agree on which one.
 * A ring without holders starts at its first node.
 */
export function startsRing({ own, isFirst, holders, contacts }: Round): boolean {
  const standings = [own, ...contacts.flatMap((contact) => standingOf(contact) ?? [])]
  if (own.phase !== 'waiting' || standings.some(({ phase }) => phase === 'entering')) return false
  if (holders.length === 0) return isFirst
  const isWaiting = ({ disk }: Folder): boolean => standings.some((one) => one.disk === disk && one.phase === 'waiting')
  const isFirstHolder = holders.some(({ disk }) => disk === own.disk) && holders.every(({ disk }) => disk >= own.disk)
  return isFirstHolder && holders.every(isWaiting)
}
