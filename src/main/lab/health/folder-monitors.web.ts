/** A browser tab has no data folders. */
import type * as original from './folder-monitors'

/** Starts nothing. */
export const monitorFolders: typeof original.monitorFolders = () => []
