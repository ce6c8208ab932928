import { useWindow } from './lab'

/** Whether Raft's view is open. It hides Chord's repair, which would be mistaken for part of an election. */
export const useIsRaftView = (): boolean =>
  useWindow(({ pinned }) => pinned?.kind === 'service' && pinned.service === 'raft')
