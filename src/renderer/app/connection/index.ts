import type { LabConnection } from '../../../shared/api/contract'
import { socketConnection } from './websocket'

declare global {
  interface Window {
    /** Set by the desktop app's preload script; absent in a browser. */
    torusLab?: LabConnection
  }
}

/** Opens this page's connection to the lab: the desktop app's if present, otherwise a WebSocket. Call it once. */
export function openConnection(): LabConnection {
  return window.torusLab ?? socketConnection()
}
