/** The nodes that a hovered action would affect, for highlighting on the ring. */
import type { Id } from '../../../shared/ring/ids'
import { createStore, useStore } from '../../ui/store'

export interface Preview {
  nodes: readonly Id[]
  /** Shown with the id of a single node: "would hang". */
  words: string
}

const preview = createStore<{ shown: Preview | null }>({ shown: null })

export const usePreview = (): Preview | null => useStore(preview, ({ shown }) => shown)
export const showPreview = (shown: Preview | null): void => preview.update(() => ({ shown }))
