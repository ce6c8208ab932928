/** A walkthrough explains a recorded join, crash, request or election in a few steps. These are its parts. */
import type { Recorded } from '../model/events'
import type { Id } from '../ring/ids'
import type { FollowedKey, LookupView, NodeView, SideView } from '../model/types'
import type { NodeClock } from '../model/node-clock'

export type EventOf<T extends Recorded['type']> = Extract<Recorded, { type: T }>

/** A recorded call between two nodes. */
export type Call = EventOf<'rpc'>

/** The first event of a subject, and its lab time. */
interface Start {
  readonly seq: number
  readonly atMs: number
}

/** A change to one node's membership. */
export type NodeSubject = Start & { readonly kind: 'join' | 'crash' | 'leave' | 'hang' | 'resume'; readonly node: Id }

/** A Raft election or commit. `event` reports its outcome. */
export type RaftSubject = Start & { readonly kind: 'election' | 'commit'; readonly event: EventOf<'service'> }

/** What a walkthrough explains. */
export type Subject =
  | NodeSubject
  | RaftSubject
  | (Start & { readonly kind: 'many'; readonly parts: readonly NodeSubject[] })
  | (Start & { readonly kind: 'request'; readonly lookup: LookupView })
  | (Start & { readonly kind: 'partition' | 'heal'; readonly sides: readonly (readonly Id[])[] })

/**
 * A key or a log entry in a node's column. An `arriving` chip comes from the column `from`. A `fresh` copy does not count
 * towards a majority yet, and a `spare` one no longer does.
 */
export interface Chip {
  readonly text: string
  readonly state: 'held' | 'owned' | 'arriving' | 'fresh' | 'spare' | 'dropped' | 'absent'
  readonly from?: number
  readonly isFollowed?: boolean
}

/** One node of a close-up. A narrow close-up omits the columns that are `isOptional`. */
export interface Column {
  readonly node: Id
  readonly role: string
  readonly style: 'plain' | 'subject' | 'down'
  readonly chips: readonly Chip[]
  readonly isOptional?: boolean
  /** The colour of the role. */
  readonly tone?: 'fg' | 'fg-2' | 'fg-3' | 'ok' | 'bad' | 'move'
  /** How far the node has agreed to the next replica set. */
  readonly vote?: 'promised' | 'accepted'
}

/** A pointer or a message between two columns, which are given by index. */
export interface Arrow {
  readonly from: number
  readonly to: number
  readonly label: string
  readonly side: 'above' | 'below' | 'between'
  readonly state: 'steady' | 'new' | 'old' | 'stale' | 'message' | 'reply' | 'failed' | 'wrong' | 'right'
  /** The row of a message that is drawn under the nodes, from 0. */
  readonly lane?: number
  /** The target of a pointer that leads out of the close-up. */
  readonly outside?: Id
}

/** A request or a reply, from the node that sent it. */
export interface Message {
  readonly from: Id
  readonly to: Id
  readonly label: string
  readonly kind: 'request' | 'reply' | 'failed'
}

/** A row of node ids under a close-up, such as a successor list. */
export interface IdList {
  readonly title: string
  readonly entries: readonly { readonly node: Id; readonly state: 'steady' | 'new' | 'old' }[]
}

/** What the close-up of a narration says about its range. */
export interface RangeNotes {
  /** The columns that have a cut on their left. */
  readonly cuts: readonly number[]
  readonly keys?: {
    readonly title: string
    readonly arc: string
    /** All keys of the range, with or without a chip. */
    readonly total: number
    readonly isLost: boolean
    /** For each column, whether its side of a partition can serve the range. */
    readonly serving: readonly boolean[]
  }
  /** "2 of 3 agree", or at the end "3 copies". */
  readonly agreement?: string
  readonly tone?: 'ok' | 'warn' | 'fg-2'
  /** "waited 1.5 s". */
  readonly wait?: string
}

/** The few nodes of a step, evenly spaced. */
export interface CloseUp {
  readonly heading: string
  readonly columns: readonly Column[]
  readonly arrows: readonly Arrow[]
  readonly list?: IdList
  /** Keys or entries that have no chip. */
  readonly moreChips?: number
  /** Set for the close-up of a narration, which has its keys under its pointers. */
  readonly range?: RangeNotes
}

/** What a step draws, besides the nodes. */
export interface Scene {
  /** The nodes that the step is about. */
  readonly marked: readonly Id[]
  /** The shaded arc, clockwise from the first id to the second. */
  readonly arc?: readonly [Id, Id]
  /** The ranges of ids (first, second] that the step is about, marked exactly. */
  readonly ranges?: readonly (readonly [Id, Id])[]
  /** Keys that travel along the ring. */
  readonly flights?: readonly { readonly from: Id; readonly to: Id; readonly keys: number }[]
  /** Messages that are drawn across the ring. */
  readonly messages?: readonly Message[]
  /** The pointer that a routing step follows. */
  readonly pointer?: readonly [Id, Id]
  readonly closeUp?: CloseUp
  /** A heading and lines of text, for the middle of the ring. */
  readonly text?: readonly string[]
  /** A request's path so far. */
  readonly route?: LookupView
  /** The node whose fingers are drawn and listed, and the exponent of the one that it chose. */
  readonly fingers?: { readonly node: Id; readonly chosen: number | null }
  /** Messages that travel along the ring, in order. */
  readonly wave?: readonly (readonly [Id, Id])[]
  readonly sides?: readonly SideView[]
}

/** Pseudocode, with the indexes of the lines that applied. */
export interface Code {
  /** The node that ran it; null if several did. */
  readonly actor: Id | null
  readonly lines: readonly string[]
  readonly marked: readonly number[]
  readonly note?: string
}

export interface Step {
  /** Unique within the walkthrough, and stable while the recording grows. */
  readonly id: string
  readonly title: string
  /** The size of the step: "2 calls", "6 keys". */
  readonly tally: string
  /** The caption: what happened, then why it matters. */
  readonly what: string
  readonly why: string
  readonly atMs: number
  /** The time since the walkthrough began, on the nodes' clock. Default: the difference of the lab times. */
  readonly afterMs?: number
  /** The ring after this step, in ring order. */
  readonly nodes: readonly NodeView[]
  readonly scene: Scene
  readonly code: Code | null
  /** The calls that the step is about. */
  readonly calls: readonly Call[]
  /** The first of the `total` other calls that began since the previous step. */
  readonly otherCalls?: { readonly first: readonly Call[]; readonly total: number }
}

export interface Walkthrough {
  readonly title: string
  readonly steps: readonly Step[]
  /** The lab time at which it begins, its duration on the nodes' clock, and the calls in that time. */
  readonly fromMs: number
  readonly tookMs: number
  readonly calls: number
  /** The width of the ids, and the distribution of the keys at the start. */
  readonly bits: number
  readonly density: readonly number[]
  /** The keys that its close-ups follow, and the clock of its durations. */
  readonly followed?: readonly FollowedKey[]
  readonly nodeClock?: NodeClock
  /** False while the ring is still working, so that more steps may follow. */
  readonly isComplete: boolean
  /** What else happened meanwhile, and what the recording lacks. */
  readonly notes: readonly string[]
  /** Related subjects that have their own walkthroughs. */
  readonly parts: readonly NodeSubject[]
}
