/** The messages between the web page and the worker that runs its lab. */
import type { SocketFromWindow } from './connection'

/** The page's first message. */
export interface StartMessage {
  t: 'start'
  /** The worker's own script, from which it starts the workers that parse files and run forks. */
  script: Blob
  /** The saved settings: null if there are none yet, undefined if the browser forbids storage. */
  settings: string | null | undefined
  /** Whether to start the usual ring. A link may ask for another. */
  startsRing: boolean
}

export type ToWorker = StartMessage | SocketFromWindow

export type FromWorker =
  /** A frame as the WebSocket would carry it, as JSON text in parts. */
  | { t: 'frame'; parts: string[] }
  /** Settings for the page to save, since a worker has no localStorage. */
  | { t: 'settings'; text: string }
  /** Whether the user has done something since the start or the last snapshot. */
  | { t: 'unsaved'; isUnsaved: boolean }
