/** Which pointers the live ring requires of a program: those that the levels it has passed require. */
import type { Scenario } from '../../shared/formats/scenario'
import type { NodeView } from '../../shared/model/types'
import { PROGRAM_SETTINGS } from './protocol'

/** One version of a program's code. Its nodes share this object, which changes as the code passes levels. */
export type Requirements = NonNullable<NodeView['required']>

/** A predecessor and one successor, without which there is no ring. */
export const basicRequirements = (): Requirements => ({ successors: 1, fingers: false })

/** Adds what a passed level required. */
export function addRequirements(required: Requirements, { settings, steps }: Scenario): void {
  required.successors = Math.max(required.successors, settings.successors ?? PROGRAM_SETTINGS.successors)
  required.fingers ||= steps.some(({ expect }) => expect?.fingers !== undefined)
}
