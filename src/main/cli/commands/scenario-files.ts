/** Reads the scenario files that a command line names. */
import { MAX_SCENARIO_CHARS, type Scenario } from '../../../shared/formats/scenario'
import { TextError } from '../../../shared/util/text'
import { unsupportedIn } from '../../programs/driver'
import { readScenario } from '../../scenario/read'
import { describeIssue, ValidationError } from '../../util/commented-json'
import { FileError, readTextFile, whyUnread } from '../../util/regular-file'
import { remark, shown } from '../terminal'

export interface ScenarioFile {
  readonly file: string
  readonly scenario: Scenario
}

/** If any file is invalid, prints the errors of all and returns null. */
export async function readScenarios(files: readonly string[], isForProgram: boolean): Promise<ScenarioFile[] | null> {
  const scenarios: ScenarioFile[] = []
  for (const file of files) {
    const read = await readFile(file, isForProgram)
    if (Array.isArray(read)) for (const issue of read) remark(shown(issue, process.stderr))
    else scenarios.push({ file, scenario: read })
  }
  return scenarios.length === files.length ? scenarios : null
}

/** Returns the scenario, or the errors in its file. */
async function readFile(file: string, isForProgram: boolean): Promise<Scenario | string[]> {
  try {
    const scenario = readScenario(await readTextFile(file, MAX_SCENARIO_CHARS))
    const unsupported = isForProgram ? unsupportedIn(scenario) : null
    return unsupported === null ? scenario : [`${file}: not available for a program's nodes: ${unsupported}`]
  } catch (cause) {
    if (cause instanceof ValidationError) return cause.issues.map((issue) => `${file}: ${describeIssue(issue)}`)
    if (cause instanceof TextError || cause instanceof FileError) return [whyUnread(file, cause)]
    throw cause
  }
}
