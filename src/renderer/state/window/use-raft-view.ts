import { useWindow } from './lab'
import type { WindowState } from './window-state'

/** Whether Raft's view is open. It hides Chord's repair, which would be mistaken for part of an election. */
export const isRaftView = ({ pinned }: WindowState): boolean => pinned?.kind === 'service' && pinned.service === 'raft'

export const useIsRaftView = (): boolean => useWindow(isRaftView)
