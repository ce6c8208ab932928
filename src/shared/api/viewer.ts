/**
 * The protocol between a shared lab and its viewers. A viewer sends the JSON frames of any window. The lab sends binary
 * frames: a call's id, or 0 for updates, and then deflated JSON. That JSON is the same for every viewer, so the lab
 * encodes it once.
 */
import type { NodeView } from '../model/types'
import type { Step, Subject, Walkthrough } from '../walkthrough/types'
import type { CommandName, Failure } from './contract'
import type { Update } from '../model/schemas/stream'

/** The commands of the contract that a viewer may send. All others are refused, and so is any new one. */
export const VIEWER_COMMANDS: ReadonlySet<string> = new Set<CommandName>([
  'lab.alive',
  'node.detail',
  'key.list',
  'key.history',
  'losses.list',
  'fault.measured',
  'events.page',
  'record.info',
  'record.tape',
  'record.moment',
  'record.batches',
  'record.trace',
  'record.lookup',
  'record.history'
])

/** The attribute of `<html>` that tells the page that it is a viewer. */
export const VIEWER_ATTRIBUTE = 'data-viewer'
/** Paths relative to the link. The status answers 204 while the link is valid. */
export const VIEWER_SOCKET_PATH = 'socket'
export const VIEWER_STATUS_PATH = 'status'
/** The WebSocket close code for the end of the sharing. */
export const SHARING_ENDED = 4000

/** The size of a frame's id, a big-endian unsigned integer. */
export const FRAME_ID_BYTES = 4
export const UPDATES_ID = 0
/** A viewer acknowledges every so many frames of updates, with the number that it has received. */
export const FRAMES_PER_ACK = 8

/** The body of a frame of updates. */
export interface ViewerUpdates {
  updates: Update[]
  showsValues: boolean
}

/** The body of a reply. `retryAfterMs` marks a request over a limit, as 429 and `Retry-After` do in HTTP. */
export type ViewerReply<T = unknown> = { ok: true; value: T } | { ok: false; error: Failure; retryAfterMs?: number }

/** The command, for viewers only, that returns a walkthrough which the lab has built. */
export const WALKTHROUGH_COMMAND = 'walkthrough.read'

/** `known` is the version that the viewer already has. */
export interface WalkthroughRequest {
  subject: Subject
  known?: string | undefined
}

/** `walkthrough` is absent if the viewer has this version. */
export interface WalkthroughAnswer {
  version: string
  walkthrough?: PackedWalkthrough
}

/** A walkthrough whose steps refer to node views by index. Most views are the same in all steps. */
interface PackedWalkthrough extends Omit<Walkthrough, 'steps'> {
  views: NodeView[]
  steps: (Omit<Step, 'nodes'> & { nodes: number[] })[]
}

export function packWalkthrough(walkthrough: Walkthrough): PackedWalkthrough {
  const indexes = new Map<NodeView, number>()
  const indexOf = (view: NodeView): number => indexes.get(view) ?? indexes.set(view, indexes.size).size - 1
  const steps = walkthrough.steps.map((step) => ({ ...step, nodes: step.nodes.map(indexOf) }))
  return { ...walkthrough, steps, views: [...indexes.keys()] }
}

export function unpackWalkthrough({ views, steps, ...rest }: PackedWalkthrough): Walkthrough {
  return { ...rest, steps: steps.map((step) => ({ ...step, nodes: step.nodes.map((at) => views[at] as NodeView) })) }
}
