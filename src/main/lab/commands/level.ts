/** The level commands of a lab that runs its own nodes. A lab of a student's program replaces them (programs/). */
import { LabFailure } from '../../host/protocol/failure'
import type { Commands } from './types'

export function levelCommands(): Commands<'level'> {
  const refuse = (): never => {
    throw new LabFailure('conflict', 'the lab runs no program: start it with --program')
  }
  return {
    'level.list': () => ({ program: null, saved: null, levels: [], optional: [] }),
    'level.run': refuse,
    'level.recording': refuse,
    'level.stderr': refuse
  }
}
