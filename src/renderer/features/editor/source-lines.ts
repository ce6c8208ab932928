/** Finds the student's own lines in tracebacks and traces. */
import type { LevelFailure } from '../../../shared/programs/level-result'
import type { LineNote } from '../../../shared/api/worker-messages'
import { lastStack, neverAwaited } from '../../../shared/programs/python-stack'

const FILE = 'node.py'
/** Lines that are at most this far apart are shown as one block. */
const BLOCK_GAP = 4
/** The top-level statements of the plumbing, in the starters of all releases. */
const PLUMBING_BLOCK =
  /^(# Plumbing|class (RpcError|Reply)\b|(async )?def (log|send|call|resume|serve|main|_\w+)\(|_[A-Z_]+ =|if __name__)/

/** For each line, whether the student wrote it. A student may add functions between those of the plumbing. */
function ownLines(lines: readonly string[]): boolean[] {
  const start = lines.findIndex((line) => line.startsWith('# Plumbing'))
  let isOwn = true
  return lines.map((line, i) => {
    if (start >= 0 && i >= start && /^([^\s#]|# Plumbing)/.test(line)) isOwn = !PLUMBING_BLOCK.test(line)
    return isOwn
  })
}

/** The first and last line of each block that ran outside the plumbing, in the order in which they were entered. */
export function ownBlocks(ran: readonly number[], source: string): [first: number, last: number][] {
  const own = ownLines(source.split('\n'))
  const blocks: [number, number][] = []
  for (const line of ran.filter((one) => own[one - 1] === true)) {
    const near = blocks.find(([first, last]) => line >= first - BLOCK_GAP && line <= last + BLOCK_GAP)
    if (near === undefined) blocks.push([line, line])
    else near.splice(0, 2, Math.min(near[0], line), Math.max(near[1], line))
  }
  return blocks
}

/** The line to mark for a syntax error that Python found in the plumbing. Its cause is earlier, unless that was edited. */
function beforePlumbing(lines: readonly string[], line: number, cause: string): number | undefined {
  const own = ownLines(lines)
  const lastOwn = (fits: (text: string) => boolean): number | undefined =>
    lines.findLastIndex((text, i) => i < line && own[i] === true && fits(text)) + 1 || undefined
  const opening = Number(/ on line (\d+)/.exec(cause)?.[1])
  if (own[opening - 1] === true) return opening
  const quotes = (text: string): number => text.split('"""').length - 1
  if (quotes(lines.filter((_, i) => own[i]).join()) % 2 === 1) return lastOwn((text) => quotes(text) === 1)
  return lines[line - 1]?.startsWith('class RpcError') === true ? lastOwn((text) => /^\s*[^\s#]/.test(text)) : line
}

/** The student's innermost line in the last stack of `stderr`; null if there is none. */
export function faultIn(stderr: string, source: string): LineNote | null {
  const { frames = [], cause = 'The node was stopped here.' } = lastStack(stderr) ?? {}
  const lines = source.split('\n')
  const own = ownLines(lines)
  const inFile = frames.filter(({ file }) => file === FILE)
  const last = inFile.at(-1)
  const isSyntaxError = last !== undefined && last.name === undefined
  const line =
    inFile.findLast((frame) => own[frame.line - 1] === true)?.line ??
    (isSyntaxError ? beforePlumbing(lines, last.line, cause) : undefined)
  return line === undefined ? null : { line, text: cause.replace(/^UsageError: /, '') }
}

/** The line to mark for a failure. */
export function faultOf({ rule, text, step }: LevelFailure, source: string): LineNote | null {
  if (step === null) return null
  if (rule === 'unusable-start') return inStart(source, text.slice(0, text.indexOf('. ') + 1))
  const hasNoRing = rule === 'not-joined' && step.received.body.includes('"contact":null')
  return faultOfStep(step, source) ?? (hasNoRing ? inStart(source, '`start` never sets `node.successors`.') : null)
}

/** Marks the header of `start`, unless the student has yet to write its body. */
function inStart(source: string, text: string): LineNote | null {
  const start = /^async def start\(.*\n((?:[ \t#].*\n|\n)*)/m.exec(source)
  if (start === null || !/^[ \t]+[^\s#"]/m.test(start[1] ?? '')) return null
  return { line: source.slice(0, start.index).split('\n').length, text }
}

/** Where the node ended, or else a call that Python saw go without `await`. */
export function faultOfStep(step: { stderr: string; after: unknown }, source: string): LineNote | null {
  const fault = step.after === null ? faultIn(step.stderr, source) : null
  const { name, place } = neverAwaited(step.stderr) ?? {}
  if (fault !== null || place?.file !== FILE || ownLines(source.split('\n'))[place.line - 1] !== true) return fault
  return { line: place.line, text: `This call of \`${name}\` lacks \`await\`.` }
}
