/** The interface through which shortcuts, the palette and the Export menu control the mounted stage. */
import type { Id } from '../../../shared/ring/ids'

export interface StageHandle {
  zoomIn(): void
  zoomOut(): void
  /** Resets the zoom to 100 %, with the whole ring in view. */
  fit(): void
  /** Brings a node into view if it is off screen. */
  reveal?(id: Id): void
}

let handle: StageHandle | null = null

/** The stage calls this when it mounts. The returned function unregisters it. */
export function registerStage(stage: StageHandle): () => void {
  handle = stage
  return () => {
    if (handle === stage) handle = null
  }
}

/** The stage, while it is mounted. */
export const stage = (): StageHandle | null => handle
