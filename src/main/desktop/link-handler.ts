import { app } from 'electron'
import { LINK_SCHEME } from '../../shared/ring/limits'
import { isPortable } from '../startup/portable'

/** Registers the app for torus-lab: links. On Linux the desktop entry does that, and the user picks the handler. */
export function registerLinkHandler(): void {
  // The portable app runs from a temporary copy, which is deleted when it exits.
  if (isPortable()) return
  const scheme = LINK_SCHEME.slice(0, -1)
  if (app.isPackaged && process.platform !== 'linux' && !app.isDefaultProtocolClient(scheme))
    app.setAsDefaultProtocolClient(scheme)
}
