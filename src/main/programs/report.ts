/** Formats the results of levels as text. */
import type {
  LevelFailure,
  LevelResult,
  ProgramMessage,
  ProgramState,
  ProgramStep
} from '../../shared/programs/level-result'
import { count, seconds } from '../../shared/util/words'

const SHOWN_SENT = 5
const STDERR_LINES = 12

export const titleOf = ({ level, name, bonus }: LevelResult): string =>
  `Level ${level}: ${name}${bonus ? ' (bonus)' : ''}`

function stateLines({ before, after }: ProgramStep, hasFingers: boolean): string[] {
  const rows: [string, (state: ProgramState) => string][] = [
    ['predecessor', ({ predecessor }) => predecessor ?? 'null'],
    ['successors', ({ successors }) => `[${successors.join(', ')}]`],
    ['keys', ({ keys }) => String(keys ?? '-')]
  ]
  const changed = (after?.fingers ?? []).flatMap((finger, i) => (finger === (before.fingers[i] ?? null) ? [] : [i]))
  for (const i of hasFingers ? changed.slice(-4) : []) rows.push([`finger ${i}`, ({ fingers }) => fingers[i] ?? 'null'])
  const cells = [
    ['', 'before', 'after'],
    ...rows.map(([name, of]) => [name, of(before), after === null ? '-' : of(after)])
  ]
  const width = Math.max(...cells.map(([, cell = '']) => cell.length))
  return cells.map(([name = '', was = '', is = '']) => `  ${name.padEnd(12)} ${was.padEnd(width)}  ${is}`)
}

/** The step of a failure: the message, the node's replies, its state and its error output. */
function stepLines({ step, pointer }: LevelFailure, steps: number): string[] {
  if (step === null) return []
  const { node, received, sent, number, atMs, stderr } = step
  const sentLine = ({ dest, body }: ProgramMessage): string => `  ${'sent to'.padEnd(12)} ${dest}: ${body}`
  const log = stderr.trimEnd().split(/\r?\n/).slice(-STDERR_LINES)
  return [
    '',
    `Node ${node}, step ${count(number)} of ${count(steps)}, at ${seconds(atMs)}:`,
    `  ${'got from'.padEnd(12)} ${received.src}: ${received.body}`,
    ...sent.slice(0, SHOWN_SENT).map(sentLine),
    ...(sent.length > SHOWN_SENT ? ['  and more'] : []),
    '',
    ...stateLines(step, pointer?.kind === 'finger'),
    ...(stderr.trim() === '' ? [] : ['', `Its stderr:`, ...log.map((line) => `  ${line}`)])
  ]
}

/** A level's failure in full, and its notes. */
export function detailsOf({ failure, notes, steps }: LevelResult): string {
  const lines = failure === null ? [] : [failure.text, ...stepLines(failure, steps)]
  const hint = failure?.hint ? ['', `Hint: ${failure.hint}`] : []
  return [...lines, ...hint, ...notes].join('\n')
}
