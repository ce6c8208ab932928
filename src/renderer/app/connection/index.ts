import type { LabConnection } from '../../../shared/api/contract'
import { IS_VIEWER, viewerStore } from '../../state/window/viewer'
import { viewerConnection } from './viewer'
import { socketConnection } from './websocket'

declare global {
  interface Window {
    /** Set by the desktop app's preload script; absent in a browser. */
    torusLab?: LabConnection
  }
}

/** Opens this page's connection to the lab: the desktop app's if present, otherwise a WebSocket. Call it once. */
export function openConnection(): LabConnection {
  if (!IS_VIEWER) return window.torusLab ?? socketConnection()
  return viewerConnection({
    link: new URL('.', location.href).href,
    onShowsValues: (showsValues) =>
      viewerStore.update((was) => (was.showsValues === showsValues ? was : { showsValues }))
  })
}
