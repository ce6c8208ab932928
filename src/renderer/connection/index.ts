import type { LabConnection } from '../../shared/api/contract'
import { socketConnection } from './websocket'

declare global {
  interface Window {
    /** Put there by the desktop app's preload; absent in a browser. */
    torusLab?: LabConnection
  }
}

/** The way to the lab that this page has: the desktop app's, or else the browser's. Call it once. */
export function openConnection(): LabConnection {
  return window.torusLab ?? socketConnection()
}
