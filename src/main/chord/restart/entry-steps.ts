/**
 * The state of a node's entry into its ring, and the pure steps that change it (design decision 1). entry.ts drives them,
 * and roster-keeper.ts holds the state and renews the folder's entry to match it.
 *
 *     searching ⇄ entering → entered
 *                    ↓
 *                 refused
 *
 * A node that stops moves to `withdrawn`, unless it was refused. The steps keep these invariants:
 *
 * 1. While a node may receive records, its folder's entry is `holds`.
 * 2. A folder with records is `holds` at every stage but `refused`.
 * 3. A folder that the roster gives up before its node is on the ring is unlisted again, and so waits before it joins.
 * 4. A node tells others that it is `waiting` only while a ring may start without losing anything that it knows.
 */
import type { NodeRef } from '../../../shared/model/types'
import type { ListedDisk } from './disk'
import type { Phase } from './restart-steps'
import type { Folder } from './roster'

export type Stage =
  /** It knows of no ring that runs. */
  | 'searching'
  /** It has decided to join or start a ring, and may receive records from now on. */
  | 'entering'
  /** It has joined or started the ring. */
  | 'entered'
  /** A serving ring that never had this folder has refused it. That ring needs none of its records. */
  | 'refused'
  /** It has told the ring not to wait for its empty folder. */
  | 'withdrawn'

/** Immutable. */
export interface EntryState {
  readonly stage: Stage
  /** Whether the other folders may not know that this one holds records. It is saved, so that a restart skips no wait. */
  readonly isUnlisted: boolean
  /** The former neighbours that were silent in the last round that found no ring; null before the first. */
  readonly silent: readonly NodeRef[] | null
  /** The folders whose records the node has searched for deleted keys. */
  readonly searched: readonly ListedDisk[]
  /** Whether the ring counted on the folder before this start. */
  readonly wasHolder: boolean
  /** Whether the folder had never handed its records to this ring before this start. */
  readonly wasUnknown: boolean
}

/** Whether the node is on a ring, and whether that ring serves. */
export type Position = 'off-ring' | 'closed' | 'serving'

/** The state of a node whose roster has the entry `own` for its folder. `wasUnlisted` is the saved flag. */
export function started(own: Folder | undefined, wasUnlisted: boolean): EntryState {
  const wasHolder = own?.state === 'holds'
  const wasUnknown = (own?.era ?? 0) === 0
  const isUnlisted = wasUnlisted || !wasHolder || wasUnknown
  return { stage: 'searching', isUnlisted, silent: null, searched: [], wasHolder, wasUnknown }
}

/** A round of calls has found no ring, or a join has timed out. The ring that the node was about to join may have stopped. */
export const foundNoRing = (state: EntryState): EntryState => ({ ...state, stage: 'searching' })

/** The node has finished the work of such a round. */
export const polled = (state: EntryState, silent: readonly NodeRef[]): EntryState => ({ ...state, silent })

/** The node has searched a folder for deleted keys. */
export const searched = (state: EntryState, disk: ListedDisk): EntryState => ({
  ...state,
  searched: [...state.searched, disk]
})

/** The node has found a ring, or is about to start one. */
export const decided = (state: EntryState): EntryState => ({ ...state, stage: 'entering' })

/** Enough other folders know that this one holds records. */
export const listed = (state: EntryState): EntryState => ({ ...state, isUnlisted: false })

/** The roster has changed. The ring may have given this folder up while its node was down. */
export function sawEntry(state: EntryState, own: Folder | undefined, isOnRing: boolean): EntryState {
  return isOnRing || own?.state === 'holds' ? state : { ...state, isUnlisted: true }
}

/** The node is on the ring. */
export const entered = (state: EntryState): EntryState => ({ ...state, stage: 'entered' })

/** The ring has rejected the join. A ring that is closed, or has had this folder, may still need its records. */
export function rejected(state: EntryState, isClosed: boolean): EntryState {
  return state.wasUnknown && !isClosed ? { ...state, stage: 'refused' } : state
}

/** The node stops, and its folder has nothing that the ring needs. */
export function withdrew(state: EntryState): EntryState {
  return state.stage === 'refused' ? state : { ...state, stage: 'withdrawn' }
}

/** Whether a node that stops before it has entered must tell the ring, which may already list its new folder. */
export const mustWithdraw = ({ wasHolder, stage }: EntryState): boolean => !wasHolder || stage === 'refused'

/** Whether the ring may need the folder's records. */
export const isNeeded = ({ stage }: EntryState, hasRecords: boolean): boolean => hasRecords && stage !== 'refused'

/** Those of the `suspects` that the node has yet to search for deleted keys. */
export const unsearched = (state: EntryState, suspects: readonly Folder[]): Folder[] =>
  suspects.filter(({ disk }) => !state.searched.includes(disk))

/** What the node tells others about its stage. `suspects` are the folders that may hold keys that it knows to be deleted. */
export function phaseOf(state: EntryState, position: Position, suspects: readonly Folder[]): Phase {
  if (position !== 'off-ring') return position
  if (state.stage !== 'searching') return 'entering'
  return state.silent?.length === 0 && unsearched(state, suspects).length === 0 ? 'waiting' : 'starting'
}

/** What decides the own entry, besides the state. */
export interface OwnFolder {
  readonly entry: Folder | undefined
  readonly address: string
  readonly hasRecords: boolean
  /** Whether the node is on a ring that does not await its records. */
  readonly hasHandedIn: boolean
  /** The era that a folder on the ring claims. */
  readonly era: number
}

/** The era with which the own entry must be renewed; null if it is right. */
export function renewal(state: EntryState, { entry, address, hasRecords, hasHandedIn, era }: OwnFolder): number | null {
  if (entry?.state !== 'holds') {
    if (state.stage === 'entering' || state.stage === 'entered') return era
    return isNeeded(state, hasRecords) ? 0 : null
  }
  // An era can begin while this node serves, if two rings meet.
  const claimed = hasHandedIn ? era : entry.era
  return claimed === entry.era && entry.node.address === address ? null : claimed
}
