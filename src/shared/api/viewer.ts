/**
 * The protocol between a shared lab and its viewers. A viewer sends the JSON frames of any window. The lab sends binary
 * frames: a call's id, or 0 for updates, and then deflated JSON. That JSON is the same for every viewer, so the lab
 * encodes it once.
 */
import { commandsWhere } from './commands'
import type { Failure } from './contract'
import type { Update } from '../model/schemas/stream'

/** The commands that a viewer may send. */
export const VIEWER_COMMANDS = commandsWhere(({ forViewers }) => forViewers)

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
