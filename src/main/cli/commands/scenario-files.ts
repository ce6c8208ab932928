/** Reads the scenario files that a command line names. */
import { MAX_SCENARIO_CHARS, type Scenario } from '../../../shared/formats/scenario'
import { NO_PUTS_WARNING } from '../../../shared/model/load'
import { TextError } from '../../../shared/util/text'
import { unsupportedIn } from '../../programs/driver'
import { type Level, numbered, OPTIONAL_NAMES, shippedLevels, withOptional } from '../../programs/levels'
import { readScenario } from '../../scenario/read'
import { OptionError } from '../../startup/options'
import { describeIssue, ValidationError } from '../../util/commented-json'
import { FileError, readTextFileSync, whyUnread } from '../../util/regular-file'
import { remark, shown } from '../terminal'

export interface ScenarioFile {
  readonly file: string
  readonly scenario: Scenario
}

/** If any file is invalid, prints the errors of all and returns null. */
export function readScenarios(files: readonly string[], isForProgram: boolean): ScenarioFile[] | null {
  const scenarios: ScenarioFile[] = []
  for (const file of files) {
    const read = readFile(file, isForProgram)
    if (Array.isArray(read)) for (const issue of read) remark(shown(issue, process.stderr))
    else scenarios.push({ file, scenario: read })
  }
  return scenarios.length === files.length ? scenarios : null
}

/** Warns once if any of these runs of a file has a load without puts. */
export function warnOfLoads(file: string, runs: readonly { scenario: Scenario }[]): void {
  if (runs.some(({ scenario }) => scenario.steps.some(({ load }) => load?.mix.put === 0)))
    remark(shown(`warning: ${file}: ${NO_PUTS_WARNING}`, process.stderr))
}

/**
 * The built-in levels or those in `files`, and then the levels that `--optional` names. Returns null if a file is
 * invalid, which has then been reported. Throws OptionError.
 */
export function levelsOf(files: readonly string[] | undefined, optional?: string): Level[] | null {
  const names = optional?.split(',').map((name) => name.trim()) ?? []
  const unknown = names.find((name) => !OPTIONAL_NAMES.includes(name))
  if (unknown !== undefined) throw new OptionError(`--optional must be among ${OPTIONAL_NAMES.join(', ')}: ${unknown}`)
  if (files === undefined) return withOptional(shippedLevels(), names)
  const read = readScenarios(files, true)
  return read === null ? null : withOptional(numbered(read.map(({ scenario }): Scenario => scenario)), names)
}

/** Returns the scenario, or the errors in its file. */
function readFile(file: string, isForProgram: boolean): Scenario | string[] {
  try {
    const scenario = readScenario(readTextFileSync(file, MAX_SCENARIO_CHARS))
    const unsupported = isForProgram ? unsupportedIn(scenario) : null
    return unsupported === null ? scenario : [`${file}: not available for a program's nodes: ${unsupported}`]
  } catch (cause) {
    if (cause instanceof ValidationError) return cause.issues.map((issue) => `${file}: ${describeIssue(issue)}`)
    if (cause instanceof TextError || cause instanceof FileError) return [whyUnread(file, cause)]
    throw cause
  }
}
