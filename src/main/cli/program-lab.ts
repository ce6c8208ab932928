/** Creates the lab of `--program` from the command line, for `serve` and the desktop app. */
import type { Lab } from '../lab/lab'
import { type ProgramLabOptions, programLab } from '../programs/program-lab'
import { copyRemarks } from '../programs/levels'
import { startPool } from '../programs/parallel/ring-pool'
import type { LabStart } from '../startup/lab-options'
import { OptionError } from '../startup/options'
import { BUNDLE } from '../startup/paths'
import { levelsOf } from './commands/scenario-files'
import { remark } from './terminal'

/** Throws OptionError. */
export function programLabOf(command: string, start: LabStart, reader: ProgramLabOptions['reader']): Lab {
  const levels = levelsOf(start.levels, start.optional)
  if (levels === null) throw new OptionError(`--levels has an invalid file: ${start.levels?.join(' ')}`)
  for (const text of copyRemarks(levels)) remark(text)
  const startPlayer: ProgramLabOptions['startPlayer'] = (program) => startPool(program, BUNDLE.ringsEntry)
  return programLab({ command, folder: process.cwd(), bits: start.ring.bits, levels, reader, startPlayer })
}
