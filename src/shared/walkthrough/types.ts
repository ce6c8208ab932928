/** A walkthrough explains a recorded join, crash, request or election in a few steps. These are its parts. */
import type { CloseUp } from '../narration/close-up-types'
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

/** A request or a reply, from the node that sent it. */
export interface Message {
  readonly from: Id
  readonly to: Id
  readonly label: string
  readonly kind: 'request' | 'reply' | 'failed'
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
