/** Explains failures whose cause is a wrong use of a starter, which does not stop the node. */
import { neverAwaited } from '../../../shared/programs/python-stack'
import type { Evidence } from '../judge/evidence'
import type { Finding } from './finding'
import { handlerOf } from './handlers'
import { AWAIT_HINT } from './python-hints'
import { code } from './words'

/** The error of a handler that a starter leaves to the student. */
const STUB = /"(\w+) is not written yet"/
/** The JavaScript starter's warning about a call that is still open. */
const OPEN_CALL = /^UsageWarning: (.*?)\r?$/m

/** Python's own warning, which a program without today's starter only prints. */
function missingAwait(evidence: Evidence, finding: Finding): Finding | null {
  for (const { id, process } of evidence.ring.nodes.values()) {
    const warning = neverAwaited(process.stderr)
    if (warning === null) continue
    const steps = evidence.stepsOf(id)
    const step = steps.find(({ stderr }) => neverAwaited(stderr) !== null) ?? steps.at(-1)
    if (step === undefined) continue
    const { name, place } = warning
    const where = place === null ? `in ${code(handlerOf(step))}` : `at line ${place.line} of ${place.file}`
    const text = `${finding.text} Python warns that a call of ${code(name)} lacks \`await\`, ${where}.`
    return { rule: finding.rule, text, hint: AWAIT_HINT, step, nodes: [id] }
  }
  return null
}

function openCall({ ring }: Evidence, finding: Finding): Finding | null {
  const [warning] = [...ring.nodes.values()].flatMap(({ process }) => OPEN_CALL.exec(process.stderr)?.[1] ?? [])
  if (warning === undefined) return null
  return { ...finding, hint: `${warning}. Unless you intend that, an \`await\` is missing. ${finding.hint}`.trim() }
}

function stub(finding: Finding): Finding | null {
  const name = STUB.exec(finding.text)?.[1]
  if (name === undefined) return null
  const hint = `${code(name)} still ends in the starter's error. Replace that line with your code. If two handlers have this name, only the later one runs.`
  return { ...finding, hint }
}

export function withStarterAdvice(evidence: Evidence, finding: Finding): Finding {
  // A crash has its own cause, and Python warns of every call that the crash prevented.
  if (finding.step?.after === null && finding.rule === 'exit') return finding
  return stub(finding) ?? missingAwait(evidence, finding) ?? openCall(evidence, finding) ?? finding
}
