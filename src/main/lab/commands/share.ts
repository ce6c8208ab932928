/** The share commands of a lab that cannot listen for viewers. gateway/share/shareable-lab.ts replaces them. */
import { LabFailure } from '../../host/protocol/failure'
import type { Commands } from './types'

export function shareCommands(): Commands<'share'> {
  const refuse = (): never => {
    throw new LabFailure('conflict', 'this lab cannot be shared: use the desktop app or torus-lab serve')
  }
  return { 'share.status': refuse, 'share.start': refuse, 'share.set': refuse, 'share.stop': refuse }
}
